/**
 * `node tools/unseen.mjs [folder or folder:bug …]`: how much processor time `skerry run` needs to find each bug of the protocols in
 * test/bench/protocols, whose README has the rules. Needs `npm run build` and bash. Default: all of them.
 *
 *   --seconds 30    give up after this much processor time, which includes the start of the command
 *   --from 1        the first seed
 *   --programs      run the protocols as ordinary programs
 *   --skerry FILE   another build of the command, to compare with
 */
import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { parse } from 'yaml';

const root = fileURLToPath(new URL('..', import.meta.url));
const subfolders = (folder) =>
  readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => join(folder, name));

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seconds: { type: 'string', default: '30' },
    from: { type: 'string', default: '1' },
    programs: { type: 'boolean' },
    skerry: { type: 'string', default: join(root, 'dist/skerry.js') },
  },
});

/** More than fit into the time. */
const seeds = `${values.from}..${Number(values.from) + 99_999}`;

/** Each bug has a scripted run in `proofs/` that is named after it. */
function bugsOf(operand) {
  const [folder, only] = operand.split(':');
  const names = only ? [only] : readdirSync(join(folder, 'proofs')).map((file) => basename(file, '.yaml'));
  return names.map((bug) => ({ folder: resolve(folder), bug }));
}

/** Every program gets the name of the bug in its environment. */
function pathsOfBug(scenario) {
  if (!values.programs) return ['options.bug'];
  const entries = Object.keys(parse(readFileSync(scenario, 'utf8')).machines);
  return [...entries.map((entry) => `machines.${entry}`), 'workload'].map((path) => `${path}.env.BUG`);
}

/** The budget of `skerry run` is in real time, which depends on what else is running. So the shell limits and measures the search. */
function search({ folder, bug }) {
  const script = `ulimit -t ${values.seconds}; "$@"; code=$?; times; exit $code`;
  const scenario = join(folder, values.programs ? 'programs.yaml' : 'scenario.yaml');
  const command = [process.execPath, resolve(values.skerry), 'run', scenario];
  const sets = pathsOfBug(scenario).flatMap((path) => ['--set', `${path}=${bug}`]);
  const flags = [...sets, ...`--seeds ${seeds} --budget 1h --jobs 1 --bail --no-shrink`.split(' ')];
  const cwd = mkdtempSync(join(tmpdir(), 'skerry-unseen-'));
  return new Promise((done) => {
    execFile('bash', ['-c', script, 'bash', ...command, ...flags], { cwd }, (error, output, errors) => {
      rmSync(cwd, { recursive: true });
      const times = [
        ...output
          .trimEnd()
          .split('\n')
          .at(-1)
          .matchAll(/(\d+)m([\d.]+)s/g),
      ];
      const seconds = times.reduce((sum, [, minutes, rest]) => sum + 60 * minutes + Number(rest), 0);
      const isTimeUp = error?.code > 128;
      if (error && error.code !== 1 && !isTimeUp) console.error(output, errors);
      // A failure is announced on stderr at once, so it counts even if there is no time left for its report.
      const [, seed, check] =
        /fails with seed (\S+): ([^:]+)/.exec(errors) ?? /^✗ .* seed (\S+).*\n +([^:]+)/m.exec(output) ?? [];
      done({ seconds, seed, check });
    });
  });
}

const all = () => subfolders(join(root, 'test/bench/protocols')).flatMap(subfolders);
const bugs = (positionals.length > 0 ? positionals : all()).flatMap(bugsOf);
let found = 0;
for (const target of bugs) {
  const { seconds, seed, check } = await search(target);
  if (seed !== undefined) found += 1;
  const result = seed === undefined ? 'missed' : `${check} fails with seed ${seed}`;
  console.log(`${basename(target.folder)}:${target.bug}  ${result}  ${seconds.toFixed(1)} s`);
}
console.log(`found ${found} of ${bugs.length}`);
