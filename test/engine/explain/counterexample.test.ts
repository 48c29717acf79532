import { describe, expect, test } from 'vitest';
import { type Candidate, unhealedAt } from '../../../sim/engine/explain/candidates.ts';
import { choose } from '../../../sim/engine/explain/counterexample.ts';
import type { Counterexample, Operation, Outcome, Subject, TraceEvent } from '../../../sim/engine/index.ts';
import { buildCounterexample } from '../../../sim/engine/index.ts';
import { shortForm } from '../../../sim/engine/scenario/machines/spec.ts';
import type { TraceEventOf } from '../../../sim/engine/world/events.ts';
import { loadedNamed } from '../../determinism/runs.ts';
import { failingRun } from '../../zoo/pins.ts';

const logsIn = ({ steps }: Counterexample) =>
  steps.flatMap((step) => (step.type === 'event' && step.event.type === 'log' ? [step.event] : []));

test('a counterexample leaves out what cannot have influenced the violation', async () => {
  const loaded = await loadedNamed('zoo/raft-forgets-vote');
  const outcome = await failingRun(loaded);
  expect(logsIn(buildCounterexample(outcome)!).length).toBeGreaterThan(0);
  // The same run, in which an unrelated server logs something at the end.
  const { trace } = outcome.record!;
  const last = trace.at(-1)!;
  const { atUs, cause } = last;
  const late: TraceEvent = {
    seq: last.seq + 1,
    event: last.event + 1,
    cause,
    atUs,
    type: 'log',
    host: 'n9',
    name: 'late',
    fields: {},
  };
  const longer = { ...outcome, record: { ...outcome.record!, trace: [...trace.slice(0, -1), late, last] } };
  expect(logsIn(buildCounterexample(longer)!).map(({ name }) => name)).not.toContain('late');
});

test.each<[string, RegExp, RegExp, string?]>([
  ['zoo/hlc-forgets-counter', /^event$/, /^message received$/],
  [
    'presets/deleted-while-away',
    /entry deleted|deletion received|tombstone dropped/,
    /value received/,
    'zoo/gossip-resurrects',
  ],
  ['zoo/ids-follow-clock', /^id generated$/, /^id generated$/],
])('the counterexample of %s shows the events in conflict', async (name, left, right, protocol) => {
  const loaded = await loadedNamed(name);
  const scenario =
    protocol === undefined ? loaded.scenario : { ...loaded.scenario, machines: shortForm(protocol) };
  const outcome = await failingRun({ ...loaded, scenario });
  const ids = outcome.violations[0]?.about?.ids ?? [];
  expect(ids.length).toBeGreaterThan(0);
  const shown = logsIn(buildCounterexample(outcome)!).filter(({ fields }) =>
    Object.values(fields).some((value) => ids.includes(String(value))),
  );
  expect(shown.some((event) => left.test(event.name))).toBe(true);
  expect(shown.some((event) => right.test(event.name))).toBe(true);
});

/** Two clients hold a lock that n1 granted to both. n1 was killed in between. */
describe('if programs suffer more faults than a counterexample can contain', () => {
  const at = (event: number, ms: number, fields: object) =>
    ({ event, seq: event, cause: event - 1, atUs: ms * 1000, ...fields }) as TraceEvent;
  const acquired = (client: string, callMs: number, returnMs: number): Operation => ({
    process: Number(client.slice(1)),
    client,
    f: 'acquire',
    key: 'a',
    type: 'ok',
    output: true,
    call: callMs,
    return: returnMs,
    callUs: callMs * 1000,
    returnUs: returnMs * 1000,
  });
  const [first, second] = [acquired('c1', 1000, 1010), acquired('c2', 1040, 1050)];
  const packet = (event: number, ms: number, from: string, to: string) =>
    at(event, ms, { type: 'deliver', host: to, from, to, message: 'acquire', role: 'call' });
  const killed = (event: number, host: string) =>
    at(event, 1020, { type: 'kill', host, storage: 'lose-unsynced', changesLost: 0, incarnation: 1 });
  const trace = [
    packet(1, 1005, 'c1', 'n1'),
    packet(2, 1010, 'n1', 'c1'),
    at(3, 1010, { type: 'operation', host: 'c1', stage: 'ok', f: 'acquire' }),
    killed(4, 'n1'),
    killed(5, 'n2'),
    // These affect a holder, and are later.
    ...Array.from({ length: 20 }, (_, index) =>
      at(6 + index, 1030, {
        type: 'fault',
        fault: { kind: 'packet' },
        hosts: ['c1', `n${3 + index}`],
        label: 'x',
      }),
    ),
    packet(26, 1045, 'c2', 'n1'),
    packet(27, 1050, 'n1', 'c2'),
    at(28, 1050, { type: 'operation', host: 'c2', stage: 'ok', f: 'acquire' }),
  ];

  test.each<[string, Subject]>([
    ['given as operations', { operations: [first, second] }],
    ['given as hosts and times', { hosts: ['c1', 'c2'], sinceUs: [1_010_000, 1_050_000] }],
  ])('it shows the one that affected a host between the conflicting operations, %s', (_, about) => {
    const violations = [{ check: 'mutual-exclusion', message: '', atUs: 1_050_000, about }];
    const record = {
      trace,
      history: [first, second],
      tape: new Map(),
      faults: [],
      hits: [],
      states: [],
      hosts: [],
    };
    const { steps } = buildCounterexample({
      violations,
      record,
      virtualUs: 1_050_000,
      processes: 4,
    } as unknown as Outcome)!;
    expect(steps.filter(({ type }) => type === 'operation')).toHaveLength(2);
    const kills = steps.flatMap((step) =>
      step.type === 'event' && step.event.type === 'kill' ? [step.event.host] : [],
    );
    expect(kills).toEqual(['n1']);
  });
});

describe('a stall of programs', () => {
  const at = (event: number, ms: number, fields: object) =>
    ({ event, seq: event, cause: event - 1, atUs: ms * 1000, ...fields }) as TraceEvent;
  const kill = (event: number, ms: number, host: string) =>
    at(event, ms, { type: 'kill', host, storage: 'keep', changesLost: 0, incarnation: 1 });
  const boot = (event: number, ms: number, host: string) =>
    at(event, ms, { type: 'boot', host, incarnation: 2 });
  const log = (event: number, ms: number, name: string) =>
    at(event, ms, { type: 'log', host: 'n1', name, fields: { at: ms } });
  const cut = {
    fault: { kind: 'partition', shape: 'isolate', targets: ['n3'] },
    hosts: ['n3'],
    label: 'cut',
  };
  const operation = (client: string, callMs: number, returnMs: number | null, type: Operation['type']) => ({
    process: 1,
    client,
    f: 'get',
    key: 'a',
    type,
    call: callMs,
    return: returnMs,
    callUs: callMs * 1000,
    returnUs: returnMs === null ? null : returnMs * 1000,
  });
  const served = operation('c1', 900, 910, 'ok');
  const waiting = operation('c1', 9000, null, 'info');
  const trace = [
    kill(1, 500, 'n2'),
    boot(2, 600, 'n2'),
    kill(3, 700, 'n2'),
    at(4, 800, { type: 'fault', ...cut }),
    log(5, 1000, 'snapshot failed'),
    at(6, 2000, { type: 'recovery', core: ['n1', 'c1'] }),
    ...Array.from({ length: 40 }, (_, index) => log(7 + index, 8000 + index, `retry ${index}`)),
    at(50, 9000, { type: 'operation', host: 'c1', stage: 'invoke', f: 'get', key: 'a' }),
  ];
  const violation = { check: 'progress', message: '', atUs: 10_000_000, about: { operations: [waiting] } };
  const record = { trace, history: [served, waiting], tape: new Map(), faults: [], states: [], hosts: [] };
  const { steps } = buildCounterexample(
    { violations: [violation], record, virtualUs: 10_000_000, processes: 3 } as unknown as Outcome,
    { isMissing: true },
  )!;

  test('names the machines that recovery did not heal', () => {
    const [recovery] = steps.flatMap((step) => (step.type === 'recovery' ? [step.unhealed] : []));
    expect(recovery).toEqual([{ host: 'n2', is: 'down' }]);
  });

  test('names a machine of the core that exits whenever it starts', () => {
    const event = at(2, 2000, { type: 'recovery', core: ['n1', 'n2'] }) as TraceEventOf<'recovery'>;
    const exits = (seq: number, host: string) => [
      boot(seq, seq * 1000, host),
      at(seq + 1, seq * 1000, { type: 'halt', host, code: 'corrupt' }),
    ];
    const trace = [
      boot(0, 0, 'n1'),
      boot(1, 0, 'n2'),
      event,
      ...exits(3, 'n1'),
      ...exits(5, 'n2'),
      ...exits(7, 'n2'),
    ];
    expect(unhealedAt(event, trace)).toEqual([{ host: 'n2', is: 'unable to start' }]);
  });

  test('a kill is told with its restart', () => {
    const kills = steps.flatMap((step) =>
      step.type === 'event' && step.event.type === 'kill' ? [step.boot?.atUs] : [],
    );
    expect(kills).toEqual([600_000, undefined]);
  });

  test('is explained by what happened when it began', () => {
    const logs = steps.flatMap((step) =>
      step.type === 'event' && step.event.type === 'log' ? [step.event.name] : [],
    );
    expect(logs).toContain('snapshot failed');
  });
});

test('a stale read after a failover is explained by the crash, the election and the read itself', async () => {
  const loaded = await loadedNamed('presets/asynchronous-failover');
  const outcome = await failingRun(loaded);
  const { steps } = buildCounterexample(outcome)!;
  expect(steps.some((step) => step.type === 'event' && step.event.type === 'kill')).toBe(true);
  const elected = logsIn(buildCounterexample(outcome)!).filter(({ name }) => name === 'primary elected');
  expect(elected.at(-1)?.fields).toMatchObject({ epoch: 2 });
  const reads = steps.flatMap((step) =>
    step.type === 'operation' && step.operation.f === 'get' ? [step.operation.returnUs] : [],
  );
  expect(reads).toEqual([outcome.violations[0]!.atUs]);
});

describe('choosing steps', () => {
  const candidate = (name: string, score: number, group?: string): Candidate => {
    const event = {
      type: 'log',
      seq: 0,
      event: 0,
      cause: -1,
      atUs: 0,
      host: 'n1',
      name,
      fields: {},
    } as const;
    return { step: { type: 'event', atUs: 0, event }, seq: 0, score, ...(group && { group }) };
  };

  test('repetitions make room for something else', () => {
    const [first, another] = [candidate('first', 5, 'logs'), candidate('another', 5, 'logs')];
    const rare = candidate('rare', 3);
    expect(choose([first, first, another, rare, candidate('idle', 0)], 3)).toEqual([first, rare, another]);
  });

  test('a program that prints a line again and again does not delay the counterexample', () => {
    expect(choose(Array(200_000).fill(candidate('line', 5, 'logs')), 12)).toHaveLength(1);
  });
});
