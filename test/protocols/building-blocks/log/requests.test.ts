/** Reads without log entries (thesis §6.4), and commands that outlive their leader. */
import { expect, test } from 'vitest';
import { keyValues } from '../../../../protocols/building-blocks/log/kv.ts';
import { Replica } from '../../../../protocols/building-blocks/log/replica.ts';
import { ClientRequests } from '../../../../protocols/building-blocks/log/requests.ts';
import { logRules, readIndex } from '../../../../protocols/building-blocks/log/rules.ts';
import { CrashDisk, quiet } from '../crash-disk.ts';
import { rethrow } from './logs.ts';

/** The requests of a leader of term 3, with one committed entry of term 2. */
async function stage() {
  const options = { sessionsMax: 9, snapshotEntries: 9 };
  const replica = await Replica.open(new CrashDisk(), ['n1'], keyValues, options, logRules, rethrow);
  replica.append({ term: 2, command: { kind: 'noop' } });
  replica.commitTo(1);
  const quorum = { round: 0, announced: 0 };
  const requests: ClientRequests = new ClientRequests(replica, 3, logRules, {
    confirmedRound: () => quorum.round,
    announce: () => {
      quorum.announced++;
    },
  });
  const answers: string[] = [];
  const read = (name: string) =>
    void requests.confirmed().then((isConfirmed) => answers.push(`${name} ${isConfirmed}`));
  const confirm = async (round: number) => {
    quorum.round = round;
    requests.serveReads();
    await quiet();
  };
  return { requests, quorum, answers, read, confirm };
}

test('thesis §6.4 a leader that has not committed an entry of its term does not know what a read must see', async () => {
  expect(readIndex(7, 2, 3)).toBe(null);
  expect(readIndex(7, 3, 3)).toBe(7);
  const { requests, read, confirm, answers } = await stage();
  read('early');
  await confirm(9);
  expect(answers).toEqual([]);
  void requests.append({ kind: 'noop' });
  requests.commitTo(2);
  await confirm(9);
  expect(answers).toEqual(['early true']);
});

test('thesis §6.4 a read waits for a round of messages that started after it', async () => {
  const { requests, quorum, read, confirm, answers } = await stage();
  void requests.append({ kind: 'noop' });
  requests.commitTo(2);
  read('first');
  expect([requests.round, quorum.announced]).toEqual([1, 1]);
  read('second');
  expect(requests.round).toBe(1);
  await confirm(1);
  expect(answers).toEqual(['first true']);
  expect(requests.round).toBe(2);
  await confirm(2);
  expect(answers).toEqual(['first true', 'second true']);
});

test('when the term ends, reads are not confirmed, and the outcome of commands is unknown', async () => {
  const { requests, read, answers } = await stage();
  const outcome = requests.append({ kind: 'register' });
  read('late');
  requests.end();
  expect(await outcome).toEqual({ status: 'unknown' });
  await quiet();
  expect(answers).toEqual(['late false']);
});

test('a retry of a request that still waits adds no entry, and gets the same reply', async () => {
  const { requests } = await stage();
  let entries = 0;
  const register = (id?: string) =>
    requests.once({ relay: false, ...(id !== undefined && { id }) }, () => {
      entries++;
      return requests.append({ kind: 'register' });
    });
  const replies = [register('a'), register('a'), register('b'), register(), register()];
  expect(entries, 'without an id, every request is a new one').toBe(4);
  requests.commitTo(9);
  const sessions = (await Promise.all(replies)).map((reply) => 'session' in reply && reply.session);
  expect(sessions).toEqual(['3.2', '3.2', '3.3', '3.4', '3.5']);
  void register('a');
  expect(entries, 'the first reply may have been lost').toBe(5);
});
