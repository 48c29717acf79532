import * as z from 'zod';
import type { FaultOf } from '../../world/spec.ts';
import { whenValid } from '../notation/issues.ts';
import { hostList, map, nameOf, targets } from '../notation/values.ts';
import { among, exactlyOne, notation, oneOf, writeTargets } from './notation.ts';

const changes = ['add', 'addLearner', 'remove', 'replace'] as const;

export const members = notation({
  kind: 'members',
  about: 'servers that join or leave the cluster',
  text:
    'An operator adds spare servers (`spares: 2`) to the cluster, removes members or replaces them. To replace a ' +
    'member, it adds a spare server first. Learners receive all data, but do not count towards quorums until they ' +
    "are added as members; a nemesis never adds learners. The operator uses the protocol's client library, changes " +
    'one server at a time, and retries until the change succeeds or the recovery phase begins. The changes are ' +
    'permanent. A nemesis whose budget keeps a majority up never makes the cluster smaller than it was at the start. ' +
    'The core of the recovery phase is a majority of the members at that time. Among programs, which need `operator`, one member ' +
    'at a time is removed, and only that one can be added.',
  examples: [
    '{ at: 2s, members: { add: one-spare } }',
    '{ at: 2s, members: { add: [n4, n5] } }',
    '{ at: 2s, members: { addLearner: [n4] } }',
    '{ at: 2s, members: { remove: leader } }',
    '{ at: 2s, for: 50ms, members: { add: [n4], abandon: true } }',
    '{ at: 2s, members: { replace: [n1] } }',
  ],
  schema: map({
    add: z
      .union([nameOf('spare server', ['one-spare'], 'a list of machines: [n4]'), hostList])
      .optional()
      .describe('The spare servers that join: a random one, or a list of machines.'),
    addLearner: z
      .union([nameOf('spare server', ['one-spare'], 'a list of machines: [n4]'), hostList])
      .optional()
      .describe(
        'The spare servers that join as learners, written as for `add`. The protocol must support learners.',
      ),
    remove: targets.optional().describe('The members that leave.'),
    replace: targets
      .optional()
      .describe('The members to replace. Each one leaves after a spare server has joined.'),
    abandon: z
      .boolean()
      .optional()
      .describe(
        'The operator does not wait for earlier changes, and gives this one up when the fault ends. It may still take effect.',
      ),
  })
    .meta({ oneOf: oneOf(changes) })
    .transform(
      whenValid((value, context): FaultOf<'members'> => {
        const change = exactlyOne(value, changes, 'change', context);
        if (change === undefined) return z.NEVER;
        const abandon = value.abandon ? ({ abandon: true } as const) : {};
        if (change === 'add' || change === 'addLearner')
          return { kind: 'members', change, servers: value[change]!, ...abandon };
        return { kind: 'members', change, targets: value[change]!, ...abandon };
      }),
    )
    .describe('Changes the members of the cluster permanently.'),
  write(fault) {
    const abandon = fault.abandon && { abandon: true };
    if ('targets' in fault) return { [fault.change]: writeTargets(fault.targets), ...abandon };
    return { [fault.change]: fault.servers === 'one-spare' ? fault.servers : [...fault.servers], ...abandon };
  },
  mentions: (fault, path) =>
    'servers' in fault
      ? among(fault.servers === 'one-spare' ? [] : fault.servers, [...path, fault.change])
      : among(fault.targets, [...path, fault.change]),
});
