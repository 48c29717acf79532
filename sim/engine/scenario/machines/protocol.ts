/** The entries of `machines` that run a protocol. */
import * as z from 'zod';
import { whenValid } from '../notation/issues.ts';
import { map, optionValue, text, whole } from '../notation/values.ts';
import type { MachineKind } from './kind.ts';
import type { ProtocolSpec } from './spec.ts';

export const protocolSchema = map({
  protocol: text(1_000).describe(
    "The name of a protocol, or the path of a module. The protocol's machines are prefixed with the name of this entry, as in `locks-n1`.",
  ),
  count: z
    .union([whole(1, 1_000), z.record(z.string(), whole(1, 1_000))])
    .optional()
    .describe(
      'The number of servers, or the number for each role. Default: the number that the protocol suggests.',
    ),
  options: z.record(z.string(), optionValue).prefault({}).describe('Options to pass to the protocol.'),
}).transform(
  whenValid(
    ({ count, ...value }): ProtocolSpec => ({
      kind: 'protocol',
      ...value,
      ...(count !== undefined && { count }),
    }),
  ),
);

export const protocolKind: MachineKind<ProtocolSpec> = {
  name: 'protocol',
  schema: protocolSchema,
  write: ({ kind: _, ...rest }) => rest,
};
