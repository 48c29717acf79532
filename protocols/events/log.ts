/** A partitioned log of events with consumer groups. */

import { learnersClient, membersClient } from '../building-blocks/log/members.ts';
import { withReplaced } from '../building-blocks/replaced-rules.ts';
import { limitations } from '../guarantees.ts';
import type { Host, HostId } from '../host.ts';
import type { Protocol } from '../protocol.ts';
import { createService, paperRules, type RaftWire, type Rules, raftServer } from '../raft/index.ts';
import { eventClient } from './client.ts';
import { EventMachine } from './machine.ts';
import { type EventOptions, eventOptions } from './options.ts';
import { type EventRules, soundRules } from './rules.ts';

const prefix = 'n';
export const isNode = (id: HostId): boolean => /^n\d+$/.test(id);

/** The event log with some rules of its own, or of Raft, replaced. */
export function eventLogWith(replaced: Partial<EventRules>, replacedOfRaft: Partial<Rules> = {}) {
  const rules = withReplaced(soundRules, replaced);
  const raftRules = withReplaced(paperRules, replacedOfRaft);
  const service = (options: EventOptions) =>
    createService(
      () => new EventMachine(options, rules),
      (servers) => servers.filter(isNode),
    );
  return {
    name: 'events/log',
    about: 'Topics of several partitions, and consumer groups that share them.',
    guarantee:
      'An acknowledged event is durable and in its partition exactly once. Every consumer sees the events of a ' +
      'partition in the same order. With at-least-once delivery, no event is missed; those after the last commit are ' +
      'repeated when a partition passes to another consumer. With at-most-once delivery, no event is repeated, but ' +
      'events can be missed at such a handover. Available while a majority of the servers is up and connected. Kreps, ' +
      'Narkhede & Rao, Kafka: a Distributed Messaging System for Log Processing, NetDB 2011; replicated by Raft.',
    guarantees: { notGuaranteed: limitations.outages },
    options: eventOptions,
    roles: {
      node: {
        prefix,
        count: 3,
        program: (options: EventOptions) => raftServer(options, raftRules, service(options)),
      },
    },
    clients: {
      events: (host: Host<RaftWire>, servers: readonly HostId[], options: EventOptions) =>
        eventClient(host, servers, options, rules),
      members: membersClient,
      learners: learnersClient,
    },
  } satisfies Protocol;
}

/**
 * `events/log` provides partitioned topics and consumer groups, replicated by Raft. An acknowledged event is durable and appears
 * in its partition exactly once, and all consumers see a partition in the same order. The service is available while a majority
 * of the servers are up and connected.
 *
 * Source: Kreps, Narkhede & Rao, *Kafka*, NetDB 2011.
 */
export const eventLog = eventLogWith({});
