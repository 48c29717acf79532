/** Gossip: the rules of the papers, and how fast a write spreads. */

import { describe, expect, test } from 'vitest';
import {
  dominates,
  type Entry,
  merged,
  supersedes,
  type VersionVector,
} from '../../../protocols/gossip/entries.ts';
import { type GossipView, gossip } from '../../../protocols/gossip/main.ts';
import { gossipOptions } from '../../../protocols/gossip/options.ts';
import { Replica } from '../../../protocols/gossip/replica.ts';
import { Rumours } from '../../../protocols/gossip/rumours.ts';
import { canDrop, isObsolete } from '../../../protocols/gossip/tombstones.ts';
import type { AnyProgram, Host } from '../../../protocols/host.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import { shortForm } from '../../../sim/engine/scenario/machines/spec.ts';
import { type LooseHost, until } from '../../contract/lab.ts';
import { simulatedLab } from '../../contract/simulated.ts';
import { loadedNamed, outcomeOf } from '../../determinism/runs.ts';
import { failingRun } from '../../zoo/pins.ts';
import { spreadOf } from './epidemic.ts';

const entry = (version: number, writer: string, value: Entry['value'] = version, key = 'a'): Entry => ({
  key,
  value,
  version,
  writer,
});

describe('Demers et al. §1.1', () => {
  test('a pair with a larger timestamp will always supersede one with a smaller timestamp', () => {
    expect(supersedes(entry(2, 'n1'), entry(1, 'n9'))).toBe(true);
    expect(supersedes(entry(1, 'n9'), entry(2, 'n1'))).toBe(false);
    expect(supersedes(entry(2, 'n2'), entry(2, 'n1')), 'timestamps are never equal').toBe(true);
    expect(supersedes(entry(2, 'n1'), entry(2, 'n1'))).toBe(false);
    expect(supersedes(entry(1, 'n1'), undefined)).toBe(true);
  });

  test('copies with the same entries are equal, whatever order the entries arrived in', () => {
    const all = [entry(1, 'n1'), entry(2, 'n2', null), entry(2, 'n1', 5), entry(1, 'n3', 7, 'b')];
    const [forwards, backwards] = [new Replica(), new Replica()];
    for (const rumour of all) forwards.apply([rumour], {}, 0);
    for (const rumour of [...all].reverse()) backwards.apply([rumour], {}, 0);
    expect([...backwards.entries].sort()).toEqual([...forwards.entries].sort());
    expect([forwards.value('a'), forwards.value('b')]).toEqual([null, 7]);
  });

  test('two hosts exchange only what their digests show to be different', () => {
    const [left, right] = [new Replica(), new Replica()];
    left.apply([entry(1, 'n1'), entry(2, 'n1', 2, 'b'), entry(3, 'n1', 3, 'c')], {}, 0);
    right.apply([entry(1, 'n1'), entry(4, 'n2', 4, 'b'), entry(5, 'n2', 5, 'd')], {}, 0);
    expect(right.newerThan(left.digest()).map(({ key }) => key)).toEqual(['b', 'd']);
    expect(left.digest().filter((line) => right.needs(line))).toEqual([
      { key: 'c', version: 3, writer: 'n1' },
    ]);
    left.apply(right.newerThan(left.digest()), {}, 0);
    right.apply(left.entriesOf(['c']), {}, 0);
    expect(new Map([...right.entries].sort())).toEqual(new Map([...left.entries].sort()));
  });

  test('a new timestamp is greater than all that the writer has seen (Lamport 1978, IR2)', () => {
    const replica = new Replica();
    replica.apply([entry(7, 'n2')], { n3: 9 }, 0);
    expect(replica.create('n1', 'b', 1)).toEqual(entry(10, 'n1', 1, 'b'));
    expect(replica.create('n1', 'b', 2).version, 'before the first one is applied').toBe(11);
  });
});

test('version vectors are compared and merged writer by writer', () => {
  expect(dominates({ n1: 3, n2: 1 }, { n1: 2 })).toBe(true);
  expect(dominates({ n1: 3 }, { n2: 1 })).toBe(false);
  expect(merged({ n1: 3, n2: 1 }, { n1: 2, n2: 4, n3: 1 })).toEqual({ n1: 3, n2: 4, n3: 1 });
});

describe('Demers et al. §2: death certificates', () => {
  const [everywhere, notEverywhere] = [() => true, () => false];
  const tombstone = entry(5, 'n1', null);

  test('are kept for their lifetime', () => {
    expect(canDrop({ age: 99, lifetime: 100, isSeenEverywhere: everywhere })).toBe(false);
    expect(canDrop({ age: 100, lifetime: 100, isSeenEverywhere: everywhere })).toBe(true);
  });

  test('and until it is certain that every site has received them', () => {
    expect(canDrop({ age: 100, lifetime: 100, isSeenEverywhere: notEverywhere })).toBe(false);
    const replica = new Replica();
    replica.apply([tombstone], {}, 0);
    expect(replica.dropTombstones(100, 100, everywhere), 'a rumour does not complete the vector').toEqual([]);
    replica.apply([], { n1: 5 }, 0);
    expect(replica.dropTombstones(100, 100, notEverywhere)).toEqual([]);
    expect(replica.dropTombstones(100, 100, everywhere)).toEqual([tombstone]);
    expect([replica.entries.size, replica.tombstonesDropped]).toEqual([0, 1]);
  });

  test('an obsolete copy that arrives later is recognized', () => {
    expect(isObsolete(entry(3, 'n2'), { n2: 3 })).toBe(true);
    expect(isObsolete(entry(4, 'n2'), { n2: 3 })).toBe(false);
    const replica = new Replica();
    replica.apply([entry(3, 'n2')], {}, 0);
    replica.apply([tombstone], { n1: 5, n2: 3 }, 0);
    replica.dropTombstones(100, 100, everywhere);
    expect([replica.needs(entry(3, 'n2')), replica.needs(entry(6, 'n2'))]).toEqual([false, true]);
  });
});

test('an entry is ignored if its tombstone came and went while the entry was written to disk', () => {
  const replica = new Replica();
  const value = entry(1, 'n1');
  expect(replica.needs(value)).toBe(true);
  replica.apply([entry(2, 'n1', null)], { n1: 2 }, 0);
  expect(replica.dropTombstones(10, 5, () => true)).toHaveLength(1);
  replica.apply([value], {}, 20);
  expect(replica.value('a')).toBeNull();
});

test('a tombstone stays while an older entry of the same host is written to disk', () => {
  const replica = new Replica();
  const value = replica.create('n1', 'a', 1);
  replica.apply([entry(2, 'n2', null)], { n2: 2 }, 0);
  expect(replica.dropTombstones(10, 5, () => true)).toEqual([]);
  replica.apply([value], { n1: 1 }, 20);
  expect(replica.value('a')).toBeNull();
  expect(replica.dropTombstones(30, 5, () => true)).toHaveLength(1);
});

test.each(['push', 'pull', 'push-pull'])('%s: the only writer drops its tombstones too', async (mode) => {
  const options = { ...defaultsOf(gossipOptions), mode, interval: 20, tombstoneLifetime: 50 };
  const program = gossip.roles.node.program(options) as AnyProgram;
  await simulatedLab('alone').play({ n1: program, n2: program, n3: program }, async (host, control) => {
    const map = gossip.clients.map(host as unknown as Host<never>, ['n1'], options);
    await map.put('a', 1);
    await map.delete('a');
    const has = (id: string) => (control.view(id) as GossipView | undefined)?.entries.has('a');
    await until(host, 'the tombstone to be dropped everywhere', () =>
      ['n1', 'n2', 'n3'].every((id) => has(id) === false),
    );
  });
});

test('a tombstone is kept until this host has seen everything that the others have', async () => {
  const options = { ...defaultsOf(gossipOptions), mode: 'push', interval: 20, tombstoneLifetime: 0 };
  const program = gossip.roles.node.program(options) as AnyProgram;
  // Both have seen the tombstone; n2 has also written an older value, which is still on its way to n1.
  const hostThatHasSeen = (seen: VersionVector) => (host: LooseHost) =>
    host.on('exchange', () => ({ entries: [], needs: [], seen, writer: host.id }));
  const [n2, n3] = [hostThatHasSeen({ n2: 1, n3: 2 }), hostThatHasSeen({ n3: 2 })];
  await simulatedLab('late').play({ n1: program, n2, n3 }, async (host) => {
    const timeoutMs = 1000;
    const deletion = { entries: [entry(2, 'n3', null)], seen: { n3: 2 }, writer: 'n1' };
    await host.call('n1', 'update', deletion, { timeoutMs });
    await host.clock.sleep(500);
    await host.call('n1', 'rumour', { entries: [entry(1, 'n2')] }, { timeoutMs });
    expect(await host.call('n1', 'read', { key: 'a' }, { timeoutMs })).toEqual({ value: null });
  });
});

test('a copy in memory that was lost asks for everything again', async () => {
  const options = { ...defaultsOf(gossipOptions), durable: false };
  const program = gossip.roles.node.program(options) as AnyProgram;
  await simulatedLab('lost').play({ n1: program }, async (host) => {
    const timeoutMs = 1000;
    // The previous incarnation had the entry already, and lacked nothing else.
    const update = { entries: [], seen: { n2: 1 }, writer: 'n1~earlier' };
    await host.call('n1', 'update', update, { timeoutMs });
    const digest = [{ key: 'a', version: 1, writer: 'n2' }];
    const { needs } = await host.call('n1', 'exchange', { digest, pull: false, push: true }, { timeoutMs });
    expect(needs).toEqual(['a']);
  });
});

test('writing an illegal value fails immediately', async () => {
  const options = defaultsOf(gossipOptions);
  const program = gossip.roles.node.program(options) as AnyProgram;
  await simulatedLab('wrong').play({ n1: program }, async (host) => {
    const map = gossip.clients.map(host as unknown as Host<never>, ['n1'], options);
    const from = host.clock.elapsed();
    await expect(map.put('a', undefined as never)).rejects.toThrow(TypeError);
    expect(host.clock.elapsed() - from).toBeLessThan(50);
  });
});

describe('Demers et al. §1.4: rumour mongering', () => {
  test('a site loses interest after k unnecessary contacts', () => {
    const rumours = new Rumours(2);
    const rumour = entry(1, 'n1');
    rumours.add(rumour);
    rumours.feedback([rumour], ['a']);
    rumours.feedback([rumour], []);
    expect(rumours.entries).toEqual([rumour]);
    rumours.feedback([rumour], []);
    expect(rumours.entries).toEqual([]);
  });

  test('a newer entry for the same key is a new rumour', () => {
    const rumours = new Rumours(1);
    rumours.add(entry(1, 'n1'));
    rumours.add(entry(2, 'n1'));
    rumours.feedback([entry(1, 'n1')], []);
    expect(rumours.entries).toEqual([entry(2, 'n1')]);
    const silent = new Rumours(0);
    silent.add(entry(1, 'n1'));
    expect(silent.entries).toEqual([]);
  });
});

describe('a write among 128 hosts', () => {
  const hosts = 128;
  const pittel = Math.log2(hosts) + Math.log(hosts);
  const roundsOf = async (options: Parameters<typeof spreadOf>[1]) => {
    const all = [];
    for (const seed of ['1', '2', '3', '4', '5']) all.push((await spreadOf(hosts, options, seed)).rounds);
    return all;
  };

  test('reaches all within 1.5 (log2 n + ln n) rounds of push or pull (Pittel 1987)', async () => {
    for (const mode of ['push', 'pull']) {
      for (const rounds of await roundsOf({ mode })) expect(rounds, mode).toBeLessThan(1.5 * pittel);
    }
  });

  test('reaches all within log2 n + ln n rounds of push-pull (Karp et al. 2000)', async () => {
    for (const rounds of await roundsOf({ mode: 'push-pull' })) expect(rounds).toBeLessThan(pittel);
  });

  test('spreads faster with a larger fanout', async () => {
    const sum = (all: number[]) => all.reduce((left, right) => left + right, 0);
    expect(sum(await roundsOf({ fanout: 3 }))).toBeLessThan(0.7 * sum(await roundsOf({})));
  });

  test('takes fewer messages as a rumour, with anti-entropy as a backup (Demers et al. §1.4)', async () => {
    const differences = await spreadOf(hosts, {}, '1');
    const rumours = await spreadOf(hosts, { rumours: 2, antiEntropy: 10 }, '1');
    expect(rumours.messages).toBeLessThan(differences.messages);
  });
});

test('a thousand copies converge within seconds', async () => {
  const { scenario } = await loadedNamed('presets/thousand-copies');
  const { verdict, reasons, operations } = await outcomeOf(scenario, '1');
  expect({ verdict, reasons }).toEqual({ verdict: 'passed', reasons: [] });
  expect(operations.ok).toBe(scenario.workload.script?.length);
});

describe('a host that was down for longer than the lifetime of a tombstone', () => {
  test('learns of the deletion after its restart', async () => {
    const { scenario } = await loadedNamed('presets/deleted-while-away');
    const { verdict, violations } = await outcomeOf(scenario, '1');
    expect({ verdict, violations }).toEqual({ verdict: 'passed', violations: [] });
  });

  test('brings the entry back if tombstones are dropped because of their age alone', async () => {
    const loaded = await loadedNamed('presets/deleted-while-away');
    const { violations } = await failingRun({
      ...loaded,
      scenario: { ...loaded.scenario, machines: shortForm('zoo/gossip-resurrects') },
    });
    expect(violations.map(({ check }) => check)).toContain('deleted-stays-deleted');
  });
});
