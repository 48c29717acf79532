/** The environment variables that lead a program to simulated databases. */

import { databaseSettings, guesses, suggestedBy, variableValues } from '../../http/guesses.ts';
import type { EnvironmentVariables } from './scripts.ts';

export interface Database {
  /** The name of the database's machine. */
  readonly name: string;
  readonly service: 'postgres' | 'redis';
  /** Only Postgres has a user and a database. */
  readonly user?: string;
  readonly database?: string;
  readonly init: readonly string[];
  /** What to try in place of `init` if that fails, the likeliest first. */
  readonly alternatives?: readonly (readonly string[])[];
  /** The shell scripts that its container runs when it first starts. They need psql, which is not simulated. */
  readonly shellScripts?: readonly string[];
  /** The first guess for `init`, if it did not work. */
  readonly rejected?: readonly string[];
  /** Whether the scenario gives it `engine: embedded`. */
  readonly isEmbedded?: boolean;
}

/** The machines for a project that names none. */
export const usualDatabases: Readonly<Record<Database['service'], Database>> = {
  postgres: { name: 'db', service: 'postgres', user: 'postgres', database: 'postgres', init: [] },
  redis: { name: 'cache', service: 'redis', init: [] },
};
export const usualPorts = { postgres: 5432, redis: 6379 };

/** What a variable says about a database, such as `postgres host`. Undefined if it is about something else. */
export function settingOf(name: string, value = ''): string | undefined {
  if (/^postgres(ql)?:\/\//.test(value) || name === 'CONNECTION_STRING') return 'postgres url';
  if (/^rediss?:\/\//.test(value)) return 'redis url';
  // As in `DB_CONNECTION=postgres`, which chooses among the connections of a configuration.
  if (name.endsWith('_CONNECTION') && /^\w+$/.test(value)) return undefined;
  const [, prefix, rest = ''] = guesses.databaseVariable.matchesIn(name)[0] ?? [];
  const part = prefix && suggestedBy(databaseSettings, rest)[0];
  return part && `${prefix === 'REDIS' ? 'redis' : 'postgres'} ${part}`;
}

/** The database whose address a variable holds, to judge by its value or else by its name. */
export const serviceAt = (name: string, value: string): Database['service'] | undefined =>
  (['postgres', 'redis'] as const).find(
    (service) =>
      value.split(/(?=:)|\//).includes(`:${usualPorts[service]}`) ||
      ['url', 'host', 'port'].some((part) => settingOf(name, value) === `${service} ${part}`),
  );

/** The databases that a program may use: those that its variables name. If they name no Postgres, or no Redis, all of that kind count. */
export function databasesFor<Named extends Pick<Database, 'name' | 'service'>>(
  env: object,
  databases: readonly Named[],
): Named[] {
  const hosts = Object.values(env).map((value) => /^(?:\w+:\/\/(?:.*@)?)?([\w-]*)/.exec(value)![1]);
  const named = databases.filter(({ name }) => hosts.includes(name));
  return databases.filter(
    (database) => named.includes(database) || named.every(({ service }) => service !== database.service),
  );
}

/**
 * Rewrites an address to point at a simulated database, and drops any password. It keeps its form: a URL, a port, or a host with an
 * optional port and database.
 */
export function pointedAt({ name, service, user, database }: Database, address: string): string {
  const [, scheme, port, path] = /^(?:([\w+]+):\/\/(?:.*@)?)?[^:/?]*(:\d+)?(\/[^?]*)?/.exec(address)!;
  const place = name + (scheme || port ? `:${usualPorts[service]}` : '');
  if (/^\d+$/.test(address)) return String(usualPorts[service]);
  if (service === 'redis')
    return `${scheme ? 'redis://' : ''}${place}${/^\/\d+/.exec(path ?? '')?.[0] ?? ''}`;
  if (scheme === undefined) return place + (path ? `/${database}` : '');
  const schema = /[?&](schema=\w+)/.exec(address)?.[1];
  return `${scheme === 'postgresql' ? scheme : service}://${user}@${place}/${database}${schema ? `?${schema}` : ''}`;
}

/** What a variable must say about a database. An address keeps the form of its example, unless that is a mere placeholder. */
export function settingFor(database: Database, name: string, example = ''): string | undefined {
  const isAddress = /:\/\/|^[\w.-]+:\d+(\/|$)|^(localhost|[\d.]{7,})$/.test(example);
  return isAddress && serviceAt(name, example) === database.service
    ? pointedAt(database, example)
    : settingsOf(database)[settingOf(name, example) ?? ''];
}

/** The values that point a program at a simulated database. No password is needed, and Redis would reject one without a user. */
const settingsOf = ({ name, service, user = '', database = '' }: Database): EnvironmentVariables =>
  service === 'redis'
    ? {
        'redis url': `redis://${name}:6379`,
        'redis host': name,
        'redis port': '6379',
        'redis user': '',
        'redis password': '',
      }
    : {
        'postgres url': `postgres://${user}@${name}:5432/${database}`,
        'postgres host': name,
        'postgres port': '5432',
        'postgres user': user,
        'postgres password': 'unused',
        'postgres database': database,
        'postgres dialect': 'postgres',
        'postgres client': 'pg',
      };

/**
 * Matches the names of variables that hold secrets, but not settings such as TOKEN_TTL. Their values are never copied, since even a number
 * or a word that appears in the code may be the real secret.
 */
export const confidential =
  /SECRET|(KEY|TOKEN|PASS(W(OR)?D|PHRASE|CODE)?|PWD|PIN|SALT|CREDENTIAL)S?(?![A-Z])(?!.*(TTL|EXPIR|LENGTH|ROUNDS|PREFIX|ENABLED))/i;

const isSecret = (name: string): boolean => guesses.secret.test(name) || guesses.passwordVariable.test(name);
/** Long enough for libraries that insist on 32 characters. */
const madeUpSecret = 'made-up-by-skerry-for-simulations';

export interface ApplicationEnvironment {
  readonly env: EnvironmentVariables;
  /** The variables that the program reads without a default, and for which no value was found. */
  readonly unset: readonly string[];
}

/**
 * @param given what the project's examples and scripts set
 * @param code the text of the program
 */
export function environmentOf(
  given: EnvironmentVariables,
  code: string,
  databases: readonly Database[],
): ApplicationEnvironment {
  const reads = variablesRead(code);
  const env: Record<string, string> = {};
  const unset: string[] = [];
  for (const name of new Set([...Object.keys(given), ...reads.keys()])) {
    const setting = settingOf(name, given[name]);
    const isNeeded = reads.get(name) !== 'has a default';
    const value =
      settingAmong(databases, name, given[name]) ??
      override(name, given[name]) ??
      (given[name] || (isNeeded ? madeUp(name) : undefined));
    if (setting?.endsWith(' ssl')) continue;
    if (value !== undefined) env[name] = value;
    else if (reads.get(name) === 'is needed' && name !== 'NODE_ENV') unset.push(name);
  }
  // The simulated servers and clients do without TLS, on which programs tend to insist in production.
  if (env.NODE_ENV === 'production' && guesses.tlsOption.test(code)) env.NODE_ENV = 'development';
  const isNamed = Object.keys(env).some((name) =>
    /^postgres (url|user)$/.test(settingOf(name, env[name]) ?? ''),
  );
  const postgres = isNamed ? undefined : databases.find(({ service }) => service === 'postgres');
  // The client library reads these by itself.
  const implied = postgres && {
    PGHOST: postgres.name,
    PGUSER: postgres.user!,
    PGDATABASE: postgres.database!,
  };
  return { env: { ...implied, ...env }, unset };
}

const settingAmong = (databases: readonly Database[], name: string, example: string | undefined) =>
  databases.map((database) => settingFor(database, name, example)).find((value) => value !== undefined);

const madeUp = (name: string): string | undefined =>
  isSecret(name) || guesses.harmlessVariable.test(name) ? plausibleValue(name, undefined, []) : undefined;

/** The value that a variable must have in a simulation, whatever the project's examples say. Undefined if it needs no special value. */
export function override(name: string, given: string | undefined): string | undefined {
  if (name === 'HOST') return '0.0.0.0';
  // Simulated clients send more requests than the usual limits allow.
  if (guesses.rateLimit.test(name)) return guesses.rateLimit.values[0];
  // The value is probably the name of a container. Replace it, because only a host with a domain gets a mock.
  return guesses.mailHost.test(name) && given && !/^(localhost|[\w-]+\.[\w.-]+)$/.test(given)
    ? guesses.mailHost.values[0]
    : undefined;
}

/** A value for a variable that a program has rejected, or has not found. */
export function plausibleValue(
  name: string,
  rejected: string | undefined,
  databases: readonly Database[],
): string {
  const ofDatabase = settingAmong(databases, name, rejected);
  if (ofDatabase !== undefined) return rejected ?? ofDatabase;
  const usual = name === 'NODE_ENV' ? 'development' : suggestedBy(variableValues, name)[0];
  // Keys for encryption are mostly 32 bytes in hexadecimal.
  if (usual === undefined && isSecret(name))
    return rejected === undefined ? madeUpSecret : '0123456789abcdef'.repeat(4);
  return !rejected || guesses.placeholder.test(rejected) ? (usual ?? 'made-up') : rejected;
}

/** Of the variables that a program has not found, those that it has complained about, or that its code reads without a default. */
export function missedAmong<Unset extends { readonly name: string; readonly isMentioned: boolean }>(
  unset: readonly Unset[],
  code: string,
): Unset[] {
  const reads = variablesRead(code);
  return unset.filter(({ name, isMentioned }) => isMentioned || reads.get(name) === 'is needed');
}

function variablesRead(code: string): Map<string, 'is needed' | 'has a default'> {
  const single = /process\.env(?:\.|\[["'])([A-Z][A-Z\d_]*)["'\])]*\s*(\|\||\?|[=!]=)?/g;
  const listed = [...code.matchAll(/\{([^{}]*)\}\s*=\s*process\.env\b/g)].flatMap(([, names]) => [
    ...names!.matchAll(/(?:^|,)\s*([A-Z][A-Z\d_]*)\s*(=)?/g),
  ]);
  // As in the schemas of envalid, zod and Joi, and in the configuration of NestJS.
  const declared =
    /^\s*([A-Z][A-Z\d_]+): *(?:(?:z|[Jj]oi|yup)\s*\.|(?:str|num|port|bool|url|host|email)\()(.*\b(?:default|optional)\b)?/gm;
  const asked =
    /onfig\w*\s*\.get(?:OrThrow)?(?:<\w+>)?\(\s*["']([A-Z][A-Z\d_]+)["']\s*(,|\)\s*(?:\|\||\?))?/g;
  return new Map(
    [...code.matchAll(single), ...listed, ...code.matchAll(declared), ...code.matchAll(asked)].map(
      ([, name, other]) => [name!, other ? 'has a default' : 'is needed'],
    ),
  );
}
