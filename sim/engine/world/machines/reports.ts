/** The facts that one incarnation of a program reports to the checks of contracts. */
import type { Fact, FactKind, FactTable, Reportable } from '../../../../protocols/building-blocks/fact.ts';
import { actingAs } from './actor.ts';
import type { MachineContext } from './context.ts';

/** A valid fact. It is live data, so a check must copy what it keeps. */
export interface ReportedFact<F extends Fact = Fact> {
  readonly kind: FactKind;
  readonly fact: F;
  /** The names of the mounts of the host that has reported it: '' or `outer/inner/`. */
  readonly mount: string;
}

/** A fact that was reported as a function. */
interface StandingFact {
  readonly contract: FactTable;
  readonly mount: string;
  read(): Fact | undefined;
  /** Its last value in short, if anybody wants to know when that changes. */
  summary?: string;
}

const none: readonly ReportedFact[] = [];

export class Reports {
  readonly #incarnation: { readonly alive: boolean; readonly machine: MachineContext };
  #queued: ReportedFact[] = [];
  readonly #standing: StandingFact[] = [];

  constructor(incarnation: { readonly alive: boolean; readonly machine: MachineContext }) {
    this.#incarnation = incarnation;
  }

  /** See `Host.report`. A mistake goes to the world, so that no handler of the program can hide it. */
  add(contract: FactTable, fact: Reportable, mount: string): void {
    const { alive, machine } = this.#incarnation;
    const { observers, checkedContracts } = machine.world;
    if (!alive) return;
    try {
      if (contract?.facts === undefined)
        throw new TypeError("report needs a contract from 'skerry/contracts', and then a fact");
      const isChecked = checkedContracts.has(contract.name);
      if (typeof fact === 'function') {
        if (isChecked) this.#standing.push({ contract, mount, read: fact });
        return;
      }
      const report = validated(contract, fact, mount);
      if (observers.isTraced) this.#trace(report, summaryOf(report));
      if (!isChecked) return;
      this.#queued.push(report);
      observers.reports(machine.index, report.kind);
    } catch (error) {
      observers.uncaught(machine.index, error);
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
      if (fact === undefined) return undefined;
      const report = validated(standing.contract, fact, standing.mount);
      const summary = world.observers.isTraced || world.observers.awaitsFacts ? summaryOf(report) : undefined;
      if (summary === undefined || summary === standing.summary) return report;
      standing.summary = summary;
      this.#trace(report, summary, true);
      world.observers.reports(index, report.kind);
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

/** What a fact says, in short and as JSON. */
const summaryOf = ({ kind, fact }: ReportedFact): string =>
  JSON.stringify(kind.summaryOf?.(fact) ?? fact, (_, value) =>
    typeof value === 'bigint' ? `${value}` : value,
  );

/** @throws TypeError the contract has no such fact */
function validated({ name, facts }: FactTable, fact: Fact, mount: string): ReportedFact {
  const kind = Object.hasOwn(facts, fact?.type) ? facts[fact.type] : undefined;
  if (kind === undefined) {
    const types = Object.keys(facts).map((type) => `'${type}'`);
    throw new TypeError(
      `the contract ${name} has no fact of type ${JSON.stringify(fact?.type)}; it has ${types.join(', ')}`,
    );
  }
  const problem = kind.problemOf(fact);
  if (problem === undefined) return { kind, fact, mount };
  throw new TypeError(`in the fact '${kind.type}', ${problem.slice(1)}; a valid one is ${kind.example}`);
}
