/** Questions from a lecture, each written as a scenario in the most natural words. Each must get the answer of the textbooks. */
import { describe, expect, test } from 'vitest';
import { forRelease } from '../release.ts';
import { check } from '../results.ts';

/** The check that decides a question, and whether it holds. */
type Answer = { readonly holds: string | object } | { readonly breaks: string };
type Question = readonly [title: string, scenario: object, answer: Answer];

const primary = 'replication/primary-secondary';
const leaderless = 'replication/leaderless';
const twoPhase = 'transactions/two-phase-commit';
const pausedClient = { faults: [{ pause: 'one-client' }] };
const partitions = { nemesis: { faults: ['partition'] } };
/** The plain check allows no time for an election. Its verdict says so, and suggests these options. */
const availableAfterFailover = { available: { during: 'faults', share: '50%' } };
const cacheAside = {
  options: { strategy: 'cache-aside', invalidation: 'writers', ttl: '0s' },
  duration: '1s',
  faults: [],
};

const questions: Readonly<Record<string, readonly Question[]>> = {
  locks: [
    [
      'a lease alone does not protect a resource from a holder that pauses',
      { protocol: 'zoo/lock-without-fencing', ...pausedClient },
      { breaks: 'fencing' },
    ],
    ['fencing tokens do', { protocol: 'locks/single-node', ...pausedClient }, { holds: 'fencing' }],
    ...forRelease<Question>([
      'a lock stays taken if its holder crashes before it has an expiry',
      { protocol: 'zoo/lock-in-two-steps', faults: [{ kill: 'one-client' }] },
      { breaks: 'progress' },
    ]),
    [
      'Redlock is not safe if servers restart at once without their locks',
      { protocol: 'zoo/redlock-forgets', nemesis: { faults: ['kill'] } },
      { breaks: 'mutual-exclusion' },
    ],
  ],
  replication: [
    [
      'an asynchronous primary may lose an acknowledged write in a failover',
      { protocol: primary, options: { mode: 'asynchronous' }, faults: [{ kill: 'primary' }] },
      { breaks: 'writes-kept' },
    ],
    [
      'a synchronous one does not',
      { protocol: primary, options: { mode: 'synchronous' }, faults: [{ kill: 'primary' }] },
      { holds: 'writes-kept' },
    ],
    [
      'a synchronous primary blocks while a backup is down',
      {
        protocol: primary,
        options: { mode: 'synchronous' },
        faults: [{ at: '2s', for: '5s', kill: 'secondary' }],
      },
      { breaks: 'available' },
    ],
    [
      'with R = W = 1 of three replicas, a read may miss the last write',
      { protocol: leaderless, options: { readReplicas: 1, writeReplicas: 1 } },
      { breaks: 'bounded-staleness' },
    ],
    [
      'with R = W = 2, the store is available while a replica is down',
      { protocol: leaderless, options: { readReplicas: 2, writeReplicas: 2 }, faults: [{ kill: 'one' }] },
      { holds: 'available' },
    ],
  ],
  Raft: [
    [
      'five servers go on while two are down',
      { protocol: 'raft', nodes: 5, faults: [{ kill: ['n1', 'n2'], for: '10s' }] },
      { holds: availableAfterFailover },
    ],
    [
      'four servers stop while two are down',
      { protocol: 'raft', nodes: 4, faults: [{ kill: ['n1', 'n2'] }] },
      { breaks: 'available' },
    ],
    [
      'the others go on after an election when the leader crashes',
      { protocol: 'raft', faults: [{ kill: 'leader', for: '10s' }] },
      { holds: availableAfterFailover },
    ],
    [
      'a leader that answers reads without asking anybody is not linearizable',
      { protocol: 'zoo/raft-reads-unconfirmed', ...partitions },
      { breaks: 'linearizable' },
    ],
    [
      'lease reads are not safe if clocks drift beyond their bound',
      { protocol: 'raft', options: { reads: 'leased' }, clocks: { drift: '50%' }, ...partitions },
      { breaks: 'lease-exclusive' },
    ],
  ],
  'atomic commitment and sagas': [
    [
      'two-phase commit stays atomic when the coordinator crashes',
      { protocol: twoPhase, faults: [{ kill: 'coordinator' }] },
      { holds: 'atomic-commitment' },
    ],
    ['but it blocks', { protocol: twoPhase, faults: [{ kill: 'coordinator' }] }, { breaks: 'in-doubt' }],
    [
      'three-phase commit is not atomic in a partition',
      { protocol: 'transactions/three-phase-commit', ...partitions },
      { breaks: 'atomic-commitment' },
    ],
    ['sagas are not isolated', { protocol: 'transactions/order' }, { breaks: 'order-isolation' }],
  ],
  caching: [
    ...forRelease<Question>([
      'without a time to live, cache-aside may keep a stale value for ever, even without faults',
      { protocol: 'zoo/cache-fills-stale', ...cacheAside },
      { breaks: 'cache-coherent' },
    ]),
    ['leases prevent that', { protocol: 'caching', ...cacheAside }, { holds: 'cache-coherent' }],
  ],
};

/** The zoo runs the correct protocols with many more seeds. */
const seedsOfPass = 3;
/** A search ends with its first failure. */
const seedsOfSearch = 500;

describe.each(Object.entries(questions))('%s', (_, family) => {
  test.each(family)('%s', async (_, scenario, answer) => {
    const asked =
      'holds' in answer
        ? { checks: [answer.holds] }
        : { checks: [answer.breaks], expect: { verdict: 'failed', by: answer.breaks } };
    const { verdict } = await check({ ...scenario, ...asked } as Parameters<typeof check>[0], {
      seeds: 'holds' in answer ? seedsOfPass : seedsOfSearch,
      jobs: 0,
      twice: false,
    });
    expect(verdict).toBe('holds' in answer ? 'passed' : 'failed');
  });
});
