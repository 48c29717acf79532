/** A run that goes only as far as it is asked to, and whose plan is amended on the way. */
import { describe, expect, test } from 'vitest';
import { type TimedAction, withActions } from '../../../reports/page/cluster/actions.ts';
import { catalogue } from '../../../scenarios/catalogue.ts';
import { type Outcome, readScenario, type Scenario, simulate } from '../../../sim/engine/index.ts';
import { amendmentsBetween } from '../../../sim/engine/run/live/amendments.ts';
import { LiveRun } from '../../../sim/engine/run/live/live-run.ts';
import { makePump } from '../../../sim/sandbox/guards/pump.ts';
import { outcomeOf } from '../../determinism/runs.ts';

function planOf(more: object): Scenario {
  const script = [
    { client: 'c1', at: '600ms', f: 'put', key: 'x', value: 1 },
    { client: 'c1', at: '2500ms', f: 'get', key: 'x' },
  ];
  const value = {
    ...{ protocol: 'raft', duration: '3s', recovery: '1s', core: 'all', network: { latency: '10ms' } },
    ...{ workload: { clients: 2, script }, checks: ['election-safety', 'linearizable'], faults: [], ...more },
  };
  const read = readScenario(value, { file: 'live', catalogue });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return withActions(read.scenario, []);
}

const liveRunOf = (first: Scenario) =>
  new LiveRun(first, async (start) => {
    const { plan, pump, watch } = start(await makePump());
    return simulate(plan, '1', catalogue, pump, { watch, record: 'full' });
  });

/** The tests kill c2, and its alarms still ring. */
const gistOf = ({ record }: Outcome) =>
  record!.trace
    .filter(({ type, host }) => type !== 'timer' || host !== 'c2')
    .map((event) => ({
      ...event,
      seq: 0,
      event: 0,
      cause: 0,
      sentIn: 0,
      forUs: 0,
      fault: 0,
      call: 0,
      packet: 0,
    }));

const calm = planOf({});
const faulty = planOf({
  faults: [
    { at: '700ms', kill: ['n1'], restartAfter: '2s' },
    { at: '2s', pause: ['n2'], for: '500ms' },
  ],
});
const put = { type: 'request', client: 'c1', f: 'put', key: 'x', value: 2 } as const;

test('faults by hand get new labels in a scenario that was saved with such faults', () => {
  const crash = (host: string): TimedAction[] => [{ type: 'kill', host, atUs: 1 }];
  const { faults } = withActions(withActions(calm, crash('n1')), crash('n2'));
  expect(faults.map(({ label }) => label)).toEqual(['by hand 1', 'by hand 2']);
});

describe('the amendments between two plans', () => {
  const typesOf = (before: readonly TimedAction[], after: readonly TimedAction[], nowUs: number) =>
    amendmentsBetween(withActions(faulty, before), withActions(faulty, after), nowUs)?.map(
      ({ type }) => type,
    );
  const atUs = 1_000_000;

  test.each<[TimedAction, string]>([
    [{ ...put, atUs }, 'add operation'],
    [{ type: 'isolate', host: 'n3', atUs }, 'add fault'],
    [{ type: 'restart', host: 'n1', label: 'fault 1', atUs }, 'end fault'],
  ])('%o is one if its time is still to come, and cannot be taken back afterwards', (action, type) => {
    expect(typesOf([], [action], atUs - 1)).toEqual([type]);
    expect(typesOf([], [action], atUs)).toBeUndefined();
    expect(typesOf([action], [action], atUs)).toEqual([]);
    expect(typesOf([action], [], atUs)).toBeUndefined();
  });

  test('a fault can be left out or changed until it hits', () => {
    expect(typesOf([], [{ type: 'skip', label: 'fault 2', atUs }], atUs)).toEqual(['withdraw fault']);
    expect(typesOf([], [{ type: 'skip', label: 'fault 1', atUs }], atUs)).toBeUndefined();
    expect(typesOf([], [{ type: 'repair', label: 'fault 2', atUs: 2_100_000 }], atUs)).toEqual([
      'withdraw fault',
      'add fault',
    ]);
  });

  test('there are none if anything else differs', () => {
    expect(amendmentsBetween(calm, { ...calm, durationUs: 1 }, 0)).toBeUndefined();
  });
});

describe('a live run', () => {
  test.each<[string, Scenario, TimedAction[]]>([
    [
      'requests before, during and after those of the script',
      calm,
      [300_017, 605_003, 1_200_001, 1_200_002, 2_700_001].map((atUs) => ({ ...put, atUs })),
    ],
    [
      'faults, and their ends',
      calm,
      [
        { type: 'isolate', host: 'n1', atUs: 610_001 },
        { type: 'kill', host: 'n2', atUs: 700_001 },
        { type: 'restart', host: 'n2', label: 'by hand 2', atUs: 1_500_001 },
        { type: 'repair', label: 'by hand 1', atUs: 2_000_001 },
      ],
    ],
    [
      'a request of a client that is paused, and of one that is down',
      calm,
      [
        { type: 'pause', host: 'c1', atUs: 1_000_001 },
        { type: 'kill', host: 'c2', atUs: 1_000_002 },
        { ...put, atUs: 1_100_001 },
        { ...put, client: 'c2', atUs: 1_100_002 },
        { type: 'resume', host: 'c1', label: 'by hand 1', atUs: 1_500_001 },
        { type: 'restart', host: 'c2', label: 'by hand 2', atUs: 1_500_002 },
        { ...put, client: 'c2', atUs: 1_600_001 },
      ],
    ],
    [
      "changes to the scenario's own faults",
      faulty,
      [
        { type: 'restart', host: 'n1', label: 'fault 1', atUs: 1_000_001 },
        { type: 'skip', label: 'fault 2', atUs: 1_000_002 },
      ],
    ],
  ])('with %s is the run of the amended plan', async (_, plan, actions) => {
    const live = liveRunOf(plan);
    for (const [place, { atUs }] of actions.entries()) {
      await live.advance(atUs - 1);
      expect(live.amend(withActions(plan, actions.slice(0, place + 1)))).toBe(true);
    }
    await live.advance(Number.POSITIVE_INFINITY);
    const ordinary = await outcomeOf(withActions(plan, actions), '1', { record: 'full' });
    expect(gistOf(live.outcome())).toEqual(gistOf(ordinary));
    expect(gistOf(ordinary)).not.toEqual(gistOf(await outcomeOf(plan, '1', { record: 'full' })));
    expect(live.outcome().verdict).toBe(ordinary.verdict);
  });

  test('has all events up to its front and no others, also at the end of a phase or when it is out of time', async () => {
    const whole = gistOf(await outcomeOf(calm, '1', { record: 'full' }));
    const live = liveRunOf(calm);
    for (const [untilUs, isTimeUp] of [
      [0],
      [615_000],
      [2_000_000, true],
      [3_000_000],
      [3_000_500],
    ] as const) {
      await live.advance(untilUs, () => isTimeUp === true);
      expect(live.frontUs < untilUs).toBe(isTimeUp === true);
      expect(gistOf(live.outcome())).toEqual(whole.filter(({ atUs }) => atUs <= live.frontUs));
    }
    await live.abandon();
    expect(live.isOver).toBe(true);
  });

  test('knows the packets on their way', async () => {
    const live = liveRunOf(calm);
    await live.advance(605_000);
    expect(live.underWay()).toContainEqual(
      expect.objectContaining({ type: 'deliver', from: 'c1', sentUs: 600_000, atUs: 610_000 }),
    );
    await live.abandon();
  });

  test('refuses an amendment whose order among the events of its instant is unknown', async () => {
    const live = liveRunOf(faulty);
    await live.advance(1_000_000);
    const killAt = (atUs: number) => withActions(faulty, [{ type: 'kill', host: 'n2', atUs }]);
    expect([live.amend(killAt(2_000_000)), live.amend(killAt(2_000_001))]).toEqual([false, true]);
    await live.abandon();
  });

  test('reports a stale read as soon as it has happened', async () => {
    const script = [
      { client: 'c1', at: '600ms', f: 'put', key: 'x', value: 1 },
      ...['n1', 'n2', 'n3'].map((server) => ({ client: 'c2', at: '2s', f: 'get', key: 'x', server })),
    ];
    const plan = planOf({
      options: { consistency: 'eventual' },
      workload: { clients: 2, script },
      faults: [{ at: '1ms', partition: { isolate: ['n3'] } }],
    });
    const live = liveRunOf(plan);
    await live.advance(1_900_000);
    expect(live.outcome().violations).toEqual([]);
    await live.advance(2_500_000);
    expect([live.isOver, ...live.outcome().violations.map(({ check }) => check)]).toEqual([
      false,
      'linearizable',
    ]);
    await live.abandon();
  });
});
