/** Coordination services with one bug each. */
import { coordinationWith } from '../../protocols/coordination/index.ts';
import { variant } from '../general/variant.ts';

export const knownBad = [
  variant(
    'zoo/coordination-watches-from-now',
    'A coordination service whose clients, after a lost connection, watch from the current revision on.',
    coordinationWith({ resumeAfter: () => null }),
  ),
  variant(
    'zoo/coordination-counts-uptime',
    'A coordination service whose new leader adds its whole uptime to the cluster time, so that sessions end early.',
    coordinationWith({}, { clusterTime: (lastMs, _, clock) => lastMs + Math.floor(clock.elapsed()) }),
  ),
];
