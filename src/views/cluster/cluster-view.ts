/** The view of a cluster that follows a trace of any protocol. */
import type { Activity } from '../trace/activity.js';
import { ClusterFold, type UpdatableClusterView } from './cluster-fold.js';
import { protocolViewOf } from '../../protocols/views.js';

/** Only views that are drawn as a picture need an `activity`. */
export function createClusterView(activity: Activity | null = null): UpdatableClusterView {
  const view = new ClusterFold((preset) => protocolViewOf(preset.configuration).createTracker(preset));
  return Object.assign(view, { activity });
}
