/** PBFT. */

import { pbft } from '../../protocols/pbft/main.ts';
import { pbftView } from '../../protocols/pbft/view.ts';
import { defineSometimes } from '../../sim/check/index.ts';
import { madeFor } from '../general/made-for.ts';
import { knownBad } from './known-bad.ts';

const replica = pbftView.of;

export const protocols = [pbft, ...knownBad];

export const checks = madeFor(
  ['pbft'],
  defineSometimes(
    'view-changed',
    'A new view begins after the first one.',
    replica,
    ({ state }) => state.isActive && state.view > 0,
  ),
  defineSometimes(
    'requests-collected',
    'A checkpoint is stable, and the requests before it are discarded.',
    replica,
    ({ state }) => state.stable > 0,
  ),
);
