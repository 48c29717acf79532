/** `npm run bench:web -- races`: how many distinct interleavings `model: self` checks per second of processor time, and how long a race takes from the command to its report. */

import { execFileSync } from 'node:child_process';
import { cpSync, existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Operation } from '../../../sim/check/index.ts';
import { processorSeconds, sideBySide } from '../../../test/bench/processor-time.ts';
import type { RaceResults } from '../../races/results.ts';

type Skerry = typeof import('../../../sim/main.ts');

/** The subjects have packages of their own, which are installed in this copy of them. */
const folder = resolve('.skerry/speed');
const seeds = 20;

/** @param other a checkout with another build, which is measured side by side with this one */
export async function races(other: string | undefined, rounds: number): Promise<void> {
  const builds = ['.', ...(other === undefined ? [] : [other])].map((checkout) => resolve(checkout, 'dist'));
  const show = (title: string, [own = 0, others]: readonly number[]) => {
    const compared =
      others === undefined ? '' : `, against ${others.toFixed(1)}: ${(own / others).toFixed(2)}×`;
    console.log(`${title}: ${own.toFixed(1)}${compared}`);
  };
  const medianSeconds = (words: readonly string[], expected: RegExp) =>
    sideBySide(
      builds.map((build) => () => runSeconds(build, words, expected)),
      rounds,
    );

  for (const name of ['booking', 'shop']) {
    installedSubject(name);
    // Fills the caches of compiled code and of the database.
    for (const build of builds) runSeconds(build, [`${name}/race.yaml`, '--seeds', '1', '--no-shrink']);
    show(
      `${name}, seconds to the minimal report`,
      medianSeconds([`${name}/race.yaml`, '--bail'], /Race condition.*shrunk:/s),
    );
  }
  const seconds = medianSeconds(['shop/ok.yaml', '--seeds', String(seeds)], /1 passed/);
  const rates: number[] = [];
  for (const [at, build] of builds.entries()) rates.push((await countInterleavings(build)) / seconds[at]!);
  show('shop, seconds for a whole sweep', seconds);
  show('shop, distinct interleavings per second', rates);
}

/** The folder of a copy of a service, with its packages. */
export function installedSubject(name: string): string {
  const cwd = join(folder, name);
  cpSync('web/scenarios/packages/speed', folder, { recursive: true });
  if (!existsSync(join(cwd, 'node_modules'))) execFileSync('npm', ['install', '--ignore-scripts'], { cwd });
  return cwd;
}

const runSeconds = (build: string, words: readonly string[], expected?: RegExp): number =>
  processorSeconds([join(build, 'skerry.js'), 'run', '--jobs', '1', ...words], folder, expected);

/**
 * An interleaving is a pair of requests, their statuses, and the order of their statements. An agenda never repeats one, and counts them
 * itself. For a build without an agenda, they are read from the traces of the same seeds.
 */
async function countInterleavings(build: string): Promise<number> {
  const { loadScenario, sweep }: Skerry = await import(join(build, 'main.js'));
  const file = join(folder, 'shop/ok.yaml');
  const loading = await loadScenario(file);
  if (!loading.ok) throw new Error('the shop cannot be loaded');
  const parts = (await sweep(loading.loaded, { seeds: ['1'], whole: { seeds: ['1'] } })).outcomes.flatMap(
    (outcome) => {
      // Older builds have these results in the outcome itself.
      const { raceCoverage } = (outcome.methodResults ?? outcome) as RaceResults;
      return raceCoverage?.parts ? raceCoverage : [];
    },
  );
  if (parts.length > 0) return parts.reduce((sum, { collisions }) => sum + collisions, 0);
  const { outcomes } = await sweep(loading.loaded, {
    seeds: Array.from({ length: seeds }, (_, index) => String(index + 1)),
    settings: { record: 'full', isAlone: true },
  });
  const hasWritten = ({ request, answer }: Operation) =>
    request?.method !== 'GET' && answer?.kind === 'success';
  const interleavings = outcomes.flatMap(({ record }) =>
    record!.history.flatMap((first, at) => {
      const pair = [first, record!.history[at + 1]!];
      if (pair[1] === undefined || pair[1].call > first.return! || !pair.some(hasWritten)) return [];
      const turns = record!.trace.map((event) =>
        event.type === 'statement' ? pair.findIndex(({ id }) => id === event.task.operation) : -1,
      );
      const likeness = [first.client === pair[1].client, first.title === pair[1].title];
      return JSON.stringify([
        pair.map(({ f, answer }) => [f, answer]),
        likeness,
        turns.filter((turn) => turn >= 0),
      ]);
    }),
  );
  return new Set(interleavings).size;
}
