/** What the list of accepted findings still accepts after the project has changed. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { AcceptedFindings } from '../../../sim/sweep/findings/accepted-findings.ts';
import { acceptingProject, booking } from './accepting.ts';

const { folderOf, write, remove, path, finding, accepting } = acceptingProject();

test('neither the title of a finding nor the names of its variables matter', async () => {
  const { standingOf } = await accepting(finding(booking));
  expect(
    standingOf(finding({ ...booking, routes: [{ name: 'POST /seats/{id}' }] }, { title: 'other words' })),
  ).toBe('accepted');
  expect(standingOf(finding({ ...booking, details: ['server error'] }))).toBe('new');
});

test('an entry follows its program and its scenario, but does not apply to another service', async () => {
  const { standingOf } = await accepting(finding(booking));
  const other = finding(booking, { file: 'other.yaml', run: './other.js', name: 'other' });
  expect(standingOf(other)).toBe('new');
  remove('api.js');
  expect(standingOf(finding(booking, { run: './src/server.js' }))).toBe('accepted');
  expect(standingOf(other)).toBe('new');
  remove('skerry.yaml');
  expect(standingOf(finding(booking, { file: 'src/skerry.yaml', run: './server.js' }))).toBe('accepted');
  expect(standingOf(other)).not.toBe('accepted');
});

test('a request may get another label or another body, and does not stand for the others of its route', async () => {
  const [sell, deliver] = ['sell', 'deliver'].map((action) => ({ request: 'POST /stock', json: { action } }));
  const race = (label: string, requests: object) =>
    finding({ routes: [{ name: 'POST /stock', label }] }, { requests });
  const { standingOf } = await accepting(race('sell', { sell, deliver }));
  expect(standingOf(race('buy', { buy: sell, deliver }))).toBe('accepted');
  expect(standingOf(race('sell', { sell: 'POST /stock', deliver }))).toBe('accepted');
  expect(standingOf(race('deliver', { sell, deliver }))).toBe('new');
  // The accepted request has been renamed, and another one has taken its label.
  expect(standingOf(race('sell', { buy: sell, sell: deliver }))).not.toBe('accepted');
});

test('parentheses in the label of a request do not change its route', async () => {
  const requests = { 'sell (cash)': 'POST /stock' };
  await accepting(finding({ routes: [{ name: 'POST /stock', label: 'sell (cash)' }] }, { requests }));
  const [entry] = parse(readFileSync(path(), 'utf8')).accepted;
  expect([entry.routes, Object.keys(entry.requests)]).toEqual([['POST /stock'], ['sell (cash)']]);
});

test('a crash may move to another file, and does not stand for one with the same message', async () => {
  const crash = (file: string, line: number) =>
    finding({
      kind: 'uncaught error',
      details: ['TypeError'],
      thrownAt: { file: join(folderOf(), file), line },
    });
  for (const file of ['api.js', 'src/users.js']) write(file, 'send(user.name);\nsend(order.name);');
  const { standingOf } = await accepting(crash('api.js', 1));
  expect(standingOf(crash('src/users.js', 1))).not.toBe('accepted');
  write('api.js');
  expect(standingOf(crash('src/users.js', 1))).toBe('accepted');
  expect(standingOf(crash('src/users.js', 2))).not.toBe('accepted');
});

test('a route is only taken for renamed if the old one is no longer requested', async () => {
  const { standingOf } = await accepting(finding(booking));
  const moved = { ...booking, routes: [{ name: 'POST /places/{seat}' }] };
  expect(standingOf(finding(moved, { requests: { book: 'POST /places/{seat}' } }))).toBe('renamed');
  expect(standingOf(finding(moved, { requests: { old: 'POST http://api/seats/{seat}?x=1' } }))).toBe('new');
});

test('a table is only taken for renamed if the old finding has gone, and an update keeps reason and comments', async () => {
  const { acceptedFindings } = await accepting(finding(booking));
  const [old, renamed] = [finding(booking), finding({ ...booking, data: ['db/place'] })];
  expect(acceptedFindings.renamed(old, [old.cause, renamed.cause])).toEqual([undefined, undefined]);
  write('skerry-accepted.yaml', readFileSync(path(), 'utf8').replace('212', '212 # ask Ann'));
  await acceptedFindings.update(new Map([[acceptedFindings.renamed(renamed, [renamed.cause])[0]!, renamed]]));
  expect(readFileSync(path(), 'utf8')).toMatch(/data: \[ db\/place \]\n +reason: ticket 212 # ask Ann/);
});

test('an entry that has only a title is read, and can be updated', () => {
  const title = 'race condition in POST /seat (book)';
  const acceptedFindings = new AcceptedFindings(path(), [
    { finding: title, reason: 'old', program: 'gone.js', scenario: 'skerry.yaml' },
  ]);
  const [same, relabelled, other] = [title, title.replace('book', 'take'), 'deadlock in POST /seat'].map(
    (text) => finding({}, { title: text, requests: { take: 'POST /seat' } }),
  );
  for (const found of [same!, relabelled!])
    expect(acceptedFindings.find(found, found.cause, true)).toBeDefined();
  expect(acceptedFindings.renamed(other!, [other!.cause])).toEqual([undefined]);
  const moved = finding({}, { title: title.replace('seat', 'place') });
  expect(acceptedFindings.renamed(moved, [moved.cause])).toEqual(acceptedFindings.entries);
});

test('an end state may gain and lose columns, but not change their values', async () => {
  const refund = (values: Record<string, string>) => finding({ ...booking, kind: 'end state', values });
  const { standingOf } = await accepting(refund({ 'db/refunds.amount': '10', 'db/refunds.note': 'x' }));
  expect(standingOf(refund({ 'db/refunds.amount': '10', 'db/refunds.currency': 'EUR' }))).toBe('accepted');
  expect(standingOf(refund({ 'db/refunds.amount': '0', 'db/refunds.note': 'x' }))).toBe('new');
});
