import * as z from 'zod';
import type { FaultOf } from '../../world/spec.ts';
import { whenValid } from '../notation/issues.ts';
import { map, targets } from '../notation/values.ts';
import { among, exactlyOne, notation, oneOf, writeTargets } from './notation.ts';

const actions = ['cancel', 'close'] as const;

export const client = notation({
  kind: 'client',
  about: 'clients that cancel a call, or close',
  text:
    'With `cancel`, a client of programs gives up on the calls that it waits for, and their outcome is unknown. With `close`, a ' +
    'client finishes its operations and closes, and a fresh one with an empty disk takes its place.',
  examples: ['{ at: 2s, client: { close: one-client } }', '{ at: 2s, client: { cancel: [c1] } }'],
  schema: map({
    cancel: targets.optional().describe('The clients that cancel their calls.'),
    close: targets.optional().describe('The clients that close.'),
  })
    .meta({ oneOf: oneOf(actions) })
    .transform(
      whenValid((value, context): FaultOf<'client'> => {
        const action = exactlyOne(value, actions, 'action', context);
        return action === undefined ? z.NEVER : { kind: 'client', action, targets: value[action]! };
      }),
    )
    .describe('Has clients cancel their calls, or close.'),
  write: (fault) => ({ [fault.action]: writeTargets(fault.targets) }),
  mentions: (fault, path) => among(fault.targets, [...path, fault.action]),
});
