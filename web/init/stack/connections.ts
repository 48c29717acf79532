/** Finds out to which databases a member of a stack connects, and by which variables. */

import { guesses, wordsOf } from '../../../sim/http/guesses.ts';
import { findDatabases, serviceOfImage } from '../../../sim/init/reading/databases.ts';
import { type Database, settingOf, usualPorts } from '../../../sim/init/reading/environment.ts';
import type { ComposeService } from '../../../sim/init/stack/compose-services.ts';
import { mentions, type StackMember, within } from '../../../sim/init/stack/member.ts';
import { defaultsIn } from '../../../sim/init/stack/variables.ts';
import { isAt, isLocalHost, isNamedAfter } from './addresses.ts';

export interface DatabaseUse {
  readonly member: StackMember;
  readonly service: Database['service'];
  readonly container: ComposeService | undefined;
  /** Equal for all uses of one database. */
  readonly key: string;
  readonly login: Pick<Database, 'user' | 'database'>;
  /** The variables that describe the connection, with their values in the project. */
  readonly variables: readonly Variable[];
}

type Variable = readonly [name: string, value: string];

/** The user and the database that the image of Postgres creates. */
export function firstLogin(container: ComposeService | undefined): { user: string; database: string } {
  const user = container?.env.POSTGRES_USER || 'postgres';
  return { user, database: container?.env.POSTGRES_DB || user };
}

export function usesOf(member: StackMember, containers: readonly ComposeService[]): DatabaseUse[] {
  const { code, folder, program } = member;
  const env = { ...defaultsIn(code), ...program.env };
  const clients = within(folder, () => findDatabases(code, [], env)).map(({ service }) => service);
  return (['postgres', 'redis'] as const).flatMap((service) => {
    const servers = containers.filter(({ base }) => serviceOfImage(base) === service);
    const all = connectionsAmong(Object.entries(env), service);
    // Services often share one list of variables, of which each reads its own.
    const read = all.filter((variables) =>
      variables.some(
        (variable) => prefixOf(variable) === prefixOf(variables[0]!) && mentions(code, variable[0]),
      ),
    );
    const named = (read.length > 0 ? read : all).filter(([first]) => isNamedAfter(first![0], member.name));
    const isNeeded = clients.includes(service) || (read.length > 0 && servers.length > 0);
    const chosen = read.length > 0 ? new Set([...named, ...read]) : named.length > 0 ? named : [all[0] ?? []];
    return isNeeded ? [...chosen].map((variables) => useOf(member, service, variables, servers)) : [];
  });
}

/**
 * The variables of each connection. Those with the same prefix belong together, as `ORDERS_DB_HOST` and `ORDERS_DB_NAME` do, and those
 * without a prefix complete a connection that has no address. A database for the project's own tests is not needed.
 */
function connectionsAmong(variables: readonly Variable[], service: Database['service']): Variable[][] {
  const groups = new Map<string, Variable[]>();
  for (const [name, value] of variables) {
    if (!settingOf(name, value)?.startsWith(service) || guesses.notProgram.test(wordsOf(name))) continue;
    const prefix = prefixOf([name, value]);
    groups.set(prefix, [...(groups.get(prefix) ?? []), [name, value]]);
  }
  const has = (group: readonly Variable[], ...parts: string[]) =>
    parts.some((part) => partIn(group, part) !== undefined);
  const general = groups.get('') ?? [];
  const partial = [...groups.values()].filter((group) => group !== general && !has(group, 'url', 'host'));
  return [...groups.values()]
    .filter((group) => group !== general || partial.length === 0 || has(general, 'url', 'database'))
    .map((group) => (partial.includes(group) ? [...group, ...general] : group));
}

const prefixOf = ([name]: Variable): string =>
  settingOf(name) ? name.slice(0, guesses.databaseVariable.matchesIn(name)[0]?.index) : name;

const partIn = (variables: readonly Variable[], part: string): string | undefined =>
  variables.find(([name, value]) => value !== '' && settingOf(name, value)?.endsWith(` ${part}`))?.[1];

function useOf(
  member: StackMember,
  service: Database['service'],
  variables: readonly Variable[],
  servers: readonly ComposeService[],
): DatabaseUse {
  // What the project sets counts for more than what the code falls back on.
  const given = variables.filter(([name]) => name in member.program.env);
  const part = (name: string) => partIn(given, name) ?? partIn(variables, name);
  const inCode = new RegExp(`\\b${service}(ql)?://[\\w:@./-]+`).exec(member.code.source)?.[0];
  const address =
    partIn(given, 'url') ?? partIn(given, 'host') ?? part('url') ?? part('host') ?? inCode ?? '';
  const [, user, host = '', inUrl, database] =
    /^(?:\w+:\/\/(?:([\w-]*).*@)?)?([\w.-]*)(?::(\d+))?(?:\/([\w-]+))?/.exec(address)!;
  const port = Number(inUrl ?? part('port') ?? usualPorts[service]);
  const container =
    servers.find((server) => isAt(server, host, port)) ??
    servers.find(({ name }) => member.dependencies.includes(name)) ??
    servers.find(({ name }) => isNamedAfter(name, member.name)) ??
    (servers.length === 1 ? servers[0] : undefined);
  const first = firstLogin(container);
  const login =
    service === 'redis'
      ? {}
      : {
          user: user || (part('user') ?? first.user),
          database: database ?? part('database') ?? first.database,
        };
  // Without any address, each package is taken to have its own Postgres, and all to share one Redis.
  const isUnknown = service === 'postgres' && host === '' && part('database') === undefined;
  const server = container?.name ?? (isUnknown ? member.folder : `${isLocalHost(host) ? '' : host}:${port}`);
  return { member, service, container, login, variables, key: `${service} ${server} ${login.database}` };
}
