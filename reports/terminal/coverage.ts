/** What the runs of a scenario have exercised: text, and the format of lcov. */
import type { Coverage, FileCoverage } from '../../sim/engine/index.ts';
import { grouped, percent } from '../numbers.ts';
import type { Report } from '../result.ts';
import { type Reporter, type Style, wrapped } from '../style.ts';

const labelWidth = 12;

export function coverageLines({ operations, faults, files }: Coverage, style: Style): string[] {
  const row = (label: string, text: string) => {
    const indent = labelWidth + 2;
    return `  ${style.palette.faint(label.padEnd(labelWidth))}${wrapped(text, indent, indent, style.columns)}`;
  };
  const kinds = [...new Set(faults.map(({ kind }) => kind))];
  return [
    ...operations.map(({ f, ok, fail, info }, index) => {
      const parts = [
        `${grouped(ok)} ok`,
        `${grouped(fail)} refused`,
        `${grouped(info)} with unknown outcome`,
      ];
      return row(index === 0 ? 'operations' : '', `${f}: ${parts.join(', ')}`);
    }),
    ...kinds.map((kind, index) => {
      const hosts = faults.filter((fault) => fault.kind === kind);
      const texts = hosts.map(({ host, hits, idle }) => {
        const without = idle === 0 ? '' : ` (${grouped(idle)} without effect)`;
        return `${host}×${grouped(hits)}${without}`;
      });
      return row(index === 0 ? 'faults' : '', `${kind}: ${texts.join(', ')}`);
    }),
    ...(files.length === 0
      ? [row('lines', 'measured only for protocols in your own modules')]
      : files.flatMap((file, index) => [
          row(index === 0 ? 'lines' : '', fileText(file)),
          ...rangesOf(file).map(({ from, to, when }) => {
            const place = `${file.file}:${from}${to === from ? '' : `-${to}`}`;
            return row('', `${place}  ${when === 'never' ? 'never executed' : 'executed only with faults'}`);
          }),
        ])),
  ];
}

function fileText({ file, lines, faultFree, faults }: FileCoverage): string {
  const executed = new Set([...faultFree, ...faults]).size;
  const share = executed === lines.length ? '100%' : percent(Math.min(0.99, executed / lines.length));
  return `${file}: ${share} executed (${grouped(executed)} of ${grouped(lines.length)} lines with code)`;
}

interface Range {
  readonly from: number;
  to: number;
  readonly when: 'never' | 'only with faults';
}

/** Successive lines with code that were never executed, or only with faults. */
function rangesOf({ lines, faultFree, faults }: FileCoverage): Range[] {
  const ranges: Range[] = [];
  let last: Range | undefined;
  for (const line of lines) {
    const when = faultFree.includes(line) ? undefined : faults.includes(line) ? 'only with faults' : 'never';
    if (when === undefined) last = undefined;
    else if (last?.when === when) last.to = line;
    else {
      last = { from: line, to: line, when };
      ranges.push(last);
    }
  }
  return ranges;
}

export const lcovReporter: Reporter = {
  name: 'lcov',
  needs: 'coverage',
  about: 'line coverage of your protocol, for editors and coverage services',
  end: lcovText,
};

/** The tracefile format of geninfo(1). */
function lcovText({ results }: Report): string {
  return results
    .flatMap(({ sweep }) => sweep.coverage?.files ?? [])
    .flatMap(({ file, lines, faultFree, faults }) => {
      const executed = new Set([...faultFree, ...faults]);
      return [
        `SF:${file}`,
        ...lines.map((line) => `DA:${line},${executed.has(line) ? 1 : 0}`),
        `LF:${lines.length}`,
        `LH:${executed.size}`,
        'end_of_record',
      ];
    })
    .join('\n');
}
