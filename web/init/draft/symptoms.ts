/** Watches a trial for the facts that explain why a service fails as a whole. */

import { propertiesOf } from '../../../sim/check/plain.ts';
import type { Access } from '../../../sim/engine/world/programs/accesses.ts';
import type { World } from '../../../sim/engine/world/world.ts';
import { guesses } from '../../../sim/http/guesses.ts';

/** An address that a program failed to connect to. */
export interface Unreached {
  /** Set if the name is unknown. */
  readonly host?: string;
  /** Set if the connection was refused. */
  readonly port?: number;
  /** The machine of the program, and the variable that holds the address. Its value may come from `.env`, and be private. */
  readonly entry: string;
  readonly variable: readonly [name: string, value: string] | undefined;
}

export interface Symptoms {
  readonly unreached: Unreached[];
  /**
   * The latest error about a missing table. It is cleared if it occurred outside a request and the program then writes successfully, since
   * migration tools often begin by querying a missing table.
   */
  missingTable?: {
    readonly entry: string;
    readonly store: Access['store'];
    readonly message: string;
    readonly isOfRequest: boolean;
  };
}

/** Whether a statement failed because a table is missing. SQLite has no separate error code for this, so its message is checked. */
const lacksTable = ({ error, store }: Access): boolean =>
  error?.code === '42P01' || (store === 'sqlite' && String(error?.message).startsWith('no such table'));

/**
 * Finds the environment variable whose value contains the host or port. A value that is a plain word could also be a driver or user name,
 * so it only counts if the variable's name suggests an address.
 */
export const holderOf = (
  env: object,
  { host, port }: Pick<Unreached, 'host' | 'port'>,
): Unreached['variable'] =>
  Object.entries(env).find(
    ([name, value]) =>
      (!/^[a-z]+$/i.test(value) || guesses.addressVariable.test(name)) &&
      String(value)
        .toLowerCase()
        .split(/[\w+]+:\/\/(?:[^/]*@)?|\/[^,? ]*|[:@,?= ]/)
        .includes(host ?? String(port)),
  );

/** Adds what a run shows to `symptoms`. */
export function watchSymptoms(world: World, symptoms: Symptoms): void {
  const { accesses, inspectors } = world.programs;
  const variables = new Map<string, () => object>();
  inspectors.push({
    started: ({ host, builtin }) =>
      variables.set(host, () => propertiesOf(propertiesOf(builtin('process')).env)),
    unreached(machine, address) {
      if (symptoms.unreached.some(({ host, port }) => host === address.host && port === address.port)) return;
      const variable = holderOf(variables.get(machine)?.() ?? {}, address);
      symptoms.unreached.push({ ...address, entry: world.machine(machine).entry, variable });
    },
  });
  accesses.subscribe((access) => {
    const { host, store, error, task, writes } = access;
    const isOfRequest = task.operation !== undefined;
    if (symptoms.missingTable?.isOfRequest) return;
    if (lacksTable(access))
      symptoms.missingTable = {
        entry: world.machine(host).entry,
        store,
        message: error!.message,
        isOfRequest,
      };
    else if (
      store === symptoms.missingTable?.store &&
      world.machine(host).entry === symptoms.missingTable.entry &&
      writes.length > 0 &&
      error === undefined
    )
      delete symptoms.missingTable;
  });
}
