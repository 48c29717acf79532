/** Programs that died or served nobody, with their own output. */
import type { Outcome, UnhealthyProgram } from '../sim/index.ts';
import { printable } from './printable.ts';
import { indented, type Style } from './style.ts';

const programsMax = 3;

/** Copies of one program usually say the same, so of those that fared alike only the first is shown. */
export function unhealthyLines(outcome: Outcome | undefined, style: Style): string[] {
  const told = new Map<string, string[]>();
  for (const program of outcome?.unhealthy ?? []) {
    const { host, stdout, stderr } = program;
    const output = [...stdout, ...stderr].map((line) => style.palette.faint(`    │ ${printable(line)}`));
    const key = `${host.replace(/\d+$/, '')} ${fateOf(program)}`;
    const text = `${host} ${fateOf(program)}${output.length === 0 ? ', and printed nothing' : '. Its output ends with:'}`;
    // The violation says the rest.
    const isTold =
      ['no-uncaught-error', 'assertions', 'requests-answered'].includes(
        outcome!.violations[0]?.check ?? '',
      ) &&
      (output.length === 0 || program.exitStatus === undefined);
    if (!told.has(key) && !isTold) told.set(key, [indented(text, style), ...output]);
  }
  return [...told.values()].slice(0, programsMax).flat();
}

/** `port 8080`, `port 8080 of 127.0.0.1`. */
export const placeText = ({ port, address }: UnhealthyProgram['listened'][number]): string =>
  address === undefined ? `port ${port}` : `port ${port} of ${address}`;

function fateOf({ exitStatus, listened }: UnhealthyProgram): string {
  if (exitStatus === undefined) {
    if (listened.length === 0) return 'never listened on a port';
    const isLocal = listened.every(({ address = '' }) => address.startsWith('127.') || address === '::1');
    return `listened on ${listened.map(placeText).join(' and ')}${isLocal ? ', which other machines cannot reach (use 0.0.0.0)' : ''}`;
  }
  return `exited with status ${exitStatus}${listened.length === 0 ? ' before it listened on a port' : ''}`;
}
