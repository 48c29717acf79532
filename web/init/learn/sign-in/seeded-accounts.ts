/** Guesses how to log in to the accounts that a project's seeds have created in the simulated database. */
import { readdirSync } from 'node:fs';
import { parseEnv } from 'node:util';
import { type Guess, guesses } from '../../../../sim/http/guesses.ts';
import { foldersBelow, isFile, textIn } from '../../../../sim/programs/commands/files.ts';
import type { ServiceInspector } from '../requests/reaction.ts';
import { userTables } from './user-rows.ts';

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
  [guesses.passwordInCode, guesses.passwordInProse].flatMap((guess) =>
    guess.matchesIn(text).map(([, password]) => password!),
  );

/** The passwords that the seeds and the README in the working directory mention. The database only has their hashes. */
export function passwordsInProject(): ProjectPasswords {
  const all = foldersBelow('.', 5).flatMap((folder) =>
    readdirSync(folder).map((name) => `${folder}/${name}`),
  );
  const files = [...all.filter(guesses.seedingFile.test), ...all.filter(guesses.accountsFile.test)].filter(
    isFile,
  );
  return {
    mentioned: [...new Set(files.slice(0, 200).flatMap((file) => passwordsIn(textIn(file))))],
    secrets: ['.env', '.env.local'].flatMap((file) => Object.values(parseEnv(textIn(file))).map(String)),
  };
}

const guessesMax = { accounts: 2, passwords: 8 };

/** The combinations of account and password that are worth trying, with administrators first. */
export function seededAccounts(
  { columns, env, banner }: ServiceInspector,
  { mentioned, secrets }: ProjectPasswords,
): SeededAccount[] {
  const isPublic = (text: string) =>
    !secrets.some((secret) => secret.startsWith(text)) || Object.values(env).includes(text);
  const settings = Object.entries(env).filter(([name]) => !guesses.foreignLogin.test(name));
  const valuesOf = (guess: Guess) => settings.flatMap(([name, value]) => (guess.test(name) ? value : []));
  const tables = new Set([
    ...columns.filter(({ name }) => guesses.password.test(name)).map(({ table }) => table),
    ...userTables(columns).slice(0, 1),
  ]);
  const rows = [...tables].flatMap((table) => {
    const all = columns.filter((column) => column.table === table);
    return all[0]!.samples.map((_, at) => ({
      names: all.flatMap(({ name, samples }) =>
        (guesses.email.test(name) || guesses.userName.test(name)) && typeof samples[at] === 'string'
          ? (samples[at] as string)
          : [],
      ),
      isAdmin: all.some(({ name, samples }) =>
        guesses.admin.test(samples[at] === true ? name : String(samples[at])),
      ),
    }));
  });
  const accounts = [
    valuesOf(guesses.adminLogin),
    ...rows
      .sort((left, right) => Number(right.isAdmin) - Number(left.isAdmin))
      .map(({ names }) => names.filter((name) => !name.includes('@') || isPublic(name))),
  ];
  const known = [
    ...new Set([
      ...valuesOf(guesses.passwordVariable),
      ...passwordsIn(banner).filter(isPublic),
      ...mentioned,
    ]),
  ].slice(0, guessesMax.passwords);
  return accounts
    .filter(({ length }) => length > 0)
    .slice(0, guessesMax.accounts)
    .flatMap((names) =>
      [...new Set([...known, names[0]!.split('@')[0]!, 'password'])].map((password) => ({ names, password })),
    );
}
