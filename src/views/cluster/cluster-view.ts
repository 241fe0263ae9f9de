/** The view of a cluster that follows a trace of any protocol. */
import type { Activity } from '../trace/activity.js';
import { ClusterFold, type UpdatableClusterView } from './cluster-fold.js';
import type { Protocol } from '../../protocols/layouts.js';
import type { NewsRules } from '../trace/news.js';
import { protocolViewOf, protocolViews } from '../../protocols/views.js';

const newsRulesOf = (protocol: Protocol): NewsRules => protocolViews[protocol].news;

/** Only views that are drawn as a picture need an `activity`. */
export function createClusterView(activity: Activity | null = null): UpdatableClusterView {
  const view = new ClusterFold((preset) => protocolViewOf(preset.configuration).createTracker(preset));
  return Object.assign(view, { activity, newsRulesOf });
}
