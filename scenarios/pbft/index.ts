/** PBFT. */
import { type PbftView, pbft } from '../../protocols/pbft/main.ts';
import { exposing, sometimes } from '../../sim/check/index.ts';
import { knownBad } from './known-bad.ts';

const replica = exposing<PbftView>('executed');

export const protocols = [pbft, ...knownBad];

export const checks = [
  sometimes(
    'view-changed',
    'A new view begins after the first one.',
    replica,
    ({ state }) => state.isActive && state.view > 0,
  ),
  sometimes(
    'requests-collected',
    'A checkpoint is stable, and the requests before it are discarded.',
    replica,
    ({ state }) => state.stable > 0,
  ),
];
