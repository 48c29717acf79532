/** Chooses the values of the variables in requests. They come from small pools, so that requests collide. */

import type { Host } from '../../../protocols/host.ts';
import type { WorkloadContext } from '../../engine/scenario/catalogue/workload.ts';
import type { RequestPlan, RequestTemplate } from '../requests/plan.ts';
import { variablesIn } from '../template.ts';
import { type Bindings, createMemory, isReference, type Memory } from './memory.ts';

/** The client for which values are drawn, and its random numbers. */
export type Chooser = Pick<Host<never>, 'id' | 'random'>;

/** A request picks a captured value from only this many of the most recent ones. */
const latestCaptures = 2;

/** Variables with a new value in every request. */
export const freshVariables = ['value', 'to', 'from', 'uuid'];
/** The bindings of the variables that keep their values throughout a flow. */
export const lasting = (bindings: Bindings): Bindings =>
  only(
    Object.keys(bindings).filter((name) => !freshVariables.includes(name)),
    bindings,
  );

export class Variables {
  readonly #plan: RequestPlan;
  readonly #memory: Memory;
  readonly #pools: RequestPlan['pools'];

  constructor(context: WorkloadContext, plan: RequestPlan) {
    this.#plan = plan;
    this.#memory = context.shared!(createMemory);
    this.#pools = { key: [...context.keys], ...plan.pools };
  }

  /** The variables that have a fixed value for a client: its name, and the values captured during the set-up and its login. */
  knownValues(client: string): Bindings {
    return { client, ...this.#memory.setup.values, ...this.#memory.identityOf(client).values };
  }

  /** Whether a request can be sent: all that it needs was captured. */
  canBind({ variables }: RequestTemplate, client: string): boolean {
    const known = this.knownValues(client);
    return variables.every(
      (name) => name in known || freshVariables.includes(name) || this.#choices(name).length > 0,
    );
  }

  /**
   * The bindings of a request, besides the client's own values. Undefined if something was not captured yet.
   * @param given those that are chosen already
   */
  bind(request: RequestTemplate, given: Bindings, host: Chooser): Bindings | undefined {
    const names = this.#chosenIn(request, host.id);
    let bindings = given;
    // The later of two ids in a URL is that of the child, which implies its parent.
    for (const name of names.toReversed()) {
      if (name in bindings) continue;
      const chosen = this.#choose(name, bindings, host);
      if (chosen === undefined) return undefined;
      bindings = { ...chosen, ...bindings };
    }
    return only(names, bindings);
  }

  /** For the set-up, which must be the same in every run: the first value of each pool, and fresh ones. */
  firstValues({ variables }: RequestTemplate, host: Chooser): Bindings {
    const first = (name: string) =>
      freshVariables.includes(name)
        ? this.#choose(name, {}, host)
        : name in this.#pools
          ? this.#choices(name)[0]
          : {};
    return Object.assign({}, ...variables.map(first));
  }

  /**
   * The variables of a request for which a value must be chosen. This includes one that the set-up captured, if ordinary requests capture
   * further values for it.
   */
  #chosenIn({ variables }: RequestTemplate, client: string): string[] {
    const known = this.knownValues(client);
    return variables.filter((name) => !(name in known) || this.#isShared(name, client));
  }

  #isShared(name: string, client: string): boolean {
    const isRecaptured = this.#plan.flows.some(({ steps }) => steps.some(({ capture }) => name in capture));
    return (
      isRecaptured && name in this.#memory.setup.values && !(name in this.#memory.identityOf(client).values)
    );
  }

  #choose(name: string, given: Bindings, { id, random }: Chooser): Bindings | undefined {
    if (name === 'uuid') {
      const identity = this.#memory.identityOf(id);
      identity.uuids += 1;
      return { uuid: uuidOf(Number(id.slice(1)), identity.uuids) };
    }
    if (freshVariables.includes(name)) return { [name]: this.#memory.fresh() };
    const pool = this.#pools[name];
    if (pool !== undefined && !Array.isArray(pool)) {
      return {
        [name]: pool.min + random.below(Math.min(pool.max - pool.min + 1, 2 ** 32), `variable ${name}`),
      };
    }
    const all = this.#choices(name);
    const fitting = all.filter((bindings) => agree(bindings, given, this.#memory));
    const choices = (fitting.length > 0 ? fitting : all).slice(pool === undefined ? -latestCaptures : 0);
    return choices.length === 0 ? undefined : choices[random.below(choices.length, `variable ${name}`)];
  }

  #choices(name: string): readonly Bindings[] {
    const pool = this.#pools[name];
    if (pool === undefined) return this.#memory.capturesOf(name);
    return (Array.isArray(pool) ? pool : [pool.min]).map((value) => ({ [name]: value }));
  }
}

/**
 * The bindings to store with a captured value, such as the id of its parent: the request's URL variables (except fresh ones), and its
 * references to other captured values.
 */
export const contextOf = ({ url }: RequestTemplate, bindings: Bindings): Bindings =>
  Object.fromEntries(
    Object.entries(bindings).filter(
      ([name, bound]) =>
        isReference(bound) || (variablesIn(url).includes(name) && !freshVariables.includes(name)),
    ),
  );

const only = (names: readonly string[], bindings: Bindings): Bindings =>
  Object.fromEntries(names.map((name) => [name, bindings[name]]));

function agree(left: Bindings, right: Bindings, memory: Memory): boolean {
  const names = Object.keys(left).filter((name) => name in right);
  return (
    JSON.stringify(memory.valuesOf(only(names, left))) === JSON.stringify(memory.valuesOf(only(names, right)))
  );
}

/** Builds a client's nth UUID. It does not depend on the seed, so that runs with the same requests are identical. */
export const uuidOf = (client: number, count: number): string =>
  `${String(client).padStart(4, '0')}${String(count).padStart(4, '0')}-0000-4000-8000-000000000000`;
