/** The lines of JSON with which a program in another language does what JavaScript does with `skerry/assert` and `skerry/contracts`. */
import type { Fact, FactTable } from '../../../../protocols/building-blocks/fact.ts';
import { tellMonitor } from '../../../../protocols/building-blocks/monitor.ts';
import * as exported from '../../../../protocols/contracts/index.ts';
import { isMap } from '../../../check/plain.ts';

const contracts = Object.values(exported).filter((value) => 'facts' in value) as FactTable[];

/** Undefined unless the line is an object with a string in the field `skerry`. */
function parsed(line: string): Readonly<Record<string, unknown>> | undefined {
  if (!line.startsWith('{') || !line.includes('"skerry"')) return undefined;
  try {
    const value = JSON.parse(line);
    return typeof value.skerry === 'string' ? value : undefined;
  } catch {
    return undefined;
  }
}

export class MonitorLines {
  /** The latest fact of each kind that describes a state. It holds until the next one. */
  readonly #standing = new Map<string, Fact>();

  /**
   * Passes a line on to the checks, and returns false if it is ordinary output.
   * @param mayBeOther whether a line for skerry that is none of these counts as ordinary output
   * @throws Error it is meant for skerry, but malformed
   */
  take(line: string, mayBeOther: boolean): boolean {
    const { skerry: kind, state, event, detail, contract: name, fact } = parsed(line) ?? {};
    if (kind === undefined) return false;
    const expect = (shape: string): never => {
      const message = `the program has printed ${line.slice(0, 200)}, but ${shape}`;
      throw Object.assign(new Error(message), { name: 'fatal error', stack: message });
    };
    if (kind === 'expose')
      tellMonitor('expose', isMap(state) ? () => state : expect('"state" must be an object'));
    else if (kind === 'log')
      tellMonitor(
        'log',
        typeof event === 'string' ? event : expect('"event" must be a string'),
        isMap(detail) ? detail : undefined,
      );
    else if (kind === 'report')
      this.#report(
        contracts.find((contract) => contract.name === name) ??
          expect(`"contract" must be one of ${contracts.map((contract) => contract.name).join(', ')}`),
        isMap(fact) ? (fact as unknown as Fact) : expect('"fact" must be an object'),
      );
    else if (mayBeOther) return false;
    else expect('"skerry" must be "expose", "log" or "report", except on the standard output of a client');
    return true;
  }

  #report(contract: FactTable, fact: Fact): void {
    const { id = '', isState } = contract.facts[fact.type] ?? {};
    const isFirst = !this.#standing.has(id);
    if (isState) this.#standing.set(id, fact);
    if (!isState || isFirst) tellMonitor('report', contract, isState ? () => this.#standing.get(id) : fact);
  }
}
