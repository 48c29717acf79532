/** Which outcome of a race a report shows, and how much the data of a library counts. */

import { expect, test } from 'vitest';
import type { Outcome, Violation } from '../../../sim/engine/index.ts';
import { createCatalogue } from '../../../sim/engine/scenario/catalogue/catalogue.ts';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import { isSameFinding } from '../../../sim/sweep/findings/identity.ts';
import { type Examiner, triage } from '../../../sim/sweep/findings/triage.ts';
import { withPlugins } from '../../../test/load.ts';
import type { SerialEvidence } from '../../evidence.ts';
import { sequenceOf } from '../../races/experiment.ts';
import { Comparison } from '../../races/judge/comparison.ts';
import { withLibraryData } from '../../races/judge/libraries.ts';
import { FreshReferences } from '../../races/judge/references.ts';
import { violationOf } from '../../races/judge/violation.ts';
import { Lab } from '../../races/lab/lab.ts';
import { Moves } from '../../races/moves.ts';
import { totalOf } from '../../races/outcomes.ts';
import { ok } from './behaviours.ts';
import { read, type Service, type Steps, send, sleep, spawn, until, update, write } from './memory/steps.ts';
import { sweepOf, systemOf } from './memory/sweep.ts';
import { access, call, judged, row, seen, verdictOf } from './observations.ts';

const catalogue = await withPlugins(createCatalogue({}));

const examiner: Examiner = {
  isWorthShrinking: () => false,
  examine: async (outcome) => ({ outcome }),
  save: async () => ({ replay: '' }),
  commandFor: String,
  mayGoOn: () => true,
};

test('a race is shown with its second charge, although the queue drops the duplicate in the first schedule', async () => {
  const service: Service = () => {
    let isQueued = false;
    function* work(): Steps {
      for (;;) {
        yield* until(() => isQueued);
        yield* sleep(100);
        yield* send('bank', 10);
        isQueued = false;
      }
    }
    function* pay(): Steps<number> {
      if (yield* read('db/paid')) return 400;
      isQueued = true;
      yield* write('db/paid', 1);
      return 202;
    }
    return { handlers: { pay }, start: () => spawn(work()) };
  };
  const { findings, outcomes, scenario } = await sweepOf(service, {
    hasServers: true,
    mocks: { bank: {} },
    requests: { pay: 'POST /' },
  });
  expect(findings[0]!.violation.evidence).toMatchObject({
    changes: [{ place: 'bank', additions: { serial: 1, observed: 2 } }],
  });

  // The same holds if an earlier seed has only seen the wrong answer.
  const { violation } = findings[0]!;
  const damaged = { ...outcomes.at(-1)!, seed: '2', violations: [violation] };
  const evidence = { ...violation.evidence, leavesNoDamage: true } as SerialEvidence;
  const mild = { ...damaged, seed: '1', violations: [{ ...violation, evidence }] };
  const [reported] = await triage({ file: 'skerry.yaml', scenario, catalogue }, [mild, damaged], examiner);
  expect(reported!.outcome.seed).toBe('2');
});

/** The violation of two requests that leave other keys than they do one at a time. Those that begin with `queue` belong to a library. */
async function violationWith(observed: object, serial: object) {
  const leaving = (keys: object) =>
    seen(
      [ok, ok],
      Object.entries(keys).map(
        ([name, value]): Change => ({ store: 'redis', place: `cache/${name}`, after: { value } }),
      ),
    );
  const fit = await judged(leaving(observed), () => leaving(serial));
  return violationOf(
    leaving(observed),
    withLibraryData(fit, ({ place }) => place.startsWith('cache/queue')),
    new Map(),
  );
}

test.each([
  ["a library's counter", 'warning', { 'queue:id': '1' }, { 'queue:id': '2' }],
  ["a library's list of jobs", 'error', { 'queue:due': ['1'] }, { 'queue:due': ['1', '2'] }],
  ["the application's counter", 'data', { 'queue:id': '1', sold: '1' }, { 'queue:id': '2', sold: '2' }],
])('a difference in %s has the severity %s', async (_, severity, observed, serial) => {
  expect((await violationWith(observed, serial)).cause!.severity).toBe(severity);
});

test('each value is shown under its own key, even if that of another key is more like it', async () => {
  const { evidence } = await violationWith(
    { left: [1, 2, 3], right: [4, 5, 6] },
    { left: [4, 5], right: [1, 2] },
  );
  expect(evidence).toMatchObject({
    changes: [
      { place: 'cache/left', observed: [1, 2, 3], serial: [4, 5] },
      { place: 'cache/right', observed: [4, 5, 6], serial: [1, 2] },
    ],
  });
});

test.each([
  ['describe the row that their URL names', '/jobs/7', 'warning', { id: 7 }],
  ['describe the row that their query names', '/jobs?jobId=7&force=1', 'warning', { job_id: 7 }],
  ['describe a row with a composite key', '/queues/7/jobs/2', 'warning', { queue: 7, position: 2 }],
  ['hand out the head of a queue with the same id', '/queues/7/head', 'data', { id: 7 }],
  ['hand out a job whose id equals another parameter', '/jobs/next?count=1', 'data', { id: 1 }],
  ['hand out a job whose key is only named in part', '/queues/7', 'data', { queue: 7, position: 7 }],
])('two deletions that both %s (%s) have the severity %s', async (_, url, severity, key) => {
  const removal = () => {
    const { operation, ...rest } = call(200, { text: 'paint' }, { idempotence: 'removes' });
    return { ...rest, operation: { ...operation, request: { method: 'DELETE', url } } };
  };
  const removed = [{ ...row('job', { ...key, text: 'paint' }, undefined), key }];
  expect(
    await verdictOf(seen([removal(), removal()], removed), () => seen([removal(), call(404)], removed)),
  ).toBe(severity);
});

test.each([
  ['c1', 'warning'],
  ['c2', 'data'],
])('if c1 and %s both use up the same voucher, the severity is %s', async (client, severity) => {
  const second = { ...call(200), operation: { ...call(200).operation, client } };
  const removed = [row('voucher', { id: 7 }, undefined)];
  expect(
    await verdictOf(seen([call(200), second], removed), () => seen([call(200), call(404)], removed)),
  ).toBe(severity);
});

const item = row('order_item', { id: 1, order_id: 1 }, undefined);

test('a deletion whose row has the same id as its parent is only a warning', async () => {
  const removal = () => {
    const { operation, ...rest } = call(200, item.before, { idempotence: 'removes', sent: [1] });
    return { ...rest, operation: { ...operation, request: { method: 'DELETE', url: '/order-items/1' } } };
  };
  expect(
    await verdictOf(seen([removal(), removal()], [item]), () => seen([removal(), call(404)], [item])),
  ).toBe('warning');
});

/** A queue that refuses duplicates. Its deletion is not atomic, and removes the first `count` jobs. */
const queueTaking =
  (count: number): Service =>
  () => ({
    handlers: {
      *add({ values: { key } }) {
        const old = yield* update<unknown[]>('cache/queue:1', (jobs) =>
          (jobs || []).includes(key) ? jobs : [...(jobs || []), key],
        );
        return (old || []).includes(key) ? 409 : [201, { queue: 1 }];
      },
      *take() {
        const jobs = (yield* read<unknown[]>('cache/queue:1')) || [];
        if (jobs.length === 0) return 404;
        yield* write('cache/queue:1', jobs.length > count ? jobs.slice(count) : undefined);
        return [200, { attempts: 1, jobs: jobs.slice(0, count) }];
      },
    },
  });

test.each([
  ['takes the next job', '/queues/{queue}', 'data', 1],
  ['takes the next job', '/queues/{queue}/head', 'data', 1],
  ['clears the queue', '/queues/{queue}', 'warning', 99],
])(
  'if a deletion that %s (%s) succeeds twice for one job, the severity is %s',
  async (_, path, severity, count) => {
    const add = { request: 'POST /jobs', json: { name: '{key}' }, capture: { queue: '$.queue' } };
    const system = systemOf(queueTaking(count), {
      hasServers: true,
      requests: { add, take: `DELETE ${path}` },
    });
    const moves = new Moves(system.support.requests, 2);
    const state = [moves.next([], 'add')!];
    const round = ['c1', 'c2'].map((client) => moves.next(state, 'take', client)!);
    const experiment = { ...sequenceOf([state, round]), kind: 'collision' };
    const { fit } = await new Lab(system, '1').during(async (lab) =>
      new FreshReferences(system, lab).fit(experiment, await lab.observe(experiment), Comparison),
    );
    expect(fit.deviations).toMatchObject([{ part: 'answers', severity }]);
  },
);

test.each(['race condition', 'end state'])(
  'one %s that two seeds name differently is one finding',
  async (kind) => {
    const { scenario } = systemOf(queueTaking(1), { requests: { take: 'DELETE /' } });
    const outcomes = ['db/item', 'db/item', 'db/order'].map((place, at): Outcome => {
      const cause = { name: `name ${at}`, severity: 'data', identity: { kind, data: [place] } } as const;
      const violations = [{ check: 'serial-equivalence', message: '', cause } as unknown as Violation];
      return { ...totalOf(`${at}`, []), verdict: 'failed', violations };
    });
    const findingsIn = (some: Outcome[]) =>
      triage({ file: 'skerry.yaml', scenario, catalogue }, some, examiner);
    const findings = await findingsIn(outcomes);
    expect(findings.map(({ seeds }) => seeds)).toEqual([2, 1]);
    const [ofOtherShard] = await findingsIn([outcomes[1]!]);
    expect(
      findings.map((finding) =>
        isSameFinding({ file: 'skerry.yaml', scenario, catalogue }, finding, ofOtherShard!),
      ),
    ).toEqual([true, false]);
  },
);

test('a race names the schema of its table, which an accepted finding does not need', async () => {
  const selling = (atUs: number) =>
    call(200, 0, { readWriteSet: [access('r db/item', atUs), access('w db/item', atUs + 5)] });
  const leaving = (units: number) =>
    seen([selling(1), selling(2)], [{ ...row('item', { units: 9 }, { units }), schema: 'stock' }]);
  expect(violationOf(leaving(8), await judged(leaving(8), () => leaving(7)), new Map())).toMatchObject({
    cause: { name: expect.stringContaining('db/stock.item'), identity: { data: ['db/item'] } },
    message: expect.stringContaining('db/stock.item'),
    evidence: { changes: [{ qualifiedPlace: 'db/stock.item' }] },
  });
});
