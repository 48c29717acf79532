/** The output of `skerry ablate`: which seeds still fail without each kind of fault. */
import type { AblationRow } from '../sim/index.ts';
import { counted, grouped } from './numbers.ts';
import { withoutLineBreaks } from './printable.ts';
import { type Style, wrapped } from './style.ts';

export interface Ablation {
  readonly scenario: string;
  readonly seeds: number;
  /** Seeds that failed with all faults. */
  readonly broken: readonly string[];
  /** The violated checks, most frequent first. */
  readonly checks: readonly string[];
  readonly rows: readonly AblationRow[];
}

const seedsShown = 6;

export function ablationText(
  ablation: Ablation,
  { palette, columns }: Pick<Style, 'palette' | 'columns'>,
): string {
  const { scenario, seeds, broken, checks, rows } = withoutLineBreaks(ablation);
  const by = checks.length === 0 ? '' : ` (${checks.join(', ')})`;
  const head = `${palette.strong(scenario)}  ${counted(seeds, 'seed')}, ${grouped(broken.length)} broken${by}`;
  if (rows.length === 0) return `${head}\n  Nothing in it ever breaks: there is nothing to take away.`;
  const width = Math.max('without'.length, ...rows.map(({ without }) => without.length));
  const titles = `  ${'without'.padEnd(width)}  broken  `;
  const lines = rows.map((row) => {
    const count = grouped(row.broken).padStart(6);
    const text = wrapped(meaning(row, broken.length), titles.length, titles.length, columns);
    return `  ${row.without.padEnd(width)}  ${count}  ${text}`;
  });
  return [head, palette.faint(`${titles}`.trimEnd()), ...lines].join('\n');
}

/** The meaning of a row. */
function meaning({ without, needed, masked }: AblationRow, broken: number): string {
  const parts: string[] = [];
  if (needed.length > 0) {
    const all = needed.length === broken;
    parts.push(
      all
        ? broken === 1
          ? `needed in the one seed that broke (${needed[0]})`
          : `needed in all ${grouped(broken)} seeds that broke`
        : `needed in ${grouped(needed.length)} of ${grouped(broken)}: ${formatSeeds(needed)}`,
    );
  }
  if (masked.length > 0) parts.push(`breaks ${counted(masked.length, 'other seed')}: ${formatSeeds(masked)}`);
  if (parts.length > 0) return parts.join('; ');
  if (without === 'everything' && broken > 0) return 'the protocol breaks without any fault';
  return 'changed no verdict';
}

const formatSeeds = (seeds: readonly string[]): string =>
  seeds.slice(0, seedsShown).join(', ') + (seeds.length > seedsShown ? ' …' : '');

export interface AblationJson extends Ablation {
  readonly tool: 'skerry';
  readonly version: string;
}

export const ablationJson = (ablation: Ablation, version: string): AblationJson => ({
  tool: 'skerry',
  version,
  ...ablation,
});
