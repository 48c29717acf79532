/** The facts that one incarnation of a program reports to the checks of contracts. */
import type { Fact, FactKind, FactTable, Reportable } from '../../../../protocols/building-blocks/fact.ts';
import { withSuggestion } from '../../../check/names/nearest.ts';
import { actingAs } from './actor.ts';
import type { MachineContext } from './context.ts';
import { deepCopyOf, HiddenFieldsError } from './copy.ts';
import { imageOf, isRepeated } from './repeats.ts';

/** A valid fact. It may be live data, so a check must copy what it keeps. */
export interface ReportedFact<F extends Fact = Fact> {
  readonly kind: FactKind;
  readonly fact: F;
  /** The names of the mounts of the host that has reported it: '' or `outer/inner/`. */
  readonly mount: string;
  /** Whether it was reported as a function, and has not changed since the previous turn. */
  readonly isRepeat?: boolean;
}

/** A fact that was reported as a function. */
interface StandingFact {
  readonly contract: FactTable;
  readonly mount: string;
  readonly caller: Caller;
  read(): Fact | undefined;
  /** Its last value in short, so that the trace only shows changes. */
  summary: string | undefined;
  /** The kind of its last value, and an `imageOf` that value. */
  last: { readonly kind: FactKind; readonly image: unknown } | undefined;
}

/** Where a program has called `report`: a stack, and how many of its first frames are skerry's. */
interface Caller {
  readonly trace: Error;
  readonly ownFrames: number;
}

const none: readonly ReportedFact[] = [];

export class Reports {
  readonly #incarnation: { readonly alive: boolean; readonly machine: MachineContext };
  #queued: ReportedFact[] = [];
  readonly #standing: StandingFact[] = [];

  constructor(incarnation: { readonly alive: boolean; readonly machine: MachineContext }) {
    this.#incarnation = incarnation;
  }

  /**
   * See `Host.report`. A mistake goes to the world, so that no handler of the program can hide it.
   * @param depth the number of calls between the program and this one
   */
  add(contract: FactTable, given: Reportable, mount: string, depth: number): void {
    const { alive, machine } = this.#incarnation;
    const { observers, factReaders } = machine.world;
    if (!alive) return;
    try {
      const isChecked = factReaders?.accepts(contract?.name) === true;
      // Checks read a fact at the end of the turn. Only one that describes the current state may have changed by then.
      const isCopied = isChecked && !contract.facts?.[(given as Fact)?.type]?.isState;
      const fact = isCopied ? (deepCopyOf(given) as Reportable) : given;
      const problem = problemOf(contract, fact);
      if (problem !== undefined) throw mistake(problem, { trace: new Error(), ownFrames: depth + 1 });
      if (typeof fact === 'function') {
        const caller = { trace: new Error(), ownFrames: depth + 1 };
        if (isChecked)
          this.#standing.push({ contract, mount, caller, read: fact, summary: undefined, last: undefined });
        return;
      }
      const report = { kind: contract.facts[fact.type]!, fact, mount, isRepeat: false };
      if (observers.isTraced) this.#trace(report, summaryOf(report));
      if (isChecked) this.#queued.push(report);
    } catch (error) {
      const caller = { trace: new Error(), ownFrames: depth + 1 };
      observers.uncaught(
        machine.index,
        error instanceof HiddenFieldsError ? mistake(error.message, caller) : error,
      );
    }
  }

  /** The facts since the last call, followed by the current values of the standing ones. */
  take(): readonly ReportedFact[] {
    if (this.#queued.length + this.#standing.length === 0) return none;
    const reports = this.#queued;
    this.#queued = [];
    actingAs(this.#incarnation.machine.world, undefined, () => {
      for (const standing of this.#standing) {
        const report = this.#read(standing);
        if (report !== undefined) reports.push(report);
      }
    });
    return reports;
  }

  #read(standing: StandingFact): ReportedFact | undefined {
    const { world, index } = this.#incarnation.machine;
    try {
      const fact = standing.read();
      const { contract, mount, caller, last } = standing;
      if (last !== undefined && isRepeated(fact, last.image))
        return { kind: last.kind, fact: fact!, mount, isRepeat: true };
      standing.last = undefined;
      if (fact === undefined) return undefined;
      const problem = problemOfFact(contract, fact);
      if (problem !== undefined) throw mistake(problem, caller);
      const kind = contract.facts[fact.type]!;
      standing.last = { kind, image: imageOf(fact, kind.keepsItems === true) };
      const report = { kind, fact, mount, isRepeat: false };
      const summary = world.observers.isTraced ? summaryOf(report) : undefined;
      if (summary === undefined || summary === standing.summary) return report;
      standing.summary = summary;
      this.#trace(report, summary, true);
      return report;
    } catch (error) {
      standing.read = () => undefined;
      world.observers.uncaught(index, error);
      return undefined;
    }
  }

  #trace({ kind }: ReportedFact, summary: string, isStanding = false): void {
    const { world, index } = this.#incarnation.machine;
    world.observers.record('fact', index, () => ({
      contract: kind.contract,
      fact: JSON.parse(summary),
      ...(isStanding && { isStanding }),
    }));
  }
}

/** What a fact says, in short and as JSON. Never throws, since recording a run may not change it. */
function summaryOf({ kind, fact }: ReportedFact): string {
  try {
    return JSON.stringify(kind.summaryOf?.(fact) ?? fact, (_, value) =>
      typeof value === 'bigint' ? `${value}` : value,
    );
  } catch {
    return JSON.stringify({ type: kind.type });
  }
}

function problemOf(contract: FactTable, fact: Reportable): string | undefined {
  if (contract?.facts === undefined)
    return "report needs a contract from 'skerry/contracts', and then a fact";
  return typeof fact === 'function' ? undefined : problemOfFact(contract, fact);
}

function problemOfFact({ name, facts }: FactTable, fact: Fact): string | undefined {
  const kind = Object.hasOwn(facts, fact?.type) ? facts[fact.type] : undefined;
  if (kind === undefined) {
    const types = Object.keys(facts).map((type) => `'${type}'`);
    if (typeof fact?.type !== 'string')
      return `a fact must be an object whose "type" is one of ${types.join(', ')}`;
    return `the contract ${name} has no fact of type ${withSuggestion(fact.type, Object.keys(facts))}; it has ${types.join(', ')}`;
  }
  const problem = kind.problemOf(fact);
  return problem && `in the fact '${kind.type}', ${problem.slice(1)}; a valid one is ${kind.example}`;
}

/** An error that points to the line of the program. */
function mistake(problem: string, { trace, ownFrames }: Caller): TypeError {
  const error = new TypeError(problem);
  const frames = (trace.stack ?? '').split('\n').slice(1 + ownFrames);
  error.stack = [`${error}`, ...frames].join('\n');
  return error;
}
