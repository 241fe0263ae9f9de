/** One of the main presets in a real terminal. The slow tests have the others. */
import { describePreset } from './main-presets.js';

describePreset('run3');
