/** What is blamed if a run has more than one suspect. */
import { expect, test } from 'vitest';
import type { Call } from '../../../sim/check/serial/calls.ts';
import { diagnose } from '../../../sim/check/serial/diagnosis.ts';

const read = (name: string, atUs: number) => ({ reads: [name], writes: [], atUs });
const write = (name: string, atUs: number) => ({ reads: [name], writes: [name], atUs, committedUs: atUs });
const job = (atUs: number) => [read('db/jobs', atUs), write('bank', atUs + 10), write('db/jobs', atUs + 20)];

test.each([
  ['the retry if it explains all surplus calls', 1, 'unsafe retry'],
  ['the race if the retry does not explain them', 2, 'race condition'],
])('when workers overlap and also retry a call, skerry blames %s', (_, surplus, kind) => {
  const workers = [[...job(0), ...job(100), { ...write('bank', 200), repeatsUs: 110 }], job(1)];
  const wrong = {
    operation: { f: 'calls' },
    isRead: true,
    footprint: [read('bank', 300)],
  } as unknown as Call;
  const mismatch = { kind: 'length', path: ['calls'], observed: 4, serial: 4 - surplus } as const;
  expect(diagnose([], wrong, [mismatch], { calls: [], workers, faults: [] }).cause.kind).toBe(kind);
});

test.each([
  ['api2/jobs', 'api/jobs'],
  ['s3/jobs', 's3/jobs'],
])('a finding about %s names the entry of the machine: %s', (name, shown) => {
  const workers = [0, 1].map((atUs) => [read(name, atUs), write(name, atUs + 10)]);
  const wrong = { operation: { f: 'jobs' }, isRead: true, footprint: [read(name, 300)] } as unknown as Call;
  const entries = new Map(Object.entries({ api1: 'api', api2: 'api', s3: 's3' }));
  expect(diagnose([], wrong, [], { calls: [], workers, faults: [], entries }).cause.name).toBe(
    `race condition between background workers on ${shown}`,
  );
});
