/**
 * Lists the commands of a shell script, or of the examples in a README, without running anything. Loops over fixed values are unrolled, and
 * variables are filled in. Whatever needs more of a shell is listed as it stands.
 */
import { joinPath } from '../../platform/paths.ts';
import { isFolder } from '../../programs/commands/files.ts';
import { splitLine } from '../../programs/process/children/shell.ts';

export interface ListedCommand {
  /** The words of the command, still quoted, preceded by an assignment for each variable that the script has exported. */
  readonly words: readonly string[];
  /** Where it runs, relative to the working directory. */
  readonly folder: string;
}

const loop = /\bfor (\w+) in ([^;\n]+)[;\s]+do\b((?:(?!\bfor \w+ in )[\s\S])*?)\bdone\b/;
const assignment = /^(\w+)=(["']?)(.*)\2$/s;
const valuesMax = 12;

export const unquoted = (word: string): string =>
  word.replace(
    /'([^']*)'|"((?:\\.|[^"\\])*)"|\\(.)/gs,
    (_, single, double, escaped) => single ?? escaped ?? double.replace(/\\(["\\$])/g, '$1'),
  );

/** @param base the folder of the script. A `cd` that leads nowhere from the current folder is tried from there, as in a new terminal. */
export function commandsOf(script: string, base: string): ListedCommand[] {
  const variables = new Map<string, string>();
  const exported = new Set<string>();
  const commands: ListedCommand[] = [];
  let folder = base;
  const follow = (text: string): void => {
    const found = loop.exec(text);
    const [whole = '', name, list = '', body = ''] = found ?? [];
    const index = found?.index ?? text.length;
    // Sums may contain spaces, so they are closed up before the text is split into words.
    const before = text.slice(0, index).replace(/\$\(\(.*?\)\)/g, (sum) => sum.replaceAll(' ', ''));
    for (const command of splitLine(before)) perform(command.words.map((word) => filled(word, variables)));
    if (name === undefined) return;
    for (const value of valuesOf(filled(list, variables)).slice(0, valuesMax)) {
      variables.set(name, value);
      follow(body);
    }
    follow(text.slice(index + whole.length));
  };
  const perform = (words: readonly string[]): void => {
    const [first = '', ...rest] = words.map((word) => word.replace(/^\$env:/, ''));
    const isExport = first === 'export' || first === 'set' || words[0]?.startsWith('$env:');
    if (first === 'cd') {
      const path = unquoted(rest[0] ?? '.');
      folder =
        [joinPath(folder, path), joinPath(base, path)].find((to) => isFolder(to) && !to.startsWith('..')) ??
        folder;
    } else if (isExport || words.every((word) => assignment.test(word))) {
      for (const [, name, , value] of [first, ...rest].flatMap((word) =>
        assignment.test(word) ? [assignment.exec(word)!] : [],
      )) {
        variables.set(name!, value!);
        if (isExport) exported.add(name!);
      }
    } else {
      const assignments = [...exported].map((name) => `${name}=${JSON.stringify(variables.get(name))}`);
      commands.push({
        words: [...assignments, ...words.filter((word) => !/^(nohup|then|else)$/.test(word))],
        folder,
      });
    }
  };
  follow(script.replace(/\\\r?\n/g, ' ').replace(/^\s*[$>] /gm, ''));
  return commands;
}

/** The values of `1 2 3`, `{1..3}` or `$(seq 1 3)`. */
function valuesOf(list: string): string[] {
  const [, from = '1', to] = /^(?:\{|\$\(seq )(?:(\d+)(?:\.\.| ))?(\d+)[})]/.exec(list) ?? [];
  if (to === undefined) return list.trim().split(/\s+/).map(unquoted);
  const length = Math.min(valuesMax, Number(to) - Number(from) + 1);
  return Array.from({ length }, (_, at) => String(Number(from) + at));
}

/** Fills in `$name`, `${name}`, `${name:-default}`, and sums such as `$((3000+i))`. */
function filled(word: string, variables: ReadonlyMap<string, string>): string {
  if (word.startsWith("'")) return word;
  const lookUp = (name: string) => variables.get(name) ?? name;
  return word
    .replace(
      /\$\{(\w+)(?::?-([^}]*))?\}|\$(\w+)/g,
      (whole, braced, fallback, bare) => variables.get(braced ?? bare) ?? fallback ?? whole,
    )
    .replace(/\$\(\(([\w+*-]+)\)\)/g, (_, sum: string) =>
      String(
        (sum.replace(/[a-z_]\w*/gi, lookUp).match(/-?[\w*]+/g) ?? [])
          .map((term) => term.split('*').reduce((product, factor) => product * Number(factor), 1))
          .reduce((total, term) => total + term, 0),
      ),
    );
}
