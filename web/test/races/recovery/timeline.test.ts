/** Which steps explain an end state, and which pattern they show, on plain data. */

import { expect, test } from 'vitest';
import type { Violation } from '../../../../sim/check/index.ts';
import type { EndVerdict, StepFault } from '../../../end-states.ts';
import { patternOf } from '../../../explain/patterns.ts';
import { effectsOfChange } from '../../../races/recovery/effects.ts';
import { stepOf } from '../../../races/recovery/steps.ts';
import { timelineOf } from '../../../races/recovery/timeline.ts';
import { access, call, row } from '../observations.ts';

/**
 * In `api w order paid, worker r order`, one program writes a status to a table and another reads it. The status is a parameter, unless it
 * is in quotes. The table `queue` belongs to a library, and `session` is a hash in Redis.
 */
const stepsOf = (text: string) =>
  text.split(', ').map((each, at) => {
    const [caller, kind, table, status = ''] = each.split(' ') as [string, string, string, string?];
    const isLiteral = status.startsWith("'");
    const update = {
      syntax: { command: 'update', assigned: { status: isLiteral ? 0 : 1 } },
      remote: {
        server: 'db',
        summary: `update ${table} set status = ${isLiteral ? status : '$1'} where status not in ('paid', $2)`,
        parameters: [status, 'paid'],
        changed: [`db/${table}`],
      },
    } as const;
    const hset = {
      remote: {
        server: 'cache',
        summary: 'HSET session',
        parameters: [table, 'status', status],
        changed: ['cache/session'],
      },
    };
    const [callee, write] = table === 'session' ? ['cache', hset] : ['db', update];
    return stepOf(access(`${kind} ${callee}/${table}`, at, status ? write : {}), {
      caller,
      callee,
      step: `${kind} ${table}`,
    });
  });

const orderIn = (status: string) => ({
  told: [],
  effects: effectsOfChange(row('order', undefined, { status, item: 'pen' }), []),
});

const sessionIn = (status: string) => ({
  told: [],
  effects: effectsOfChange({ store: 'redis', place: 'cache/session', after: { value: { status } } }, []),
});

/** The pattern and the timeline of a run whose fault hits the last step of `before`, and that leaves a wrong status. */
function explained(
  verdict: EndVerdict,
  usual: string,
  before: string,
  after: string,
  stateIn = orderIn,
): string {
  const all = stepsOf(`${before}, ${after}`);
  const { atUs, caller } = stepsOf(before).at(-1)!;
  const steps = timelineOf(
    {
      verdict,
      telling: stateIn('paid').effects,
      usual: stateIn('paid'),
      state: stateIn('new'),
      recurring: [],
    },
    {
      calls: [call(202)],
      steps: all,
      injections: [{ atUs, steps: atUs + 1, fault: { caller } as StepFault }],
    },
    {
      usual: { steps: stepsOf(usual) },
      isWork: () => true,
      lens: { isBookkeeping: ({ step }) => step === 'w queue' },
    },
  ).sort((left, right) => left.atUs - right.atUs);
  const pattern = patternOf(
    { evidence: { type: 'web/end-state', state: { verdict }, steps } } as unknown as Violation,
    [],
  );
  return `${pattern}: ${steps.map(({ atUs, role }) => all[atUs]!.step + (role ? ` (${role})` : '')).join(', ')}`;
}

const charging = 'api w queue, worker w queue, worker r charge, worker w charge';
const lostAfter = (after: string) =>
  explained('lost', `${charging}, worker w mail, worker w order`, charging, after);

test('a retry that stops at its check is shown with that read, and without the steps of its queue', () => {
  expect(lostAfter('worker w queue, worker r charge, worker w queue')).toBe(
    'skipped retry: r charge, w charge (hit), r charge (skips)',
  );
});

test('a retry that goes on after its check is not blamed', () => {
  expect(lostAfter('worker r charge, worker w mail')).toBe(
    'lost work: w queue, w charge (hit), r charge, w mail',
  );
});

test('a job that never runs again is shown with what its queue did around the fault', () => {
  expect(lostAfter('api w queue')).toBe('lost work: w queue, w charge (hit), w queue');
});

test('the last write is only blamed if no step is missing', () => {
  const usual = 'api w queue, api w order, worker w charge, worker w order paid';
  expect(explained('lost', usual, 'api w queue', 'worker w charge, worker w order paid, api w order')).toBe(
    'late write: w queue (hit), w order, w order (overwrites)',
  );
  expect(explained('lost', usual, 'api w queue', 'worker w order paid, api w order')).toMatch(/^lost work/);
});

test.each([
  ['new paying paid', 'paid paying', 'late write'],
  ['new paying paid', 'paying paying', 'lost work'],
  ["new 'paying' 'paid'", "'paid' 'paying'", 'late write'],
  ["new 'paying' 'paid'", "'paying' 'paying'", 'lost work'],
  ['new paid paid', 'paid new', 'lost work'],
])(
  'if the usual statuses are %s, and a fault is followed by %s, the pattern is %s',
  (usual, after, pattern) => {
    const writing = (statuses: string) =>
      statuses
        .split(' ')
        .map((status) => `api w order ${status}`)
        .join(', ');
    expect(explained('lost', writing(usual), writing('new'), writing(after))).toContain(`${pattern}:`);
  },
);

test.each([
  ['paid', 'late write'],
  ['paying', 'lost work'],
])('in Redis, a status that goes back after %s is a case of %s', (status, pattern) => {
  const [start, usual] = ['api w queue', 'api w session new, worker w session paid'];
  const after = `worker w session ${status}, api w session new`;
  expect(explained('lost', `${start}, ${usual}`, start, after, sessionIn)).toContain(`${pattern}:`);
});

test('the usual rounds of a loop are not marked as repeated', () => {
  const loop = 'worker w order, worker w order';
  expect(explained('repeated', `api w queue, ${loop}`, 'api w queue', `${loop}, ${loop}`)).toBe(
    'repeated effect: w queue (hit), w order, w order, w order (repeated), w order (repeated)',
  );
});
