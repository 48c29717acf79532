/** The Gossip Glomers, with their official commands but for a shorter time: a solution passes, and its typical mistake does not. */
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { forRelease } from '../release.ts';
import { workplace } from './skerry.ts';

const { skerry, write } = workplace();
const solutions = fileURLToPath(new URL('../programs/process/fixtures/glomers.cjs', import.meta.url));

function run(solution: string, isWrong: boolean, flags: string, ...more: string[]) {
  write('node.cjs', `require(${JSON.stringify(solutions)})('${solution}', ${isWrong});`);
  return skerry(
    'maelstrom',
    'test',
    '--bin',
    'node.cjs',
    ...flags.split(' '),
    '--jobs',
    '1',
    '--no-shrink',
    ...more,
  );
}

const partition = '--nemesis partition';
const kafka = '-w kafka --concurrency 2n --time-limit 1 --rate 1000';
const txn = '-w txn-rw-register --concurrency 2n --availability total';
const busy = '--time-limit 2 --rate 300';

// `test/programs/process/maelstrom-workloads.test.ts` runs every workload, and `test/check` has the mistakes that each check finds.
test.each([
  ['1', 'echo', '-w echo --node-count 1 --time-limit 10', 'echoed'],
  ...forRelease([
    '2',
    'ids',
    `-w unique-ids --time-limit 2 --rate 1000 --node-count 3 --availability total ${partition}`,
    'unique-ids',
  ]),
  ...forRelease([
    '3a',
    'keeps messages',
    '-w broadcast --node-count 1 --time-limit 20 --rate 10',
    'elements-kept',
  ]),
  ...forRelease([
    '3b',
    'passes messages on',
    '-w broadcast --node-count 5 --time-limit 5 --rate 10',
    'elements-kept',
  ]),
  [
    '3c',
    'repeats messages',
    `-w broadcast --node-count 5 --time-limit 10 --rate 10 ${partition}`,
    'elements-kept',
  ],
  ...forRelease([
    '4',
    'counter',
    `-w g-counter --node-count 3 --rate 100 --time-limit 2 ${partition}`,
    'counters-agree',
  ]),
  ...forRelease(['5a', 'own log', `${kafka} --node-count 1`, 'events-delivered']),
  ...forRelease(['5b and 5c', 'shared log', `${kafka} --node-count 2`, 'event-log']),
  ...forRelease([
    '6a',
    'registers',
    `${txn} ${busy} --node-count 1 --consistency-models read-uncommitted`,
    'transactions-isolated',
  ]),
  ...forRelease([
    '6b',
    'available registers',
    `${txn} --node-count 2 --consistency-models read-uncommitted --time-limit 10 --rate 20 ${partition}`,
    'available',
  ]),
  [
    '6c',
    'committed registers',
    `${txn} ${busy} --node-count 2 --consistency-models read-committed ${partition}`,
    'transactions-isolated',
  ],
])('challenge %s', async (_, solution, flags, check) => {
  expect(await run(solution, false, flags, '--seeds', '2')).toMatchObject({ code: 0 });
  // Some mistakes show in half of the runs.
  const seeds = ['counter', 'available registers', 'repeats messages'].includes(solution) ? '16' : '3';
  const { code, out } = await run(solution, true, flags, '--seeds', seeds, '--reporter', 'json');
  expect(code).toBe(1);
  expect(out).toContain(`"${check}"`);
  expect(out).not.toContain('"no-uncaught-error"');
});

test('challenges 3d and 3e are graded by the printed figures', async () => {
  const figuresOf = async (isWrong: boolean) => {
    const flags = '-w broadcast --node-count 25 --time-limit 2 --rate 100 --latency 100';
    const { code, out } = await run('sends batches', isWrong, flags, '--seeds', '1');
    const [messages, median, maximum] = /per operation: ([\d.]+).*median (\d+).*maximum\s+(\d+)/s
      .exec(out)!
      .slice(1)
      .map(Number);
    expect(code).toBe(0);
    return { isCheap: messages! < 20, isFast: median! > 100 && median! < 600 && maximum! < 1000 };
  };
  expect(await figuresOf(false)).toEqual({ isCheap: true, isFast: true });
  expect(await figuresOf(true)).toMatchObject({ isCheap: false });
});

test('a solution that needs no messages between nodes passes although partitions have no effect', async () => {
  const flags = `-w unique-ids --time-limit 2 --node-count 3 ${partition}`;
  expect(await run('ids', false, flags, '--seeds', '20')).toMatchObject({ code: 0 });
});
