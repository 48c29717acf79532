/** Finds the one cause for which a service does not start or nearly all its routes fail, and the change to its machines that cures it. */

import { insistsOnSsl, lastWordsOf } from '../../../reports/words/known-errors.ts';
import { isCommand } from '../../../sim/engine/scenario/machines/command.ts';
import { guesses } from '../../../sim/http/guesses.ts';
import {
  type Database,
  databasesFor,
  plausibleValue,
  pointedAt,
  serviceAt,
  usualDatabases,
} from '../../../sim/init/reading/environment.ts';
import type { Unreached } from './symptoms.ts';
import type { StartResult } from './tried.ts';
import type { Trouble } from './trouble-text.ts';

/**
 * Counts how the attempts to call the routes went. Routes that use no stored data, or that lack something another route must create, are
 * left out because they say nothing about the service's health.
 */
export interface RouteFates {
  readonly working: number;
  /** How many were answered with a refusal of their input or their sender. */
  readonly rejected: number;
  /** The error detail for each route that failed with a server error or needed an unsupported feature. */
  readonly failures: readonly string[];
}

/** The entries of `machines`, as the scenario has them. */
export type WrittenMachines = Readonly<
  Record<
    string,
    Partial<Pick<Database, 'service' | 'user' | 'database'>> & {
      readonly run?: string;
      readonly env?: object;
      readonly init?: unknown;
    }
  >
>;

/** The threshold for "nearly all": the failing routes must outnumber the others by at least this factor. */
const majority = 3;

/** Whether a migration command preserves existing data. Only such a command may be added to `run`, which is repeated on every restart. */
export const keepsData = (migration: string): boolean => !guesses.resetScript.test(migration);

export const afterMigration = (migration: string, run: string): string =>
  `${migration} && ${isCommand(run) ? run : `node ${run.includes(' ') ? JSON.stringify(run) : run}`}`;

/** @param migrations gives the commands that may create the tables */
export function troubleOf(
  { entry, port, symptoms, health, unset = [], unsupported }: StartResult,
  { working, rejected, failures }: RouteFates,
  machines: WrittenMachines,
  migrations: (store: string, machine: string) => readonly string[],
): Trouble | undefined {
  const hasStarted = port !== undefined;
  if (entry === undefined || (hasStarted && failures.length + rejected < Math.max(1, majority * working)))
    return undefined;
  const extent = !hasStarted ? 'start' : working === 0 ? 'all' : 'most';
  const databases = Object.entries(machines).flatMap(
    ([name, { service, user = 'postgres', database = 'postgres' }]) =>
      service ? [{ name, service, user, database, init: [] }] : [],
  );
  const databasesOf = (program: string) => databasesFor(machines[program]?.env ?? {}, databases);
  const { missingTable, unreached = [] } = symptoms ?? {};
  if (
    missingTable !== undefined &&
    (missingTable.isOfRequest || (!hasStarted && missingTable.entry === entry))
  ) {
    const { store, message: detail, entry: asker } = missingTable;
    const name =
      store === 'sqlite' ? asker : databasesOf(asker).find(({ service }) => service === store)!.name;
    const { run = '', init = [] } = machines[name]!;
    const steps = [init].flat();
    const migration = migrations(store, name)
      .filter((command) => store !== 'sqlite' || keepsData(command))
      .find((command) => !run.includes(command) && !steps.includes(command));
    const step = migration ?? 'npm run migrate';
    const change = store === 'sqlite' ? { run: afterMigration(step, run) } : { init: [...steps, step] };
    return {
      extent,
      detail,
      cause: { kind: 'tables', store, isExample: !migration },
      cure: { [name]: change },
    };
  }
  const refusal =
    hasStarted && failures.length === 0
      ? undefined
      : [...failures, ...(health ? lastWordsOf(health) : [])].find(insistsOnSsl);
  if (refusal !== undefined) return { extent, detail: refusal.trim(), cause: { kind: 'ssl' } };
  if (hasStarted && failures.length < Math.max(1, majority * working)) return undefined;
  const alike = failures.map((detail) => failures.filter((other) => other === detail));
  const [detail, ...repeats] = alike.sort((left, right) => right.length - left.length)[0] ?? [];
  const words = failures.join(' ').split(/\W+/);
  const named = unset.filter((name) =>
    hasStarted && words.includes(name)
      ? name.length > 3
      : health?.unset?.some((other) => other.name === name && other.isMentioned),
  );
  // Ignore unreachable addresses other than databases if an error names an unset variable, which is the likelier cause, or if the diagnosis
  // of the failed start already names the external host.
  const addresses = unreached.filter(
    (address) => serviceOf(address) || (named.length === 0 && (hasStarted || !unsupported)),
  );
  const address = addresses.find(serviceOf) ?? addresses.find(({ variable }) => variable) ?? addresses[0];
  if (address !== undefined && (serviceOf(address) || failures.length > rejected || !hasStarted))
    return { extent, detail, ...connectionTrouble(address, databasesOf(address.entry)) };
  if (detail === undefined) return undefined;
  const isAlike =
    repeats.length + 1 >= majority * (working + rejected + failures.length - repeats.length - 1);
  if (named.length === 0 && !isAlike) return undefined;
  const env = Object.fromEntries(
    named.map((name) => [name, plausibleValue(name, undefined, databasesOf(entry))]),
  );
  return named.length > 0
    ? { extent, detail, cause: { kind: 'variables', names: named }, cure: { [entry]: { env } } }
    : {
        extent,
        detail,
        cause: { kind: 'error', entry, unset: health?.unset?.map(({ name }) => name) ?? [] },
      };
}

const serviceOf = ({ port, variable = ['', ''] }: Unreached) =>
  serviceAt(...variable) ?? serviceAt('', `:${port}`);

function connectionTrouble(
  address: Unreached,
  databases: readonly Database[],
): Pick<Trouble, 'cause' | 'cure'> {
  const { host, port, entry, variable: [variable, value = ''] = [] } = address;
  const service = serviceOf(address);
  const cause = { kind: 'address', host, port, variable, service } as const;
  if (service === undefined) return { cause };
  const existing = databases.find((database) => database.service === service);
  const database = existing ?? usualDatabases[service];
  const cure = {
    ...(variable && { [entry]: { env: { [variable]: pointedAt(database, value) } } }),
    ...(!existing && { [database.name]: { service } }),
  };
  return { cause, ...(Object.keys(cure).length > 0 && { cure }) };
}
