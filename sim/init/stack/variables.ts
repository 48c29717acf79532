/** The variables that a member of a stack gets from env files and from its own code. */
import { readdirSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { guesses } from '../../http/guesses.ts';
import { joinPath } from '../../platform/paths.ts';
import { sha256 } from '../../platform/program-hash.ts';
import { isFile, isFolder, textIn } from '../../programs/commands/files.ts';
import type { Code } from '../reading/code.ts';
import { asApplication, asCompose } from '../reading/env-file.ts';
import { confidential, plausibleValue, settingOf } from '../reading/environment.ts';
import type { KnownVariables } from '../reading/interpolation.ts';
import type { EnvironmentVariables } from '../reading/scripts.ts';
import { mentions, variablesWhere } from './member.ts';

/** A host without a domain, perhaps with a scheme, a port, and a path that is too plain to be a token. */
const localAddress =
  /^(\w+:\/\/)?([\w-]+|127\.0\.0\.1|0\.0\.0\.0|host\.docker\.internal)(:\d+)?(\/([a-z-]{0,15}|v?\d))*$/;

const databaseUrl =
  /^((?:postgres(?:ql)?|rediss?):\/\/)(?:([\w-]*).*@)?([\w.-]*)((?::\d+)?(?:\/[\w-]*)?(?:\?schema=\w+)?)/;

/** Replaces the name of a remote host with a hash. That keeps it private, and still shows whether two applications share the server. */
const publicHost = (host: string): string =>
  localAddress.test(host) ? host : `remote-${sha256(host).slice(0, 8)}`;

/**
 * A version of a private env value that is safe to write into a scenario, or undefined if there is none. Local addresses are kept, since
 * applications need them to find each other. Secrets are replaced with made-up values.
 */
export function publicForm(name: string, value: string): string | undefined {
  const setting = settingOf(name, value) ?? '';
  const [, scheme, user, host, rest] = databaseUrl.exec(value) ?? [];
  if (host !== undefined)
    return `${scheme}${user && host === publicHost(host) ? `${user}@` : ''}${publicHost(host)}${rest}`;
  if (setting.endsWith(' host')) return publicHost(value);
  const isAddress =
    value.split(',').every((part) => localAddress.test(part)) &&
    (value.includes('://') || name.endsWith('HOST') || (value.includes(':') && !confidential.test(name)));
  if (isAddress) return value;
  if (confidential.test(name) && !name.endsWith('PORT')) return plausibleValue(name, undefined, []);
  return (setting === '' ? /^(\d{0,5}|true|false)$/ : /^[\w-]*$/).test(value) ? value : undefined;
}

/** The variables of an env file: all of them for an example such as `.env.example`, and otherwise only their public forms. */
export function variablesInFile(file: string, parse = asApplication): EnvironmentVariables {
  const all = parse(textIn(file));
  if ([basename(file), file.slice(file.lastIndexOf('.env'))].some(guesses.exampleFile.test)) return all;
  return Object.fromEntries(
    Object.entries(all).flatMap(([name, value]) => {
      const form = publicForm(name, value);
      return form === undefined ? [] : [[name, form]];
    }),
  );
}

/** The variables of a file that a program only gets by reading the file itself. */
export function withheldIn(file: string, parse = asApplication): string[] {
  const repeated = variablesInFile(file, parse);
  return Object.keys(parse(textIn(file))).filter((name) => !(name in repeated));
}

const examplesIn = (folder: string): string[] =>
  (isFolder(folder) ? readdirSync(folder) : [])
    .sort()
    .filter((name) => guesses.exampleFile.test(name) && isFile(joinPath(folder, name)))
    .slice(0, 1);

/** From the example of a `.env` in a folder, from `.env` itself, and from the files that override it during development. */
export function variablesInFolder(folder: string): EnvironmentVariables {
  const names = [...examplesIn(folder), '.env', '.env.development', '.env.local'];
  return Object.assign({}, ...names.map((name) => variablesInFile(joinPath(folder, name))));
}

/**
 * What Compose fills in from an env file. The example in its folder supplies what is missing or private.
 * @param standIn the file that is read in its place
 */
export function composeVariablesIn(envFile: string, standIn: string): KnownVariables {
  const folder = dirname(envFile);
  const files = [standIn, ...examplesIn(folder).map((name) => joinPath(folder, name)), envFile];
  return {
    values: Object.assign({}, ...files.map((file) => variablesInFile(file, asCompose()))),
    withheld: withheldIn(standIn, asCompose()),
  };
}

/**
 * The variables that an application gets from the env files at the root and in its own folder. The root's files are shared by all applications, so
 * each application only takes the variables that its code mentions, and never `PORT`.
 */
export const surroundingVariables = (folder: string, code: Code): EnvironmentVariables => ({
  ...variablesWhere(variablesInFolder('.'), (name) => name !== 'PORT' && mentions(code, name)),
  ...(folder !== '.' && variablesInFolder(folder)),
});

/** What the code falls back on, as in `env.PORT ?? 3001`, `{ PORT = 3001 } = env`, `get('PORT', 3001)` and `PORT: z.number().default(3001)`. */
export function defaultsIn({ source }: Pick<Code, 'source'>): EnvironmentVariables {
  const ways = [
    /\benv(?:\.|\[["'])([A-Z][A-Z\d_]*)(?:["'\])!]|, 10)*\s*(?:\|\||\?\?)/,
    /[{,]\s*([A-Z][A-Z\d_]*)\s*=/,
    /\(\s*["']([A-Z][A-Z\d_]*)["']\s*(?:,|\)\s*(?:\|\||\?\?))/,
    /\b([A-Z][A-Z\d_]*):[^\n:]*\bdefault[(:]/,
  ];
  const literal = /\s*(?:["'`]([^"'`\s$]+)["'`]|(\d+))/;
  return Object.fromEntries(
    ways
      .flatMap((way) => [...source.matchAll(new RegExp(way.source + literal.source, 'g'))])
      .map(([, name, text, number]) => [name, text ?? number]),
  );
}
