/** The variables in the text of an env file, as an application reads it, and as Compose does. */
import { parseEnv } from 'node:util';
import { filledIn, interpolated } from './interpolation.ts';
import type { EnvironmentVariables } from './scripts.ts';

export type EnvFileParser = (text: string) => EnvironmentVariables;

/** As with dotenv and its expansion. */
export const asApplication: EnvFileParser = (text) => {
  const written = parseEnv(text) as EnvironmentVariables;
  return Object.fromEntries(Object.entries(written).map(([name, value]) => [name, filledIn(value, written)]));
};

const assignment =
  /^[ \t]*(?:export[ \t]+)?([\w.[\]-]+)[ \t]*(?:$|[=:][ \t]*(?:'((?:\\[\s\S]|[^\\'])*)'|"((?:\\[\s\S]|[^\\"])*)"|(.*)))/gm;

const escapes: Readonly<Record<string, string>> = {
  n: '\n',
  r: '\r',
  t: '\t',
  '"': '"',
  '\\': '\\',
  $: '$$',
};

/**
 * As Compose reads `.env` and `env_file`: line by line, so that a value only sees earlier ones, and with no variables in single quotes.
 * @param outer the variables of the project, which take precedence in values, and give a name without a value its own
 */
export const asCompose =
  (outer: EnvironmentVariables = {}): EnvFileParser =>
  (text) => {
    const all: Record<string, string> = {};
    const filled = (value: string) => interpolated(value, { values: { ...all, ...outer } });
    for (const [, name = '', single, double, plain] of text.matchAll(assignment)) {
      if (single !== undefined) all[name] = single.replaceAll("\\'", "'");
      else if (double !== undefined)
        all[name] = filled(double.replace(/\\(.)/g, (whole, sign) => escapes[sign] ?? whole));
      else if (plain !== undefined) all[name] = filled(plain.split(' #')[0]!.trimEnd());
      else if (Object.hasOwn(outer, name)) all[name] = outer[name]!;
    }
    return all;
  };

/** As Compose reads an `env_file` with `format: raw`: quotes and dollar signs are part of the value. */
export const asRaw: EnvFileParser = (text) =>
  Object.fromEntries([...text.matchAll(/^[ \t]*([^\s#=]+)=(.*)/gm)].map(([, name, value]) => [name, value]));
