import { describe, expect, test } from 'vitest';
import { type SwimView, swim } from '../../../protocols/membership/main.ts';
import { probingRound } from '../../../protocols/membership/probing.ts';
import {
  joiningIncarnation,
  overrides,
  rankOf,
  rankText,
  refutation,
  type Status,
  suspicionMs,
  transmissionsMax,
} from '../../../protocols/membership/state.ts';
import { UpdateQueue } from '../../../protocols/membership/update-queue.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import { type LooseHost, until } from '../../contract/lab.ts';
import { noDuplicates, simulatedLab } from '../../contract/simulated.ts';
import { loadedNamed, outcomeOf } from '../../determinism/runs.ts';

const state = (status: Status, incarnation: number) => ({ status, incarnation });

describe('§4.2 order of preference between messages', () => {
  test.each<[string, Status, number, Status, number, boolean]>([
    ['alive i overrides suspect j if i > j', 'alive', 2, 'suspect', 1, true],
    ['and not if i = j', 'alive', 1, 'suspect', 1, false],
    ['alive i overrides alive j if i > j', 'alive', 2, 'alive', 1, true],
    ['suspect i overrides suspect j if i > j', 'suspect', 2, 'suspect', 1, true],
    ['suspect i overrides alive j if i = j', 'suspect', 1, 'alive', 1, true],
    ['and not if i < j', 'suspect', 1, 'alive', 2, false],
    ['dead i overrides suspect i', 'dead', 1, 'suspect', 1, true],
    ['stale alive does not override dead', 'alive', 1, 'dead', 1, false],
    ['only a higher incarnation does', 'alive', 2, 'dead', 1, true],
    ['leaving overrides a failure', 'left', 1, 'dead', 1, true],
    ['a failure does not override leaving', 'dead', 1, 'left', 1, false],
    ['a member that left may join again', 'alive', 2, 'left', 1, true],
  ])('%s', (_, status, i, known, j, expected) => {
    expect(overrides(state(status, i), state(known, j))).toBe(expected);
  });

  test('a suspect refutes with a higher incarnation', () => {
    expect(refutation(3, state('suspect', 3))).toBe(4);
    expect(refutation(3, state('dead', 5))).toBe(6);
    expect(refutation(3, state('dead', 2)), 'refuted before').toBeUndefined();
    expect(refutation(3, state('alive', 3)), 'true').toBeUndefined();
  });
});

test('§3.2 a member that left joins again with a higher incarnation', () => {
  expect(overrides(state('alive', joiningIncarnation(3)), state('left', 3))).toBe(true);
});

test('a rank is shown as status and incarnation', () => {
  expect(rankText(rankOf(state('suspect', 2)))).toBe('suspect in incarnation 2');
});

test('§4.3 each round probes every member once, in a new random order', () => {
  const limits: number[] = [];
  const first = probingRound(['n1', 'n2', 'n3'], (limit) => {
    limits.push(limit);
    return 0;
  });
  expect({ first, limits }).toEqual({ first: ['n1', 'n2', 'n3'], limits: [3, 2, 1] });
  expect(probingRound(['n1', 'n2', 'n3'], (limit) => limit - 1)).toEqual(['n3', 'n2', 'n1']);
  expect(probingRound([], () => 0)).toEqual([]);
});

describe('§4.1 piggybacked updates', () => {
  const update = (member: string) => ({ member, ...state('alive', 1) });

  test('that were sent least often go first', () => {
    const queue = new UpdateQueue(9);
    queue.add(update('n1'));
    expect(queue.take(1)).toEqual([update('n1')]);
    queue.add(update('n2'));
    expect(queue.take(1)).toEqual([update('n2')]);
  });

  test('are repeated λ log n times', () => {
    expect([transmissionsMax(2), transmissionsMax(1000)]).toEqual([6, 30]);
    const queue = new UpdateQueue(2);
    queue.add(update('n1'));
    expect([queue.take(5), queue.take(5), queue.take(5)].map(({ length }) => length)).toEqual([1, 1, 0]);
  });
});

test.each([
  [1, 400],
  [10, 400],
  [100, 800],
  [120, 831.6],
  [1000, 1200],
])(
  '§4.2 in a group of %i, a suspect has %f ms to refute if it has 400 ms in a group of ten',
  (members, expected) => {
    expect(suspicionMs(400, members)).toBe(expected);
  },
);

test('a member refutes again if someone missed its refutation', async () => {
  const { scenario } = await loadedNamed('membership/swim');
  expect((await outcomeOf(scenario, '2')).violations).toEqual([]);
});

test('members that leave are not considered dead, and can join again', async () => {
  const { scenario } = await loadedNamed('membership/joins');
  const { violations, sometimes } = await outcomeOf(scenario, '1');
  expect({ violations, sometimes }).toEqual({
    violations: [],
    sometimes: { 'member-condemned': true, 'member-joined': true, 'member-left': true },
  });
});

describe('§4.2 a member waits for a refutation', () => {
  /** The other members are fakes that answer pings but never refute. */
  async function suspicionOf(members: number): Promise<number> {
    const options = { ...defaultsOf(swim.options), suspicion: 400, period: 5000 };
    const fake = (host: LooseHost) => host.on('ping', () => ({ updates: [] }));
    const servers = Object.fromEntries(Array.from({ length: members }, (_, at) => [`n${at + 1}`, fake]));
    servers.n1 = swim.roles.node.program(options) as never;
    return simulatedLab('suspicion').play(servers, async (c1, control) => {
      const statusOf = () => (control.view('n1') as SwimView | undefined)?.members.get('n2')?.status;
      await until(c1, 'n1 to start', () => statusOf() === 'alive');
      const updates = [{ member: 'n2', status: 'suspect', incarnation: 0 }];
      await c1.call('n1', 'ping', { updates }, { timeoutMs: 1000 });
      const sinceMs = c1.clock.elapsed();
      await until(c1, 'n2 to be considered dead', () => statusOf() === 'dead');
      return c1.clock.elapsed() - sinceMs;
    });
  }

  test.each([
    [4, 400],
    [100, 800],
  ])('in a group of %i for %f ms', async (members, expectedMs) => {
    const tookMs = await suspicionOf(members);
    expect(Math.abs(tookMs - expectedMs)).toBeLessThan(30);
  });
});

test('§4.2 a member that did not answer is pinged again with the suspicion, so that it can refute in time', async () => {
  const options = { ...defaultsOf(swim.options), period: 5000 };
  const pings: unknown[] = [];
  const deaf = (host: LooseHost) =>
    host.on('ping', ({ updates }: { updates: unknown }) => {
      pings.push(updates);
      return new Promise<never>(() => {});
    });
  const prober = async (host: LooseHost) => {
    // The first ping must not arrive before n2 has booted.
    await host.clock.sleep(20);
    await swim.roles.node.program(options)(host as never);
  };
  const servers = { n1: prober, n2: deaf };
  await simulatedLab('accusation', noDuplicates).play(servers, async (c1) => {
    await until(c1, 'two pings', () => pings.length === 2);
    expect(c1.clock.elapsed()).toBeLessThan(1000);
  });
  expect(pings[1]).toContainEqual({ member: 'n2', status: 'suspect', incarnation: 0 });
});

describe('thresholds as counts of missed probes', () => {
  /** What n1 thinks of n2 whenever it probes it, and at the end. n2 answers only the probes with the given numbers. */
  async function statusesOf(thresholds: object, answered: readonly number[]): Promise<string[]> {
    // The time for suspicion would be over after two probes.
    const options = { ...defaultsOf(swim.options), suspicion: 300, ...thresholds };
    const seen: string[] = [];
    let statusOf = (): string | undefined => undefined;
    const deaf = (host: LooseHost) => {
      let lastMs = Number.NEGATIVE_INFINITY;
      host.on('ping', () => {
        // The ping that only tells a suspect about the suspicion comes within the same period.
        const isProbe = host.clock.elapsed() - lastMs > 150;
        if (isProbe) lastMs = host.clock.elapsed();
        if (isProbe) seen.push(statusOf()!);
        return isProbe && answered.includes(seen.length) ? { updates: [] } : new Promise<never>(() => {});
      });
    };
    const prober = async (host: LooseHost) => {
      // Until the client of the lab, which reads the state, has started.
      await host.clock.sleep(500);
      await swim.roles.node.program(options)(host as never);
    };
    return simulatedLab('thresholds', noDuplicates).play({ n1: prober, n2: deaf }, async (c1, control) => {
      statusOf = () => (control.view('n1') as SwimView | undefined)?.members.get('n2')?.status;
      await until(c1, 'n2 to be considered dead', () => statusOf() === 'dead');
      return [...seen];
    });
  }
  const thresholds = { suspicionThreshold: 3, failureThreshold: 4 };
  const times = (count: number, status: string) => Array.from({ length: count }, () => status);

  test('decide when a member becomes a suspect, and when it is dead', async () => {
    expect(await statusesOf(thresholds, [])).toEqual([...times(3, 'alive'), ...times(4, 'suspect')]);
  });

  test('count only misses in a row', async () => {
    expect(await statusesOf(thresholds, [3])).toEqual([...times(6, 'alive'), ...times(4, 'suspect')]);
  });

  test('do not apply to a member that is declared dead during a probe', async () => {
    const options = { ...defaultsOf(swim.options), failureThreshold: 4 };
    const pings = { n2: 0, n3: 0 };
    const dying = (host: LooseHost) => {
      host.on('ping', () => {
        pings.n2 += 1;
        host.send('n1', 'ping', { updates: [{ member: 'n2', status: 'dead', incarnation: 0 }] });
        return new Promise<never>(() => {});
      });
    };
    const healthy = (host: LooseHost) => {
      host.on('pingRequest', () => ({ isAlive: false, updates: [] }));
      host.on('ping', () => {
        pings.n3 += 1;
        return { updates: [] };
      });
    };
    const prober = (host: LooseHost) => swim.roles.node.program(options)(host as never);
    await simulatedLab('declared dead', noDuplicates).play({ n1: prober, n2: dying, n3: healthy }, (c1) =>
      until(c1, 'eight rounds', () => pings.n3 >= 8),
    );
    // One probe in each round, and the ping that announces the suspicion.
    expect(pings.n2).toBeLessThanOrEqual(pings.n3 + 1);
  });
});
