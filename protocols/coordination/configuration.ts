/** A configuration store: every client has a copy of the configuration, which follows changes and outlasts a lost connection. */
import { inBackground } from '../building-blocks/background.ts';
import { answerOf } from '../building-blocks/calls.ts';
import { clientKind, type Value } from '../clients.ts';
import { type Clock, Refused } from '../host.ts';
import type { Coordination } from './client.ts';
import type { Action, Condition } from './messages.ts';
import { Compacted, type Watch } from './watch.ts';

/** A configuration as it was at one revision. */
export interface Settings {
  readonly values: ReadonlyMap<string, string | number>;
  readonly revision: number;
  /**
   * The time in milliseconds since this configuration was last known to be current. It is a fraction of a second while the
   * servers are reachable, and grows while they are not.
   */
  readonly ageMs: number;
}

/** A client for a configuration store. Setting names can contain slashes, but cannot end with one. */
export interface Configuration {
  /** Returns this client's local copy of the latest configuration that it has seen. This works even if no server is reachable. */
  current(): Settings;
  /** Returns a setting's value from `current()`, or `null` if it is not set. */
  get(name: string): Value;
  /** Changes one setting, and resolves with the revision. Pass `null` to remove the setting. */
  set(name: string, value: Value): Promise<number>;
  /**
   * Changes several settings atomically, so that no client sees a partial update. Resolves with the revision.
   *
   * @param basis The revision that the change is based on.
   * @throws Refused if any of these settings changed after `basis`. The call then has no effect.
   */
  change(values: Readonly<Record<string, Value>>, basis?: number): Promise<number>;
  /**
   * Restores all settings to their values at an earlier revision, as a single new change. Resolves with that change's revision.
   *
   * @throws Refused if the revision is no longer retained. See the `historyMax` option.
   */
  rollBack(revision: number): Promise<number>;
  /** Calls `listener` whenever the local copy changes, passing the names of the settings that may have changed. */
  onChange(listener: (names: readonly string[], settings: Settings) => void): void;
}

/**
 * The client kind for a configuration store. Use it with `sim.use` or in a workload to get a `Configuration` client.
 *
 * @example
 * import { configurationClients, coordination } from 'skerry/protocols/coordination';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * test('a bad configuration is rolled back', () =>
 *   simulate({ scenario: { protocol: coordination }, faults: [] }, (sim) =>
 *     sim.use(configurationClients, async (configuration) => {
 *       const good = await configuration.change({ 'pool/size': 10, 'pool/timeout': 500 });
 *       await configuration.set('pool/size', 0);
 *       await configuration.rollBack(good);
 *       await sim.sleep('1s');
 *       if (configuration.get('pool/size') !== 10) throw new Error('the change is still there');
 *     }),
 *   ));
 */
export const configurationClients = clientKind<Configuration>('configuration');

const folder = 'config/';

export class ConfigurationCopy implements Configuration {
  readonly #store: Coordination;
  readonly #listeners: Parameters<Configuration['onChange']>[0][] = [];
  readonly #values = new Map<string, string | number>();
  #watch: Watch;

  constructor(store: Coordination, clock: Clock) {
    this.#store = store;
    this.#watch = store.watch(folder, 0);
    inBackground(clock, this.#follow());
  }

  current(): Settings {
    const { revision, ageMs } = this.#watch;
    return { values: new Map(this.#values), revision, ageMs };
  }

  get(name: string): Value {
    return this.#values.get(name) ?? null;
  }

  set(name: string, value: Value): Promise<number> {
    return this.change({ [name]: value });
  }

  async change(values: Readonly<Record<string, Value>>, basis?: number): Promise<number> {
    const actions = Object.entries(values).map(([name, value]): Action => {
      const key = folder + name;
      return value === null ? { kind: 'delete', key } : { kind: 'put', key, value };
    });
    const unchanged = ({ key }: { readonly key: string }): Condition => ({ key, revision: basis! });
    const { held, revision } = await this.#store.transact({
      if: basis === undefined ? [] : (actions as readonly { readonly key: string }[]).map(unchanged),
      do: actions,
    });
    if (!held) throw new Refused(`a setting was changed after revision ${basis}`);
    return revision;
  }

  async rollBack(revision: number): Promise<number> {
    return (await this.#store.transact({ do: [{ kind: 'restore', key: folder, revision }] })).revision;
  }

  onChange(listener: (names: readonly string[], settings: Settings) => void): void {
    this.#listeners.push(listener);
  }

  async #follow(): Promise<never> {
    for (;;) {
      try {
        const changes = await this.#watch.next();
        this.#update(changes.map(({ key, value }) => [key, value]));
      } catch (error) {
        if (!(error instanceof Compacted)) throw error;
        await this.#startAgain();
      }
    }
  }

  /** Replaces the copy, because the changes since then are no longer known. */
  async #startAgain(): Promise<void> {
    const contents = await answerOf(this.#store.list(folder));
    if (contents === undefined) return;
    this.#watch = this.#store.watch(folder, contents.revision);
    const removed = [...this.#values.keys()].map((name) => [folder + name, null] as const);
    this.#update([...removed, ...contents.items.map(({ key, value }) => [key, value] as const)]);
  }

  #update(changes: readonly (readonly [key: string, value: Value])[]): void {
    const names = new Set<string>();
    for (const [key, value] of changes) {
      const name = key.slice(folder.length);
      names.add(name);
      if (value === null) this.#values.delete(name);
      else this.#values.set(name, value);
    }
    for (const listener of this.#listeners) listener([...names], this.current());
  }
}
