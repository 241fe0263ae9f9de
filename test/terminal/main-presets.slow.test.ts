/** The main presets in a real terminal, apart from the one that the process tests have. */
import { describePreset } from './main-presets.js';

for (const preset of ['run', 'run2', 'multicast', 'replicas'] as const) describePreset(preset);
