/** Leaderless replication with a few nodes, some of which miss writes. */
import { describe, expect, test } from 'vitest';
import type { Value } from '../../../protocols/clients.ts';
import type { Host } from '../../../protocols/host.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import type { Resolution } from '../../../protocols/replication/conflicts/resolution.ts';
import { mergingWith } from '../../../protocols/replication/conflicts/siblings.ts';
import { firstWriteWins } from '../../../protocols/replication/conflicts/stamped.ts';
import { leaderlessWith } from '../../../protocols/replication/leaderless/index.ts';
import {
  type LeaderlessOptions,
  leaderlessOptions,
} from '../../../protocols/replication/leaderless/options.ts';
import { Placement } from '../../../protocols/replication/leaderless/placement.ts';
import type { LeaderlessView } from '../../../protocols/replication/main.ts';
import { type Control, type Lab, type LooseHost, until } from '../../contract/lab.ts';
import { nodeLab } from '../../contract/node.ts';
import { simulatedLab } from '../../contract/simulated.ts';

interface Setting {
  readonly nodes?: number;
  readonly options?: Readonly<Record<string, number | string | boolean>>;
  readonly resolution?: Resolution;
  readonly lab?: Lab;
}

type Part = ReturnType<typeof partOf>;
type Act = (part: Part) => Promise<void>;

/** Disables all background repairs, so that a test can enable the one that it is about. */
const quiet = { readRepair: false, hintedHandoff: false, antiEntropy: false };

function story(
  { nodes = 3, options: given = {}, resolution, lab = simulatedLab('leaderless') }: Setting,
  act: Act,
): Promise<void> {
  const protocol = leaderlessWith(resolution === undefined ? {} : { resolution });
  const options: LeaderlessOptions = { ...defaultsOf(protocol.options), ...given };
  const ids = Array.from({ length: nodes }, (_, at) => `n${at + 1}`);
  const program = protocol.roles.node.program(options);
  return lab.play(Object.fromEntries(ids.map((id) => [id, program])), (host, control) =>
    act(partOf(protocol, options, ids, host, control)),
  );
}

function partOf(
  protocol: ReturnType<typeof leaderlessWith>,
  options: LeaderlessOptions,
  ids: readonly string[],
  host: LooseHost,
  control: Control,
) {
  const untyped = host as unknown as Host<never>;
  const view = (id: string) => control.view(id) as LeaderlessView;
  return {
    host,
    ids,
    kv: protocol.clients.kv(untyped, ids, options),
    siblings: protocol.clients.siblings(untyped, ids, options),
    view,
    placement: new Placement(ids, options.replicas),
    kill(...dead: string[]) {
      for (const id of dead) control.kill(id);
    },
    restart(...dead: string[]) {
      for (const id of dead) control.restart(id);
    },
    /** Waits until `count` nodes store the same version of a key. */
    stored: (key: string, count: number) =>
      until(host, `"${key}" to be on ${count} nodes`, () => {
        const versions = ids.flatMap((id) => view(id)?.versions?.get(key) ?? []);
        return versions.length === count && new Set(versions).size === 1;
      }),
  };
}

describe.each([
  ['over TCP', () => nodeLab()],
  ['in the simulator', () => simulatedLab('leaderless')],
] as const)('%s', (_, makeLab) => {
  test('a node that was down receives the writes it has missed', { timeout: 30_000 }, () =>
    story({ lab: makeLab(), options: { antiEntropyInterval: 100 } }, async (part) => {
      const { kv, kill, restart, stored } = part;
      await kv.put('a', 1);
      kill('n2');
      await kv.put('a', 2);
      await kv.put('b', 3);
      await kv.delete('b');
      expect(await kv.get('a')).toBe(2);
      restart('n2');
      await stored('a', 3);
      await stored('b', 3);
      kill('n1');
      expect([await kv.get('a'), await kv.get('b')]).toEqual([2, null]);
    }),
  );
});

test('compare-and-set is refused, because quorums do not provide consensus', () =>
  story({}, async ({ kv }) => {
    await expect(kv.cas('a', null, 1)).rejects.toMatchObject({ name: 'Refused' });
  }));

/** A client has time to reach the third server after two that do not answer. */
const impatient = { callTimeout: 20, attemptTimeout: 50, requestTimeout: 500 };

test('without a quorum, reads are refused, and writes before they reach any replica', () =>
  story({ options: impatient }, async ({ kv, kill }) => {
    kill('n1', 'n2');
    await expect(kv.get('a')).rejects.toMatchObject({ name: 'Refused' });
    await expect(kv.put('a', 1)).rejects.toMatchObject({ name: 'Refused' });
  }));

test('with wall clocks, writes start without a read, so their outcome is unknown without a quorum', () =>
  story({ options: { ...impatient, timestamps: 'wall-clock' } }, async ({ kv, kill }) => {
    kill('n1', 'n2');
    await expect(kv.put('a', 1)).rejects.toMatchObject({ name: 'TimedOut' });
  }));

describe('a write that a replica has missed', () => {
  const missed = (options: object, act: Act) =>
    story({ options: { ...quiet, ...options } }, async (part) => {
      await part.kv.put('a', 1);
      await part.stored('a', 3);
      part.kill('n3');
      await part.kv.put('a', 2);
      await part.host.clock.sleep(500);
      part.restart('n3');
      await part.host.clock.sleep(2000);
      await act(part);
    });
  const isBehind = ({ view }: Part) => view('n3').versions.get('a') !== view('n1').versions.get('a');
  /** Whether any node has counted such an event. */
  const did = ({ ids, view }: Part, statistic: keyof LeaderlessView['statistics']) =>
    ids.some((id) => (view(id)?.statistics[statistic] ?? 0) > 0);

  test('stays missing without any repair', () =>
    missed({}, async (part) => expect(isBehind(part)).toBe(true)));

  test('is delivered by hinted handoff (Dynamo, §4.6)', () =>
    missed({ hintedHandoff: true }, async (part) => {
      expect([isBehind(part), did(part, 'handoffs')]).toEqual([false, true]);
      expect(part.ids.map((id) => part.view(id).hints)).toEqual([0, 0, 0]);
    }));

  test('is found by comparing hash trees (Dynamo, §4.7)', () =>
    missed({ antiEntropy: true, antiEntropyInterval: 200 }, async (part) => {
      expect([isBehind(part), did(part, 'exchanged')]).toEqual([false, true]);
    }));

  test('is repaired by a read (Dynamo, §5)', () =>
    missed({ readRepair: true, writeBack: false }, async (part) => {
      expect(isBehind(part)).toBe(true);
      await part.kv.get('a');
      await part.stored('a', 3);
      expect(did(part, 'readRepairs')).toBe(true);
    }));

  test('is written back before a read returns it, if too few replicas have it (ABD 1995)', () =>
    missed({}, async (part) => {
      // Now only n2 has the write, and the read needs a second replica to store it.
      part.kill('n1');
      expect(await part.kv.get('a')).toBe(2);
      expect(part.view('n3').versions.get('a')).toBe(part.view('n2').versions.get('a'));
      expect(did(part, 'writeBacks')).toBe(true);
    }));

  test('cannot be acknowledged with the level all', () =>
    story(
      { options: { ...quiet, writeLevel: 'all', readLevel: 'one', requestTimeout: 500 } },
      async (part) => {
        await part.kv.put('a', 1);
        part.kill('n3');
        await expect(part.kv.put('a', 2)).rejects.toMatchObject({ name: 'TimedOut' });
        part.restart('n3');
        await part.kv.put('a', 3);
        await part.stored('a', 3);
      },
    ));
});

describe('a sloppy quorum (Dynamo, §4.6)', () => {
  const sloppy = { ...quiet, timestamps: 'wall-clock', requestTimeout: 1000 };
  const withTwoDown = (isSloppy: boolean, act: Act) =>
    story({ nodes: 5, options: { ...sloppy, sloppyQuorum: isSloppy } }, async (part) => {
      const [, second, third] = part.placement.replicasOf('a');
      part.kill(second!, third!);
      await act(part);
    });

  test('accepts writes on behalf of replicas that are down, and delivers them later', () =>
    withTwoDown(true, async ({ kv, placement, restart, stored, view, ids }) => {
      await kv.put('a', 7);
      expect(await kv.get('a')).toBe(7);
      const [first, second, third] = placement.replicasOf('a');
      expect(view(first!).statistics.sloppyWrites).toBeGreaterThan(0);
      restart(second!, third!);
      await stored('a', 3);
      expect(ids.reduce((sum, id) => sum + view(id).statistics.handoffs, 0)).toBeGreaterThan(0);
    }));
  test('a strict quorum fails instead', () =>
    withTwoDown(false, async ({ kv }) => {
      await expect(kv.put('a', 7)).rejects.toMatchObject({ name: 'TimedOut' });
    }));
});

describe('siblings', () => {
  test('concurrent writes leave both values, and a write that has seen them overwrites both', () =>
    story({ options: { conflict: 'siblings' } }, async ({ siblings, kv }) => {
      await siblings.put('cart', 1, {});
      await siblings.put('cart', 2, {});
      const { values, context } = await siblings.get('cart');
      expect([...values].sort()).toEqual([1, 2]);
      await expect(kv.get('cart')).rejects.toMatchObject({ name: 'Refused' });
      await siblings.put('cart', 3, context);
      expect((await siblings.get('cart')).values).toEqual([3]);
      // Without a context, the write is concurrent with 3.
      await siblings.put('cart', 4, {});
      expect([...(await siblings.get('cart')).values].sort()).toEqual([3, 4]);
    }));
  test('a deletion only removes what its client has seen', () =>
    story({ options: { conflict: 'siblings' } }, async ({ siblings }) => {
      await siblings.put('cart', 1, {});
      const { context } = await siblings.get('cart');
      await siblings.put('cart', 2, {});
      await siblings.delete('cart', context);
      expect((await siblings.get('cart')).values).toEqual([2]);
    }));
  test('the application can merge siblings, so that a cart loses no items (Dynamo, §4.4)', () => {
    const merge = (values: readonly Value[]) =>
      [...new Set(values.flatMap((value) => String(value).split(' ')))].sort().join(' ');
    return story({ resolution: mergingWith(merge) }, async ({ siblings, kv }) => {
      await siblings.put('cart', 'book pen', {});
      await siblings.put('cart', 'ink book', {});
      expect(await kv.get('cart')).toBe('book ink pen');
      await kv.put('cart', 'book ink');
      expect(await kv.get('cart')).toBe('book ink');
    });
  });
});

test('with first-write-wins, later writes have no effect', () =>
  story({ options: { conflict: 'first-write-wins' } }, async ({ kv }) => {
    await kv.put('a', 1);
    await kv.put('a', 2);
    expect(await kv.get('a')).toBe(1);
  }));

test('applications can define their own resolution', () => {
  /** The largest number wins. */
  const largest: Resolution = {
    ...firstWriteWins,
    merge: (left, right) => (Number(valueIn(right)) > Number(valueIn(left)) ? right : left),
  };
  return story({ resolution: largest }, async ({ kv }) => {
    for (const value of [3, 7, 5]) await kv.put('a', value);
    expect(await kv.get('a')).toBe(7);
  });
});

const valueIn = (state: unknown) => (state as { value: Value }).value;

describe('an operation can choose its own consistency', () => {
  test('with two of three replicas down, only `one` succeeds', () =>
    story({ options: impatient }, async ({ kv, kill, stored }) => {
      await kv.put('a', 1);
      await stored('a', 3);
      kill('n1', 'n2');
      expect(await kv.get('a', { consistency: 'eventual' })).toBe(1);
      await kv.put('a', 2, { consistency: 'one' });
      expect(await kv.get('a', { consistency: 'one' })).toBe(2);
      for (const consistency of ['strong', 'quorum'] as const) {
        await expect(kv.get('a', { consistency })).rejects.toMatchObject({ name: 'Refused' });
      }
      await expect(kv.put('a', 3, { consistency: 'eventual' })).rejects.toMatchObject({ name: 'Refused' });
    }));
  test.each([
    [{}, 'causal', 'strong, quorum, local-quorum, each-quorum, eventual, one'],
    [{}, 'stong', 'strong, quorum, local-quorum, each-quorum, eventual, one'],
    [{ sloppyQuorum: true }, 'strong', 'one'],
    [{ timestamps: 'wall-clock' }, 'quorum', 'one'],
  ])('with %o, %s is refused at once, because only %s can be offered', (options, consistency, offered) =>
    story({ options }, async ({ kv, siblings, host }) => {
      const overrides = { consistency: consistency as 'one' };
      const nowMs = host.clock.elapsed();
      for (const refused of [
        kv.get('a', overrides),
        kv.put('a', 1, overrides),
        siblings.delete('a', {}, overrides),
      ]) {
        await expect(refused).rejects.toMatchObject({
          name: 'Refused',
          message: expect.stringContaining(offered),
        });
      }
      expect(host.clock.elapsed()).toBe(nowMs);
    }),
  );
  test('R = 4 and W = 2 of N = 5', () =>
    story(
      { nodes: 5, options: { requestTimeout: 500, replicas: 5, readReplicas: 4, writeReplicas: 2 } },
      async ({ kv, kill, restart }) => {
        kill('n1');
        await kv.put('a', 1);
        expect(await kv.get('a')).toBe(1);
        kill('n2');
        await expect(kv.get('a')).rejects.toMatchObject({ name: 'Refused' });
        restart('n1');
        expect(await kv.get('a')).toBe(1);
      },
    ));
  test('a read that may miss writes does not write back', () =>
    story({ options: quiet }, async ({ kv, kill, restart, view, ids }) => {
      kill('n3');
      await kv.put('a', 1);
      restart('n3');
      for (let read = 0; read < 10; read++) await kv.get('a', { consistency: 'one' });
      expect(ids.map((id) => view(id)?.statistics?.writeBacks ?? 0)).toEqual([0, 0, 0]);
    }));
});

describe('a deletion', () => {
  const options = {
    tombstoneGrace: 400,
    // Both steps of a write may first try a server that is down.
    requestTimeout: 180,
    callTimeout: 20,
    attemptTimeout: 45,
    hintedHandoff: false,
  };

  test('is forgotten when all replicas have it, and later writes get later times', () =>
    story({ options }, async ({ kv, host, ids, view }) => {
      await kv.put('a', 1);
      await kv.delete('a');
      await until(host, 'all to forget', () => ids.every((id) => !view(id).versions.has('a')));
      expect(await kv.get('a')).toBe(null);
      await kv.put('a', 2);
      expect(view('n1').times.get('a') ?? view('n2').times.get('a')).toBeGreaterThan(2);
      expect(await kv.get('a')).toBe(2);
    }));
  test('is remembered while a replica is down, so that its old value does not return', () =>
    story(
      { options: { ...options, antiEntropyInterval: 200 } },
      async ({ kv, host, kill, restart, ids, view }) => {
        await kv.put('a', 1);
        kill('n3');
        await kv.delete('a');
        await host.clock.sleep(3000);
        expect(['n1', 'n2'].map((id) => view(id).versions.has('a'))).toEqual([true, true]);
        restart('n3');
        await until(host, 'all to forget', () => ids.every((id) => view(id)?.versions?.has('a') === false));
        expect(await kv.get('a')).toBe(null);
      },
    ));
});

test('replicas exchange differences in several small messages', async () => {
  const options = { ...defaultsOf(leaderlessOptions), ...quiet, antiEntropy: true, antiEntropyInterval: 50 };
  const exchanged: number[] = [];
  // This node claims that everything differs.
  const n2 = (host: LooseHost) => {
    host.on('compare', ({ subtrees }) => ({ hashes: subtrees.map(() => 1) }));
    host.on('exchange', ({ leaves }) => {
      exchanged.push(leaves.length);
      return { entries: [] };
    });
  };
  const n1 = leaderlessWith({}).roles.node.program(options);
  await simulatedLab('parts').play({ n1: n1 as never, n2 }, async (host) => {
    await until(host, 'all differences', () => exchanged.reduce((sum, count) => sum + count, 0) >= 64);
    expect(Math.max(...exchanged)).toBeLessThanOrEqual(16);
  });
});
