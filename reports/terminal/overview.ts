/** What many sweeps say together: rare sometimes assertions and slow seeds. */
import { counted, duration, grouped } from '../numbers.ts';
import type { Result } from '../result.ts';
import { type Style, spoken } from '../style.ts';

/** At most this many entries of each list are shown. */
const shownMax = 10;
const slowestMax = 3;

export function overviewLines(results: readonly Result[], style: Style): string[] {
  return [...sometimesAssertions(results, style), ...slowest(results, style)];
}

/** The rarest sometimes assertions first: more seeds or other faults would show more of them. */
function sometimesAssertions(results: readonly Result[], style: Style): string[] {
  const all = results.flatMap(({ sweep }) =>
    Object.entries(sweep.sometimes).map(([name, count]) => ({ name, count, sweep })),
  );
  const share = ({ count, sweep }: (typeof all)[number]) => count / Math.max(1, sweep.outcomes.length);
  const rare = all.sort((left, right) => share(left) - share(right)).slice(0, shownMax);
  const rows = rare.map(({ name, count, sweep }) => {
    const text = `${sweep.scenario}: ${spoken(name)} in ${grouped(count)} of ${counted(sweep.outcomes.length, 'seed')}`;
    return `  ${count === 0 ? style.palette.caution(text) : text}`;
  });
  return section('Sometimes assertions that were reached least often', rows, style);
}

function slowest(results: readonly Result[], style: Style): string[] {
  const slow = results
    .flatMap(({ sweep }) => {
      const first = sweep.outcomes.reduce(
        (worst, outcome) => (outcome.wallMs > worst.wallMs ? outcome : worst),
        {
          seed: '',
          wallMs: 0,
        },
      );
      return first.seed === '' ? [] : [{ scenario: sweep.scenario, ...first }];
    })
    .sort((left, right) => right.wallMs - left.wallMs)
    .slice(0, slowestMax);
  const rows = slow.map(({ scenario, seed, wallMs }) => `  ${scenario} seed ${seed}: ${duration(wallMs)}`);
  return section('Slowest seeds', rows, style);
}

const section = (heading: string, rows: readonly string[], { palette }: Style): string[] =>
  rows.length === 0 ? [] : [`\n${palette.strong(heading)}`, ...rows];
