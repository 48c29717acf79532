/** The table of the guarantees that have held and of those that were broken, for a scenario that does not say which ones its system gives. */

import { counted, grouped } from '../numbers.ts';
import type { Result } from '../result.ts';
import { indented, type Style } from '../style.ts';
import { triedText } from '../words/pass.ts';
import { reasonText } from '../words/reasons.ts';
import { thinPassLines } from '../words/treatment.ts';

type TriedGuarantee = NonNullable<Result['sweep']['guarantees']>[number];

export function guaranteeLines(result: Result, style: Style): string[] {
  const { guarantees = [], file } = result.sweep;
  if (guarantees.every(({ held, broken }) => held + broken === 0)) return [];
  const { faint, command } = style.palette;
  const rows = guarantees.map((guarantee) => ({ guarantee, ...resultOf(guarantee, style) }));
  const nameWidth = Math.max(...guarantees.map(({ check }) => check.length));
  const textWidth = Math.max(...rows.map(({ text }) => text.length));
  const replay = [
    'skerry replay',
    /^[\w./:@-]+$/.test(file) ? file : `'${file}'`,
    result.origin?.overrides ?? [],
  ]
    .flat()
    .join(' ');
  return [
    ...rows.flatMap(({ guarantee, text, paint }) => {
      const { check, binding, counterexample, reason } = guarantee;
      const row = `  ${check.padEnd(nameWidth)}  ${paint(text.padEnd(textWidth))}  ${faint(`checks: ${binding}`)}`;
      if (counterexample !== undefined)
        return [
          row,
          `    ${command(`${replay} --seed ${counterexample.seed} --set 'checks=${counterexample.checks}' --no-shrink`)}`,
        ];
      return reason === undefined
        ? [row]
        : [
            row,
            `  ${indented(`undecided: ${reason.type === 'check' ? reason.text : reasonText(reason)}`, style, faint)}`,
          ];
    }),
    indented('For a verdict, write the checks of the guarantee that you promise into the scenario.', style),
    indented(triedText(result), style, faint),
    ...thinPassLines(result).map((line) => indented(line, style, style.palette.caution)),
  ];
}

/** One broken run decides. A guarantee has only held if some run has judged it. */
function resultOf({ held, broken, undecided }: TriedGuarantee, { palette }: Style) {
  if (broken > 0) return { text: `broken in ${counted(broken, 'run')}`, paint: palette.bad };
  if (held === 0) return { text: 'not decided', paint: palette.caution };
  return undecided === 0
    ? { text: `held in ${counted(held, 'run')}`, paint: palette.good }
    : { text: `held in ${grouped(held)} of ${counted(held + undecided, 'run')}`, paint: palette.caution };
}
