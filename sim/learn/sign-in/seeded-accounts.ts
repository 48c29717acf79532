/** Guesses how to log in to the accounts that a project's seeds have created in the simulated database. */
import { readdirSync } from 'node:fs';
import { parseEnv } from 'node:util';
import { foldersBelow, isFile, textIn } from '../../project/commands/files.ts';
import { isPassword } from '../requests/names.ts';
import type { ServiceProbe } from '../requests/reaction.ts';

export interface SeededAccount {
  /** Its address and its user name, as far as they are known. */
  readonly names: readonly string[];
  readonly password: string;
}

export interface ProjectPasswords {
  readonly mentioned: readonly string[];
  /** The values in `.env`. A program may print or store them, but they must not get into the scenario that way. */
  readonly secrets: readonly string[];
}

const passwordsIn = (text: string): string[] =>
  [
    ...text.matchAll(
      /(?:password\w*["']?\s*(?:[:=]|\?\?|\|\|)|(?:hash|crypt|make|md5|sha|digest)\w*\()\s*["'`]([^"'`\s$][^"'`\s]{2,40})["'`]/gi,
    ),
    ...text.matchAll(
      /(?:password\W{0,3}(?::|\bis\b)|password(?= [`'"])|(?:@[\w.]+|admin|`)\W{0,3}[/|](?= |`))[\s*`'"]*([^\s*`'",;()]{4,40})/gi,
    ),
  ].map(([, password]) => password!);

/** The passwords that the seeds and the README in the working directory mention. The database only has their hashes. */
export function passwordsInProject(): ProjectPasswords {
  const files = foldersBelow('.', 5)
    .flatMap((folder) => readdirSync(folder).map((name) => `${folder}/${name}`))
    .filter(
      (file) =>
        /(seed|fixture|migrat|admin|schema|init).*\.([cm]?[jt]s|sql|json)$|readme\.md$/i.test(file) &&
        isFile(file),
    )
    .sort((left, right) => Number(/seed/i.test(right)) - Number(/seed/i.test(left)));
  return {
    mentioned: [...new Set(files.slice(0, 200).flatMap((file) => passwordsIn(textIn(file))))],
    secrets: ['.env', '.env.local'].flatMap((file) => Object.values(parseEnv(textIn(file))).map(String)),
  };
}

const guessesMax = { accounts: 2, passwords: 8 };

/** Administrators come first. */
export function seededAccounts(
  { columns, env, banner }: ServiceProbe,
  { mentioned, secrets }: ProjectPasswords,
): SeededAccount[] {
  const isPublic = (text: string) =>
    !secrets.some((secret) => secret.startsWith(text)) || Object.values(env).includes(text);
  const settings = Object.entries(env).filter(
    ([name]) => !/DB|DATABASE|PG|POSTGRES|REDIS|SMTP|^E?MAIL/.test(name),
  );
  const valuesOf = (pattern: RegExp) =>
    settings.flatMap(([name, value]) => (pattern.test(name) ? value : []));
  const tables = new Set(
    columns.filter(({ table, name }) => isPassword(name) || /users?$/i.test(table)).map(({ table }) => table),
  );
  const rows = [...tables].flatMap((table) => {
    const all = columns.filter((column) => column.table === table);
    return all[0]!.samples.map((_, at) => ({
      names: all.flatMap(({ name, samples }) =>
        /^(e_?mail\w*|user_?name|login|identifier)$/i.test(name) && typeof samples[at] === 'string'
          ? (samples[at] as string)
          : [],
      ),
      isAdmin: all.some(({ name, samples }) =>
        /admin|owner/i.test(samples[at] === true ? name : String(samples[at])),
      ),
    }));
  });
  const accounts = [
    valuesOf(/(ADMIN|OWNER|ROOT|AUTH|USER).*(EMAIL|USER(NAME)?|LOGIN)$/),
    ...rows
      .sort((left, right) => Number(right.isAdmin) - Number(left.isAdmin))
      .map(({ names }) => names.filter((name) => !name.includes('@') || isPublic(name))),
  ];
  const known = [
    ...new Set([...valuesOf(/PASS(WORD)?$/), ...passwordsIn(banner).filter(isPublic), ...mentioned]),
  ].slice(0, guessesMax.passwords);
  return accounts
    .filter(({ length }) => length > 0)
    .slice(0, guessesMax.accounts)
    .flatMap((names) =>
      [...new Set([...known, names[0]!.split('@')[0]!, 'password'])].map((password) => ({ names, password })),
    );
}
