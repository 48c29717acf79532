import * as z from 'zod';
import { listed } from '../../../check/names/nearest.ts';
import type { FaultOf } from '../../world/spec.ts';
import { report, whenValid } from '../notation/issues.ts';
import { hostList, map, nameOf, targets } from '../notation/values.ts';
import { among, exactlyOne, notation, oneOf, writeTargets } from './notation.ts';

const shapes = ['groups', 'one-way', 'isolate'] as const;
/** Shapes without parameters. */
const names = ['halves', 'bridge', 'ring', 'random'] as const;

const groups = z
  .array(hostList)
  .min(2)
  .superRefine((value, context) => {
    const seen = new Map<string, number>();
    for (const [group, hosts] of value.entries()) {
      for (const [index, host] of hosts.entries()) {
        const before = seen.get(host) ?? group;
        seen.set(host, before);
        if (before === group) continue;
        const message = `machine "${host}" is in two groups`;
        report(context, { code: 'duplicate', name: host, message }, [group, index]);
      }
    }
  })
  .describe(
    'Groups of machines that cannot reach each other. A machine that is not in any group can reach every other machine.',
  );

export const partition = notation({
  kind: 'partition',
  about: 'machines that cannot reach each other',
  text:
    'Packets across the partition are lost, including those already in flight (unless you set `network: { ' +
    'partitions: send }`). `isolate` cuts servers off from all other servers; clients still reach them. `one-way` ' +
    'blocks one direction only. `halves` separates a random majority of the servers, as small as possible, from the ' +
    'others; clients are on random sides. `bridge` makes two halves and leaves one server that reaches both. With ' +
    '`ring`, each server can reach a different majority. `random` blocks a third of the links between servers, ' +
    'treating each direction separately.',
  examples: [
    '{ at: 2s, for: 3s, partition: { groups: [[n1, n2], [n3]] } }',
    '{ at: 2s, for: 3s, partition: { isolate: leader } }',
    '{ at: 2s, for: 3s, partition: { one-way: { from: [n1], to: [n2, n3] } } }',
    '{ at: 2s, for: 3s, partition: halves }',
    '{ at: 2s, for: 3s, partition: ring }',
    '{ at: 2s, for: 3s, partition: bridge }',
    '{ at: 2s, for: 3s, partition: random }',
  ],
  schema: z
    .union([
      nameOf('partition', names, `a map with ${listed(shapes, 'or')}`),
      map({
        groups: groups.optional(),
        'one-way': map({ from: targets, to: targets })
          .optional()
          .describe('Packets in this direction are lost.'),
        isolate: targets.optional().describe('Servers that are cut off from all others and from each other.'),
      }).meta({ oneOf: oneOf(shapes) }),
    ])
    .transform(
      whenValid((value, context): FaultOf<'partition'> => {
        if (typeof value === 'string') return { kind: 'partition', shape: value };
        const shape = exactlyOne(value, shapes, 'shape of the partition', context);
        if (shape === 'groups') return { kind: 'partition', shape, groups: value.groups! };
        if (shape === 'one-way') return { kind: 'partition', shape, ...value['one-way']! };
        return shape === undefined ? z.NEVER : { kind: 'partition', shape, targets: value.isolate! };
      }),
    )
    .describe('Separates machines from each other.'),
  write(fault) {
    switch (fault.shape) {
      case 'groups':
        return { groups: fault.groups.map((group) => [...group]) };
      case 'one-way':
        return { 'one-way': { from: writeTargets(fault.from), to: writeTargets(fault.to) } };
      case 'isolate':
        return { isolate: writeTargets(fault.targets) };
      default:
        return fault.shape;
    }
  },
  mentions(fault, path) {
    switch (fault.shape) {
      case 'groups':
        return fault.groups.flatMap((group, index) => among(group, [...path, 'groups', index]));
      case 'one-way':
        return [
          ...among(fault.from, [...path, 'one-way', 'from']),
          ...among(fault.to, [...path, 'one-way', 'to']),
        ];
      case 'isolate':
        return among(fault.targets, [...path, 'isolate']);
      default:
        return [];
    }
  },
});
