/**
 * A server of a registry without a leader. Instances renew their registrations at any server, and the servers ask each other for
 * what they know. Each machine counts a lease from before it asked, so that no delay prolongs it.
 */
import { inBackground } from '../../building-blocks/background.ts';
import { answerOf } from '../../building-blocks/calls.ts';
import { type Host, Refused } from '../../host.ts';
import { sample } from '../../membership/probing.ts';
import { type GossipDiscoveryOptions, isNode } from '../options.ts';
import type { DiscoveryRules } from '../rules.ts';
import { type GossipRegistryWire, registryShapes } from './messages.ts';
import { RegistrationTable } from './table.ts';

/** The exposed state. */
export interface RegistryServerView {
  readonly role: 'registry';
  /** Registrations, including some that are over. */
  readonly listed: number;
}

export const registryServer =
  (options: GossipDiscoveryOptions, rules: DiscoveryRules) =>
  (host: Host<GossipRegistryWire>): void => {
    const { clock, random } = host;
    const { ttl, interval, fanout, attemptTimeout: timeoutMs } = options;
    const others = host.peers.filter((id) => isNode(id) && id !== host.id);
    const table = new RegistrationTable();
    const life = `${host.id}-${random.below(2 ** 32, 'life').toString(36)}`;
    const startedMs = clock.elapsed();
    let hasCaughtUp = others.length === 0;
    /** After one ttl, every instance has renewed its registration at some server. */
    const isComplete = () => hasCaughtUp || clock.elapsed() - startedMs > ttl;

    const pull = async (other: string) => {
      const askedMs = clock.elapsed();
      const answer = await answerOf(host.call(other, 'pull', null, { timeoutMs }));
      if (answer === undefined) return;
      for (const { entry, leftMs } of answer.leases)
        table.merge(entry, askedMs + rules.inheritedMs(leftMs, ttl));
      hasCaughtUp ||= answer.isComplete;
    };
    const runRound = () => {
      clock.after(interval, runRound);
      for (const other of sample(others, fanout, (limit) => random.below(limit, 'partner'))) {
        inBackground(clock, pull(other));
      }
    };

    host.accept(registryShapes);
    host.on('renew', ({ entry, stamp }) => {
      const nowMs = clock.elapsed();
      const untilMs = stamp?.life === life ? rules.leaseStartMs(stamp.atMs, nowMs) + ttl : nowMs;
      const isStored = untilMs > nowMs;
      if (isStored) table.merge(entry, untilMs);
      return { stamp: { life, atMs: nowMs }, isStored };
    });
    host.on('pull', () => ({ leases: table.leases(clock.elapsed()), isComplete: isComplete() }));
    host.on('list', ({ service }) => {
      if (!isComplete()) throw new Refused('this node has just started and may not know all instances');
      const leases = table.leases(clock.elapsed());
      return { leases: leases.filter(({ entry }) => entry.service === service && !entry.isGone) };
    });
    host.expose((): RegistryServerView => ({ role: 'registry', listed: table.size }));
    runRound();
  };
