/** What is blamed for wrong data. */

import { expect, test } from 'vitest';
import { blameMeeting, diagnose } from '../../races/judge/diagnosis.ts';
import type { Observed } from '../../races/observation.ts';
import { access, call, readWriteSetOf, seen } from './observations.ts';

const entries = new Map(Object.entries({ api1: 'api', api2: 'api', s3: 's3' }));
const nameOf = (observation: Observed) =>
  diagnose(observation, { broken: undefined, places: ['bank'], entries }).cause.name;

test.each([
  ['api2/jobs', 'api/jobs'],
  ['s3/jobs', 's3/jobs'],
])('a finding about %s names the entry of the machine: %s', (name, shown) => {
  const background = ['api1', 'api2'].flatMap((host, atUs) => [
    access(`r ${name}`, atUs, { host }),
    access(`w ${name}`, atUs + 10, { host }),
  ]);
  expect(nameOf(seen([call(202)], [], { background }))).toBe(
    `race condition between background workers on ${shown}`,
  );
});

test('a worker that repeats a call after a fault is blamed, and not the request that queued its job', () => {
  const injected = call(202, undefined, { fault: { by: 'timeout', on: 'bank' } });
  expect(nameOf(seen([injected], [], { background: readWriteSetOf('w bank', 'w bank') }))).toBe(
    'retried background call to bank',
  );
  expect(nameOf(seen([injected]))).toBe('partial write in POST /things');
});

test('a late webhook is no partial write, even if its handler only changes memory', () => {
  const injected = call(202, undefined, { fault: { by: 'late', on: 'bank' } });
  expect(nameOf(seen([injected]))).toBe('unsafe retry in POST /things');
});

test('the request that acts on a stale read is blamed, whichever other one has got in between', () => {
  const slow = call(200, undefined, {
    route: { name: 'POST /buy' },
    readWriteSet: [access('r db/stock', 1), access('w db/stock', 3)],
  });
  expect(nameOf(seen([call(200, undefined, { readWriteSet: [access('w db/stock', 2)] }), slow]))).toBe(
    'race condition in POST /buy on db/stock',
  );
});

test('a request that reads past the lock of another is blamed, even if it finishes first', () => {
  const syntax = { command: 'select', takesLock: true } as const;
  const observationWith = (lock: object) =>
    seen([
      call(204, undefined, {
        route: { name: 'DELETE /queue' },
        readWriteSet: [access('r db/queue', 1, lock), access('r db/ticket', 2), access('w db/queue', 5)],
      }),
      call(201, undefined, { readWriteSet: [access('r db/queue', 3), access('w db/ticket', 4)] }),
    ]);
  expect(nameOf(observationWith({ syntax }))).toBe('race condition in POST /things on db/queue');
  expect(nameOf(observationWith({}))).toBe('race condition in DELETE /queue on db/ticket');
});

test('a race with a worker marks the statements of the request, and those of the job', () => {
  const cancel = call(200, undefined, {
    route: { name: 'POST /cancel' },
    readWriteSet: [access('w db/order', 2)],
  });
  const job = [access('r db/order', 1), access('w db/order', 3)];
  const { cause, conflicts } = blameMeeting(cancel, job, entries);
  expect(cause.name).toBe('race condition between POST /cancel and a worker on db/order');
  expect(conflicts.map(({ role }) => role)).toEqual(['stale read', 'change', 'stale write']);
});

test('a write that comes before the change of a rival is not marked as stale', () => {
  const job = [access('r db/order', 1), access('w db/order', 2), access('w db/order', 4)];
  const { conflicts } = blameMeeting(call(200, 0, { readWriteSet: [access('w db/order', 3)] }), job, entries);
  expect(conflicts.map(({ atUs }) => atUs)).toEqual([1, 3, 4]);
});
