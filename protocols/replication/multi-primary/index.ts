import { withReplaced } from '../../building-blocks/replaced-rules.ts';
import { asDuration } from '../../guarantees.ts';
import type { Host, HostId } from '../../host.ts';
import type { Protocol } from '../../protocol.ts';
import { convergenceGuarantees } from '../conflicts/guarantees.ts';
import type { Merge } from '../conflicts/siblings.ts';
import { choosingWith, conflictChoices } from './choices.ts';
import { objectsClient, registerSiblingsClient, registersClient } from './client.ts';
import { membersClient } from './members.ts';
import type { MultiPrimaryWire } from './messages.ts';
import { type MultiPrimaryOptions, multiPrimaryOptions } from './options.ts';
import type { Choose } from './parts.ts';
import { primary } from './primary.ts';
import { type Rules, soundRules } from './rules.ts';

/**
 * Creates a multi-primary protocol with custom conflict resolution or modified rules.
 *
 * `merge` combines concurrent values of a register or field, and overrides the `conflict` option. `rules` is intended for
 * building known-bad protocols.
 */
export function multiPrimaryWith({
  merge,
  rules,
}: {
  readonly merge?: Merge;
  readonly rules?: Partial<Rules>;
}) {
  const choiceOf = ({ conflict }: MultiPrimaryOptions): Choose =>
    merge === undefined ? conflictChoices[conflict as keyof typeof conflictChoices] : choosingWith(merge);
  const connect =
    <T>(client: (...all: [Host<MultiPrimaryWire>, readonly HostId[], MultiPrimaryOptions, Choose]) => T) =>
    (host: Host<MultiPrimaryWire>, primaries: readonly HostId[], options: MultiPrimaryOptions): T =>
      client(host, primaries, options, choiceOf(options));
  return {
    name: 'replication/multi-primary',
    about: 'A store in which every server accepts writes, and conflicts are resolved afterwards.',
    guarantee:
      'Available at every server that is up, even alone. Servers that have received the same writes have the same ' +
      'state (strong eventual consistency), and once they can reach each other, all of them receive every acknowledged ' +
      'write. A write replaces the versions that its server had seen; wall clocks only decide between concurrent ones. ' +
      "Reads may be stale, and may even miss a client's own writes if its server has failed. Synced data survives " +
      'crashes, but not the loss of a disk right after the write. Any server that is up can add and remove others. ' +
      'Deleted keys, elements and fields leave a version vector behind. Shapiro et al., Conflict-free Replicated Data ' +
      'Types (SSS 2011); Almeida, Shoker & Baquero, Delta State Replicated Data Types (JPDC 2018); Preguiça et al., ' +
      'Dotted Version Vectors (2010).',
    guarantees: ({ conflict, exchangeInterval }: MultiPrimaryOptions) =>
      convergenceGuarantees(conflict, asDuration(10 * exchangeInterval)),
    // One server is enough to answer, but it takes all of them to converge.
    assumes: { allServers: true },
    options: multiPrimaryOptions,
    roles: {
      node: {
        prefix: 'n',
        count: 3,
        program: (options: MultiPrimaryOptions) => primary(options, withReplaced(soundRules, rules)),
      },
    },
    clients: {
      kv: connect(registersClient),
      versioned: connect(registersClient),
      siblings: connect(registerSiblingsClient),
      objects: connect(objectsClient),
      members: membersClient,
    },
  } satisfies Protocol;
}

/**
 * `replication/multi-primary` is a store in which every server accepts writes, even alone. Reads may be stale, but servers that
 * have received the same writes have the same state (strong eventual consistency).
 *
 * Source: Shapiro et al., *Conflict-free Replicated Data Types*, SSS 2011.
 */
export const multiPrimary = multiPrimaryWith({});
