/** The output of `skerry analyze compare --ablate`: which seeds still fail without each kind of fault. */

import type { Ablation, AblationRow } from '../../sim/index.ts';
import { counted, formatSeeds, grouped } from '../numbers.ts';
import { withoutLineBreaks } from '../printable.ts';
import { type Style, wrapped } from '../style.ts';

const seedsShown = 6;

export function ablationText(
  ablation: Ablation,
  { palette, columns }: Pick<Style, 'palette' | 'columns'>,
): string {
  const { scenario, seeds, failed, checks, rows } = withoutLineBreaks(ablation);
  const by = checks.length === 0 ? '' : ` (${checks.join(', ')})`;
  const head = `${palette.strong(scenario)}  ${counted(seeds, 'seed')}, ${grouped(failed.length)} failed${by}`;
  if (rows.length === 0) return `${head}\n  It has no faults, so there is nothing to leave out.`;
  const width = Math.max('without'.length, ...rows.map(({ without }) => without.length));
  const titles = `  ${'without'.padEnd(width)}  failed  `;
  const lines = rows.map((row) => {
    const count = grouped(row.failed).padStart(6);
    const text = wrapped(meaning(row, failed.length), titles.length, titles.length, columns);
    return `  ${row.without.padEnd(width)}  ${count}  ${text}`;
  });
  return [head, palette.faint(`${titles}`.trimEnd()), ...lines].join('\n');
}

function meaning({ without, needed, masked }: AblationRow, failed: number): string {
  const parts: string[] = [];
  if (needed.length > 0) {
    const all = needed.length === failed;
    parts.push(
      all
        ? failed === 1
          ? `needed in the one seed that failed (${needed[0]})`
          : `needed in all ${grouped(failed)} seeds that failed`
        : `needed in ${grouped(needed.length)} of ${grouped(failed)}: ${formatSeeds(needed, seedsShown)}`,
    );
  }
  if (masked.length > 0)
    parts.push(`fails in ${counted(masked.length, 'other seed')}: ${formatSeeds(masked, seedsShown)}`);
  if (parts.length > 0) return parts.join('; ');
  if (without === 'everything' && failed > 0) return 'the protocol fails without any fault';
  return 'changed no verdict';
}
