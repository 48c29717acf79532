/** Files that some work only writes on its way, and what it means if a fault leaves them behind. */
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import type { Change } from '../../../../sim/engine/world/programs/store.ts';
import { withoutDrafts } from '../../../races/recovery/drafts.ts';
import { copiesOf, runOnly, sweepOf } from '../experiments.ts';

describe('a draft', () => {
  const file = (place: string, text: string, old?: string): Change => ({
    store: 'file',
    place,
    after: { text },
    ...(old !== undefined && { before: { text: old } }),
  });
  const [begun, done] = [file('a/tx/7', 'BEGUN'), file('a/tx/8', 'DONE')];

  test('is a new file that the work usually rewrites or removes', () => {
    expect(withoutDrafts([begun, file('b/tmp/7', '{}')], [done], [])).toEqual([]);
  });

  test.each<[string, Change, string[]]>([
    ['a file that is as the work usually leaves it', file('a/tx/7', 'DONE'), []],
    ['a file that was there before', file('a/tx/7', 'BEGUN', ''), []],
    ['a file that a read shows', begun, ['a/tx/3']],
    ['a row', { store: 'postgres', place: 'db/orders', after: { status: 'begun' } }, []],
  ])('is not %s', (_, change, read) => {
    expect(withoutDrafts([change], [done], read)).toBeUndefined();
  });

  test('still counts if only some of the usual text files have changed', () => {
    const logs = [file('b/log', 'hello', ''), file('c/log', 'hello', '')];
    expect(withoutDrafts([begun, logs[0]!], logs, [])).toBeUndefined();
    expect(withoutDrafts([begun, ...logs], logs, [])).toEqual(logs);
  });
});

describe('a two-phase commit', () => {
  const run = fileURLToPath(new URL('fixtures/two-phase.js', import.meta.url));
  const send = { request: 'POST http://coordinator/', json: { text: 'hello' } };
  async function findingAfter(callee: string, step: string, when = 'after') {
    const fault = { by: 'caller-crash', when, caller: 'coordinator', callee, step, nth: 1 };
    const { findings } = await runOnly(
      { kind: 'recovery', round: copiesOf('send', 1), faults: [fault] },
      {
        machines: { coordinator: { run, env: { PARTICIPANTS: 'left,right' } }, left: run, right: run },
        workload: {
          model: 'self',
          clients: 1,
          requests: { send },
        },
      },
    );
    return findings[0]?.title;
  }

  test('that stops before any commit is for its owner to judge', async () => {
    expect(await findingAfter('coordinator', 'write #.status')).toMatch(/^end state of/);
    expect(await findingAfter('right', 'POST /prepare/#')).toMatch(/^end state of/);
  });

  const failuresWith = async (requests: object) => {
    const { findings } = await sweepOf({
      machines: { coordinator: { run, env: { PARTICIPANTS: 'left' } }, left: run },
      workload: { model: 'self', clients: 1, requests: { send, ...requests } },
      nemesis: { faults: ['kill'], targets: [['coordinator']], storage: ['keep'] },
    });
    return findings.map(({ title }) => title).filter((title) => title.startsWith('partial write'));
  };

  test('has no partial write with a single participant, although that reads its own draft', async () => {
    expect(await failuresWith({})).toEqual([]);
  });

  test('has one if a read shows the status that it has left', async () => {
    expect(await failuresWith({ list: 'GET http://coordinator/' })).not.toEqual([]);
  });

  test('that only commits on one participant is a partial write', async () => {
    expect(await findingAfter('left', 'POST /commit/#')).toMatch(
      /^partial write .*right\/messages.jsonl lacks/,
    );
  });
});
