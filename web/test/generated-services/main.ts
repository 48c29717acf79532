/** `npm run verdicts`: measures how often the race finder is wrong about generated services. */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { checkLabels } from './hammer/labels.ts';
import { measure } from './measure.ts';
import { writeService } from './scenario.ts';
import { select } from './selection.ts';
import { labelOf, nameOf, UsageError } from './spec.ts';

const usage = `npm run verdicts -- [options] <services …>

Services:
  7, 1..150        Seeds. Even seeds give correct services, and odd seeds defective ones
  likes:none+etag  A spec: feature:guard[,feature:guard][+noise…][@deployment…]
  guards           Every guard at least once
  pairs            Every feature with every guard that fits it

Options:
  --out FOLDER     Where results.jsonl and the services with wrong verdicts go. Name it again to resume
  --skerry FILE    The build to measure. Default: dist/skerry.js
  --jobs N         How many services to sweep at the same time. Default: 1
  --limit SECONDS  The real time after which a sweep counts as unfinished. Default: 600
  --reduce         Reduce each wrong verdict to its smallest combination
  --hammer         Check the labels on real Node and real servers, without skerry
  --list           Only print the specs and their labels
  --write          Only write the folders of the services`;

const options = {
  out: { type: 'string' },
  skerry: { type: 'string', default: 'dist/skerry.js' },
  jobs: { type: 'string', default: '1' },
  limit: { type: 'string', default: '600' },
  reduce: { type: 'boolean', default: false },
  hammer: { type: 'boolean' },
  list: { type: 'boolean' },
  write: { type: 'boolean' },
} as const;

/** Returns whether the result is acceptable. */
async function main(): Promise<boolean> {
  const { values, positionals } = parseCommandLine();
  if (positionals.length === 0) throw new UsageError(usage);
  const specs = select(positionals);
  const workspace = resolve(
    values.out ?? `.skerry/verdicts/${new Date().toISOString().replaceAll(':', '-')}`,
  );
  const print = console.log;
  if (values.list) {
    for (const spec of specs) print(`${nameOf(spec)}  ${labelOf(spec).defect?.flaw ?? 'correct'}`);
    return true;
  }
  if (values.write) {
    for (const spec of specs) print(writeService(spec, workspace));
    return true;
  }
  if (values.hammer) return checkLabels(specs, workspace, print);
  const skerry = resolve(values.skerry);
  if (!existsSync(skerry))
    throw new UsageError(`${skerry} does not exist. Name the dist/skerry.js of a build.`);
  const [jobs, limitSeconds] = [positive('--jobs', values.jobs), positive('--limit', values.limit)];
  print(`The results go to ${workspace}. To resume, pass that folder as --out.`);
  return measure(specs, {
    skerry,
    build: hashOfBuild(skerry),
    workspace,
    limitSeconds,
    jobs,
    reduces: values.reduce,
    print,
  });
}

/** This tool is bundled with its catalogue, so a changed entry also changes the hash. */
function hashOfBuild(skerry: string): string {
  const hash = createHash('sha256').update(readFileSync(new URL(import.meta.url)));
  for (const name of readdirSync(dirname(skerry))
    .filter((file) => file.endsWith('.js'))
    .sort())
    hash.update(readFileSync(join(dirname(skerry), name)));
  return hash.digest('hex').slice(0, 12);
}

function parseCommandLine() {
  try {
    return parseArgs({ options, allowPositionals: true });
  } catch (error) {
    throw new UsageError(`${(error as Error).message}\n\n${usage}`);
  }
}

function positive(option: string, value: string): number {
  if (!/^[1-9]\d*$/.test(value))
    throw new UsageError(`${option} needs a positive whole number, not "${value}".`);
  return Number(value);
}

try {
  process.exitCode = (await main()) ? 0 : 1;
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  console.error(error.message);
  process.exitCode = 64;
}
