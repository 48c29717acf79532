/**
 * Lists the commands of a shell script, or of the examples in a README, without running anything. Loops over fixed values are unrolled,
 * functions are expanded, and variables are filled in. Whatever needs more of a shell is listed as it stands.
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

/** `for name in list; do`, or `for ((name = from; name < to; name++)); do`. */
const loopHead =
  /\bfor (?:(\w+) in ([^;\n]+)|\(\( *(\w+) *= *([^;]+); *\3 *(<=?) *([^;]+); *\3\+\+ *\)\))[;\s]+do\b/;
/** A function whose closing brace is indented like its first line, or one that has a single line. */
const definition =
  /^([ \t]*)(?:function +([\w-]+)(?: *\(\))?|([\w-]+) *\(\))\s*\{(?:[ \t\r]*(\n[\s\S]*?)^\1\}|(.*)\}[ \t\r]*$)/gm;
const assignment = /^(\w+)=(["']?)(.*)\2$/s;
const valuesMax = 12;
const commandsMax = 2_000;

export const unquoted = (word: string): string =>
  word.replace(
    /'([^']*)'|"((?:\\.|[^"\\])*)"|\\(.)/gs,
    (_, single, double, escaped) => single ?? escaped ?? double.replace(/\\(["\\$])/g, '$1'),
  );

/** @param base the folder of the script. A `cd` that leads nowhere from the current folder is tried from there, as in a new terminal. */
export function commandsOf(script: string, base: string): ListedCommand[] {
  const variables = new Map<string, string>();
  const exported = new Set<string>();
  const functions = new Map<string, string>();
  const [calling, uncalled] = [new Set<string>(), new Set<string>()];
  const commands: ListedCommand[] = [];
  let folder = base;
  const follow = (text: string): void => {
    const loop = firstLoopIn(text);
    // Sums may contain spaces, so they are closed up before the text is split into words.
    const before = (loop?.before ?? text).replace(/\$\(\(.*?\)\)/g, (sum) => sum.replaceAll(' ', ''));
    for (const command of splitLine(before)) perform(command.words.map((word) => filled(word, variables)));
    if (loop === undefined) return;
    const list = filled(
      loop.list.replace(/\$\(\(.*?\)\)/g, (sum) => sum.replaceAll(' ', '')),
      variables,
    );
    for (const value of valuesOf(list).slice(0, valuesMax)) {
      if (commands.length > commandsMax) break;
      variables.set(loop.name, value);
      follow(loop.body);
    }
    follow(loop.after);
  };
  const call = (name: string, args: readonly string[]): void => {
    calling.add(name);
    uncalled.delete(name);
    follow(
      functions
        .get(name)!
        .replace(/"\$@"|\$(\d)|\$\{(\d)(?::?-([^}]*))?\}/g, (_, bare, braced, fallback = '') => {
          if ((bare ?? braced) === undefined) return args.join(' ');
          const given = args[(bare ?? braced) - 1];
          return given === undefined ? fallback : unquoted(given);
        }),
    );
    calling.delete(name);
  };
  const perform = (words: readonly string[]): void => {
    const [first = '', ...rest] = words.map((word) => word.replace(/^\$env:/, ''));
    const isExport = first === 'export' || first === 'set' || words[0]?.startsWith('$env:');
    if (first === 'cd') {
      const path = unquoted(rest[0] ?? '.');
      folder =
        [joinPath(folder, path), joinPath(base, path)].find((to) => isFolder(to) && !to.startsWith('..')) ??
        folder;
    } else if (functions.has(first)) {
      if (!calling.has(first)) call(first, rest);
    } else if (/^\w+=\(/.test(first)) {
      const [, name, list = ''] = /^(\w+)=\((.*?)\)?$/s.exec(words.join(' '))!;
      const values = valuesOf(list);
      variables.set(`${name}[@]`, values.join(' '));
      variables.set(`!${name}[@]`, [...values.keys()].join(' '));
      for (const [at, value] of values.entries()) variables.set(`${name}[${at}]`, value);
    } else if (isExport || /^(local|readonly)$/.test(first) || words.every((word) => assignment.test(word))) {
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
  const lines = script.replace(/\\\r?\n/g, ' ').replace(/^\s*[$>] /gm, '');
  const main = lines.replace(definition, (_, __, named, plain, block, line) => {
    functions.set(named ?? plain, block ?? line);
    uncalled.add(named ?? plain);
    return '';
  });
  follow(main);
  // A function may be called in a way that is not followed, as in a branch of `case`.
  for (const name of uncalled) call(name, []);
  return commands;
}

/** The first `for` loop, which may contain others, and the text around it. */
function firstLoopIn(text: string) {
  const head = loopHead.exec(text);
  if (head === null) return undefined;
  const [whole, name, list, counter, from, comparison, to] = head;
  const rest = text.slice(head.index + whole.length);
  let depth = 1;
  const end =
    [...rest.matchAll(/(?<=[;&\n]\s*)(do|done)\b/g)].find(([word]) => {
      depth += word === 'do' ? 1 : -1;
      return depth === 0;
    })?.index ?? rest.search(/\bdone\b/);
  if (end < 0) return undefined;
  return {
    before: text.slice(0, head.index),
    name: name ?? counter!,
    list: list ?? `$(seq $((${from})) $((${to}${comparison === '<' ? '-1' : ''})))`,
    body: rest.slice(0, end),
    after: rest.slice(end + 'done'.length),
  };
}

/** The values of `1 2 3`, `{1..3}` or `$(seq 1 3)`. */
function valuesOf(list: string): string[] {
  const [, from = '1', to] = /^(?:\{|\$\(seq )(?:(\d+)(?:\.\.| ))?(\d+)[})]/.exec(list) ?? [];
  if (to === undefined) return list.trim().split(/\s+/).map(unquoted);
  const length = Math.min(valuesMax, Number(to) - Number(from) + 1);
  return Array.from({ length }, (_, at) => String(Number(from) + at));
}

/** Fills in `$name`, `${name}`, `${name:-default}`, `${list[i]}`, and sums such as `$((3000+i))`. */
function filled(word: string, variables: ReadonlyMap<string, string>): string {
  if (word.startsWith("'")) return word;
  const lookUp = (name: string) => variables.get(name) ?? name;
  return word
    .replace(/"(\$\{!?\w+\[@\]\})"/g, '$1')
    .replace(
      /\$\{(\w+)(?::?-([^}]*))?\}|\$(\w+)/g,
      (whole, braced, fallback, bare) => variables.get(braced ?? bare) ?? fallback ?? whole,
    )
    .replace(/\$\(\(([\w+*-]+)\)\)/g, (whole, sum: string) => {
      const total = (sum.replace(/[a-z_]\w*/gi, lookUp).match(/-?[\w*]+/g) ?? [])
        .map((term) => term.split('*').reduce((product, factor) => product * Number(factor), 1))
        .reduce((left, right) => left + right, 0);
      return Number.isNaN(total) ? whole : String(total);
    })
    .replace(
      /\$\{(!?\w+)\[(\w+|@)\]\}/g,
      (whole, name, at) => variables.get(`${name}[${lookUp(at)}]`) ?? whole,
    );
}
