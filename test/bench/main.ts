/**
 * `npm run bench`: simulated work per second of processor time, side by side with a minimal event loop and with other libraries.
 * `npm run bench -- messages "call 5"` selects benchmarks whose names contain one of the words. `ROUNDS` and
 * `ROUND_MS` in the environment make it longer: Raft takes seconds to warm up.
 * `npm run bench -- compare COMMIT` measures whole runs side by side with those of another commit. Further words select scenarios.
 * `npm run bench -- depth` counts the seeds that find each known bug in a fixed amount of work; see `protocols/README.md`.
 * `npm run bench -- causes` counts the counterexamples that show their guilty turn; see `causes/README.md`.
 * `npm run bench -- published` searches releases of real systems for their published bugs; see `published/README.md`.
 * `npm run bench -- check` checks histories of `OPERATIONS_MIN` to `OPERATIONS_MAX` operations, once each.
 * `npm run bench -- histories` writes histories of up to `OPERATIONS_MAX` operations to `.skerry/histories`, for other checkers.
 * `npm run bench -- processors` runs sweeps of short, dense runs and of `SEEDS` long ones in 1, 2, 4 … workers.
 * `npm run bench -- objects` measures `simulate` on a small store, side by side with the scheduler of fast-check.
 * `npm run bench -- processes` measures ordinary Node programs on simulated machines.
 * `npm run bench -- executables` measures `SEEDS` seeds of etcd as an executable, side by side with its WebAssembly build.
 * `npm run bench -- services` measures what a fresh Postgres or Redis costs a seed.
 * `npm run bench -- start` measures only how long the program takes to start.
 * `npm run bench -- gossip` counts rounds and messages instead of time.
 */

import { baseline } from './baseline.ts';
import { causes } from './causes/command.ts';
import { judging } from './check.ts';
import { compare } from './compare.ts';
import { depth } from './depth.ts';
import { executables } from './executables.ts';
import { spreading } from './gossip.ts';
import { exportHistories } from './histories.ts';
import { measure } from './measure.ts';
import { messages } from './messages.ts';
import { objects } from './objects.ts';
import { peers } from './peers.ts';
import { placement } from './placement.ts';
import { processes } from './processes.ts';
import { processors } from './processors.ts';
import { published } from './published/command.ts';
import { scenarios } from './scenarios.ts';
import { services } from './services.ts';
import { startLines } from './start.ts';
import { flatness, table } from './table.ts';
import { timers } from './timers.ts';
import { transactionJudging } from './transactions.ts';

const words = process.argv.slice(2);
const measuring = { rounds: Number(process.env.ROUNDS ?? 7), roundMs: Number(process.env.ROUND_MS ?? 1000) };
if (words[0] === 'compare') await compare(words[1] ?? 'HEAD', words.slice(2));
else if (words[0] === 'causes') await causes(words.slice(1));
else if (words[0] === 'depth') await depth(words.slice(1));
else if (words[0] === 'executables') await executables(Number(process.env.SEEDS ?? 4));
else if (words[0] === 'objects') await objects(Number(process.env.ROUNDS ?? 5));
else if (words[0] === 'published') published(words.slice(1));
else if (words.includes('check')) {
  judging(Number(process.env.OPERATIONS_MIN ?? 0), Number(process.env.OPERATIONS_MAX ?? 1_000_000));
} else if (words.includes('histories')) {
  console.log(
    exportHistories('.skerry/histories', Number(process.env.OPERATIONS_MAX ?? 1_000_000)).join('\n'),
  );
} else if (words.includes('processors')) {
  await processors(Number(process.env.SEEDS ?? 200));
} else if (words.includes('processes')) {
  await processes(Number(process.env.RUNS ?? 400));
} else if (words.includes('services')) {
  await services(Number(process.env.RUNS ?? 30));
} else if (words.includes('gossip')) await spreading(Number(process.env.SEEDS ?? 9));
else if (words.includes('start')) console.log(startLines(9).join('\n'));
else await others();

async function others(): Promise<void> {
  const subjects = [
    ...timers,
    ...messages,
    ...scenarios,
    ...peers,
    ...placement,
    ...transactionJudging,
  ].filter(
    ({ section, name }) => words.length === 0 || words.some((word) => `${section} ${name}`.includes(word)),
  );
  const results = await measure([baseline, ...subjects], measuring);
  console.log(table(results));
  for (const line of flatness(results)) console.log(line);
  if (words.length === 0) console.log(startLines(9).join('\n'));
}
