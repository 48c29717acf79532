/** Evaluates the `invariants` of a scenario: queries and functions about the data of its databases. */

import type { Violation } from '../../../check/index.ts';
import type { Catalogue } from '../../scenario/catalogue/catalogue.ts';
import { type CheckTiming, onceSettled } from '../../scenario/catalogue/check-timing.ts';
import type { Data, DataInvariant } from '../../scenario/catalogue/content.ts';
import { entryNamedBy } from '../../scenario/hosts.ts';
import type { Scenario } from '../../scenario/index.ts';
import { postgresPrimaries } from '../../scenario/invariants.ts';
import { machineKindOf } from '../../scenario/machines/section.ts';
import { patientMsAfterFaults } from '../../scenario/progress-bound.ts';
import type { InvariantSpec } from '../../scenario/scenario.ts';
import type { CheckLook } from '../../verdict/look.ts';
import { undecided, violated } from '../../verdict/results.ts';
import { isPromise } from '../../world/machines/host.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { World } from '../../world/world.ts';
import { toJson } from '../observing/exposed.ts';
import { formatThrown } from './assertions.ts';

const check = 'invariants';

const rowsShown = 3;
/** Without Postgres, a query goes to the SQLite databases of all programs. */
const anyProgram = '*';

/**
 * Error codes that may be temporary: the server is down or starting, the data is locked, or a program has yet to create its tables and
 * columns (PostgreSQL manual, appendix A).
 */
const transient = /^(UNAVAILABLE|WAIT|CLOSED|LOADING|BUSY|MASTERDOWN|08|40|53|55|57|42P01|42703)/;

/** Why an evaluation has decided nothing. */
interface UndecidedReason {
  readonly text: string;
  readonly isMistake: boolean;
}

/** Collects the machines that one evaluation of an invariant has queried, and the queries, for the report of a violation. */
interface Asked {
  readonly hosts: Set<string>;
  readonly queries: Set<string>;
}

interface Watched {
  readonly name: string;
  readonly spec: InvariantSpec;
  evaluate: DataInvariant | undefined;
  hasHeld: boolean;
  /** The result of the last evaluation. */
  violation: Violation | undefined;
  undecidedBy: UndecidedReason | undefined;
}

export class DataInvariants {
  readonly name = check;
  /** Invariants that must hold after the recovery get up to a minute to do so, so that work which is under way can finish. */
  readonly timing: CheckTiming;
  readonly #scenario: Scenario;
  readonly #catalogue: Catalogue;
  readonly #world: World;
  readonly #all: readonly Watched[];
  #evaluations = 0;
  #sqliteVersion = 0;

  constructor(scenario: Scenario, catalogue: Catalogue, world: World) {
    this.timing = {
      ...onceSettled('reads', { settle: patientMsAfterFaults(scenario) }),
      mayBeVolatile: true,
    };
    this.#scenario = scenario;
    this.#catalogue = catalogue;
    this.#world = world;
    this.#all = Object.entries(scenario.invariants ?? {}).map(([name, spec]) => ({
      name,
      spec,
      evaluate: undefined,
      hasHeld: false,
      violation: undefined,
      undecidedBy: undefined,
    }));
  }

  /** To be called after each turn of a machine. Returns the violation of an invariant that must always hold, but only once. */
  observe(machine: Machine): Violation | undefined {
    if (this.#all.length === 0 || machine.incarnation?.alive !== true) return undefined;
    const hasSqliteChanged = this.#sqliteVersion !== this.#world.programs.sqlite.version;
    this.#sqliteVersion = this.#world.programs.sqlite.version;
    if (!hasSqliteChanged && !(machine.database?.isAvailable ?? this.#recordsCalls(machine.id)))
      return undefined;
    for (const watched of this.#all) {
      const { when, sql } = watched.spec;
      const name = this.#databaseOf(watched.spec);
      const mayDiffer =
        sql === undefined || (this.#meansSqlite(name) ? hasSqliteChanged : name === machine.id);
      if (when !== 'always' || !mayDiffer || watched.violation !== undefined) continue;
      this.#evaluate(watched);
      if (watched.violation !== undefined) return watched.violation;
    }
    return undefined;
  }

  get isEmpty(): boolean {
    return this.#all.length === 0;
  }

  /** The names of the invariants that are violated at the moment. This has no part in the verdict of the run. */
  violatedNow(): string[] {
    return this.#all.flatMap((watched) => {
      const copy = { ...watched };
      if (watched.spec.when !== 'always') this.#evaluate(copy);
      watched.evaluate = copy.evaluate;
      return copy.violation === undefined ? [] : watched.name;
    });
  }

  /** To be called when a stage begins. Forgets that the `after-recovery` invariants have held, since they must hold again in each stage. */
  reopen(): void {
    for (const watched of this.#all) watched.hasHeld &&= watched.spec.when === 'always';
  }

  look(): CheckLook {
    for (const watched of this.#pending()) this.#evaluate(watched);
    const isPending = this.#pending().length > 0;
    const violations = this.#all.flatMap(({ violation }) => violation ?? []);
    if (violations.length > 0) return { isPending, ...violated(violations) };
    for (const { name, hasHeld, undecidedBy } of this.#all) {
      if (undecidedBy === undefined || (hasHeld && !undecidedBy.isMistake)) continue;
      const text = `"${name}" cannot be evaluated: ${undecidedBy.text}`;
      return { isPending, ...undecided({ type: 'check', check, text, path: [check, name] }) };
    }
    return { result: { is: 'held', judged: this.#evaluations, unit: 'state' }, violations };
  }

  #pending(): Watched[] {
    return this.#all.filter(({ hasHeld, undecidedBy }) => !hasHeld && undecidedBy?.isMistake !== true);
  }

  #evaluate(watched: Watched): void {
    if (watched.undecidedBy?.isMistake) return;
    const { name, spec } = watched;
    const asked: Asked = { hosts: new Set(), queries: new Set() };
    let rows: unknown[] = [];
    watched.undecidedBy = undefined;
    watched.evaluate ??= this.#functionOf(spec);
    let wrong: string | undefined;
    try {
      const result = watched.evaluate(this.#data(watched, asked));
      if (isPromise(result)) {
        result.then(undefined, () => {});
        watched.undecidedBy = {
          text: 'the function must not be async; query returns its result synchronously',
          isMistake: true,
        };
      } else wrong = wrongIn(result);
      if (Array.isArray(result)) rows = result.slice(0, rowsShown);
    } catch (error) {
      wrong = `: ${(error as Partial<Error> | null)?.message?.replace(/\s+/g, ' ') ?? formatThrown(error)}`;
    }
    watched.violation = undefined;
    if (watched.undecidedBy !== undefined) return;
    this.#evaluations += 1;
    if (wrong === undefined) watched.hasHeld = true;
    else {
      const message = `"${name}" does not hold${spec.when === 'always' ? '' : ' after recovery'}${wrong}`;
      const cause = {
        name: `invariant "${name}"`,
        identity: { kind: 'invariant', details: [name] },
        severity: 'data',
        faults: [],
      } as const;
      const named = rows.length > 0 && { rows: JSON.parse(toJson(rows)), queries: [...asked.queries] };
      const about = { hosts: [...asked.hosts], ...named };
      watched.violation = { check, message, cause, about, atUs: this.#world.nowUs };
    }
  }

  #data(watched: Watched, { hosts, queries }: Asked): Data {
    const world = this.#world;
    const refuse = (text: string, isMistake: boolean): never => {
      watched.undecidedBy ??= { text, isMistake };
      throw new Error(text);
    };
    return {
      query: <Result>(name: string, text: string, parameters?: readonly unknown[]) => {
        const server = world.machines.find(({ id }) => id === name)?.database;
        if (server === undefined && !this.#meansSqlite(name))
          return refuse(`there is no database "${name}"`, true);
        const { sqlite } = world.programs;
        const asked = server ? [name] : sqlite.all.flatMap((database) => [...database.hosts]);
        for (const host of asked) hosts.add(host);
        queries.add(text);
        try {
          if (server !== undefined) return server.queryNow(text, parameters) as Result;
          const meant = asked.filter((id) => [anyProgram, id, world.machine(id).entry].includes(name));
          return sqlite.queryNow(name === anyProgram ? undefined : name, meant, text, parameters) as Result;
        } catch (error) {
          const { code = '', message } = error as Error & { readonly code?: string };
          return refuse(message, !transient.test(code));
        }
      },
      calls: (name) => {
        if (!this.#recordsCalls(name)) return refuse(`there is no mock "${name}"`, true);
        hosts.add(name);
        const state = world.machine(name).state() as { effects: object } | undefined;
        return state === undefined ? refuse(`${name} is down`, false) : JSON.parse(toJson(state.effects));
      },
    };
  }

  #functionOf(spec: InvariantSpec): DataInvariant {
    const { sql, run = '' } = spec;
    if (sql === undefined) return this.#catalogue.invariants!.get(run)!();
    return ({ query }) => {
      const rows = query(this.#databaseOf(spec), sql);
      const values = rows.flatMap((row) => Object.values(row));
      const columns = Object.keys(rows[0] ?? {});
      if (
        columns.length === 1 &&
        isCondition(columns[0]!) &&
        values.every((value) => value === 0 || value === 1)
      )
        return !values.includes(0);
      return values.length === 1 && typeof values[0] === 'boolean' ? values[0] : rows;
    };
  }

  #databaseOf({ service }: InvariantSpec): string {
    return service ?? postgresPrimaries(this.#scenario.machines)[0] ?? anyProgram;
  }

  #meansSqlite(name: string): boolean {
    const { machines } = this.#scenario;
    return name === anyProgram || machines[entryNamedBy(name, Object.keys(machines))]?.kind === 'program';
  }

  #recordsCalls(id: string): boolean {
    const spec = this.#scenario.machines[id];
    return spec !== undefined && machineKindOf(spec, this.#catalogue).recordsCalls === true;
  }
}

/** Whether a column name looks like a condition. SQLite has no booleans, but names an unaliased column after its expression. */
function isCondition(expression: string): boolean {
  const outer = expression.replace(/'[^']*'|"[^"]*"|\([^()']*\)|\bcase\b.*?\bend\b|->>?|<<|>>/is, ' _ ');
  return outer === expression ? /[=<>]|^(not|exists)\b/i.test(outer) : isCondition(outer);
}

/** The end of the violation's message, or undefined if the result shows that the invariant holds. */
function wrongIn(result: unknown): string | undefined {
  if (result === false) return '';
  if (!Array.isArray(result) || result.length === 0) return undefined;
  const more = result.length > rowsShown ? ` and ${result.length - rowsShown} more` : '';
  const rows = result.slice(0, rowsShown).map((row) => toJson(row));
  return ` for ${rows.join(', ')}${more}`;
}
