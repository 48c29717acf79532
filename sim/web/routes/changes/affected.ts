/** Which requests a change of the code can affect. Wherever that is in doubt, all of them are. */
import type { Edit } from './git.ts';

/** Offsets in the text of a file. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

export interface TracedFunction extends Span {
  /** Empty if it has none. */
  readonly name: string;
  /** Who has run it, and which parts they have left out. Without a request, it has run during the start, the logins or a pause. */
  readonly runs: readonly { readonly request: string | undefined; readonly skipped: readonly Span[] }[];
}

export interface CodeTrace {
  /** The names of the requests that were sent. */
  readonly requests: readonly string[];
  /** The functions of each file that a program has loaded, by its absolute path. The top level of a file counts as one. */
  readonly files: Readonly<Record<string, readonly TracedFunction[]>>;
}

/** `everything` names the place that is to blame. */
export type Affected =
  | { readonly requests: readonly string[] }
  | { readonly everything: { readonly file: string; readonly line?: number } };

const contains = (outer: Span, inner: Span): boolean => outer.from <= inner.from && inner.to <= outer.to;
const outermostAmong = (functions: readonly TracedFunction[]): TracedFunction[] =>
  functions.filter((each) => !functions.some((other) => other !== each && contains(other, each)));
const isShared = ({ runs }: TracedFunction): boolean => runs.some(({ request }) => request === undefined);
const requestsOf = ({ runs }: TracedFunction): string[] => runs.flatMap(({ request }) => request ?? []);

/**
 * The requests that have run a changed function, or that may call it on another occasion.
 * @param edits by the files of the trace
 */
export function affectedBy(
  edits: ReadonlyMap<string, readonly Edit[]>,
  { files }: CodeTrace,
  textOf: (file: string) => string,
): Affected {
  const [requests, names] = [new Set<string>(), new Set<string>()];
  for (const [file, ofFile] of edits) {
    const text = textOf(file);
    for (const edit of ofFile) {
      const changed = changedFunctions(edit, files[file]!, text);
      if (changed === undefined)
        return { everything: { file, line: text.slice(0, edit.from).split('\n').length } };
      for (const request of changed.flatMap(requestsOf)) requests.add(request);
      for (const each of outermostAmong(changed)) names.add(nameOf(each, text));
    }
  }
  return { requests: [...new Set([...requests, ...possibleCallers(names, files, textOf)])] };
}

/** Undefined if the edit changes code that runs for no request in particular. */
function changedFunctions(
  edit: Edit,
  functions: readonly TracedFunction[],
  text: string,
): TracedFunction[] | undefined {
  const around = functions
    .filter(({ from, to }) => from < edit.from && edit.to < to)
    .sort((inner, outer) => inner.to - inner.from - (outer.to - outer.from));
  // A function that has never run belongs to the one that creates it.
  const at = around.findIndex(({ runs }) => runs.length > 0);
  if (at >= 0 && !isShared(around[at]!)) return around.filter((each) => !isShared(each));
  const isComment = (lines: string) => withoutComments(lines) === '' && /(^|\n)$/.test(lines);
  const isAtLineStart = edit.from === 0 || text[edit.from - 1] === '\n';
  if (isAtLineStart && isComment(edit.removed) && isComment(text.slice(edit.from, edit.to))) return [];
  if (edit.removed !== '') return undefined;
  return extendsImport(edit, text) ? [] : addedFunctions(edit, functions, text);
}

const withoutComments = (code: string): string => code.replace(/^\s*(\/\/.*|\/\*[\s\S]*?\*\/)/gm, '').trim();

/** Whether it adds a name between the braces of an import. What uses that name is an edit of its own. */
const extendsImport = ({ from, to }: Edit, text: string): boolean =>
  /(^|\n)import [^;{}]*\{[^{}]*$/.test(text.slice(0, from)) && /^[\w\s,]*$/.test(text.slice(from, to));

/** Statements that only declare functions or add routes for them. `ƒ` stands for a function. */
const declaration = /^((export|const \w+ =|async|private|@\w+\([^()]*\))\s+)*ƒ;?\s*/;
const registration = /^[\w.]+\.(get|post|put|patch|delete)\(\s*['"`][^;]*?ƒ[^;ƒ]*?\);?\s*(\n|$)\s*/;

/** The functions that an edit adds, if it does nothing else, and if requests run them. */
function addedFunctions(
  edit: Edit,
  functions: readonly TracedFunction[],
  text: string,
): TracedFunction[] | undefined {
  const added = outermostAmong(functions.filter((each) => contains(edit, each) && !isShared(each))).sort(
    (left, right) => left.from - right.from,
  );
  const between = [edit.from, ...added.flatMap(({ from, to }) => [from, to]), edit.to];
  let rest = withoutComments(
    between.flatMap((from, at) => (at % 2 === 0 ? text.slice(from, between[at + 1]) : [])).join('ƒ'),
  );
  for (let last = ''; last !== rest; )
    [last, rest] = [rest, rest.replace(declaration, '').replace(registration, '')];
  return rest === '' && added.length > 0 && added.every(({ runs }) => runs.length > 0) ? added : undefined;
}

/** Its own name, or that of the variable or property in whose value it stands. */
const nameOf = ({ name, from }: TracedFunction, text: string): string =>
  /[\w$]+$/.exec(name)?.[0] ??
  /([\w$]+)\s*[=:][^=;\n]*$/.exec(text.slice(Math.max(0, from - 200), from))?.[1] ??
  '';

/**
 * The requests whose code mentions one of these names, or the name of a function that does. A mention is only innocent if the request has
 * run it, and has then called a function of that name, which is evidently another one or has not reached the change.
 */
function possibleCallers(
  changed: ReadonlySet<string>,
  files: CodeTrace['files'],
  textOf: (file: string) => string,
): string[] {
  const all = Object.entries(files).flatMap(([file, functions]) => {
    const text = textOf(file);
    const wordsIn = ({ from, to }: Span) => text.slice(from, to).match(/[\w$]+/g) ?? [];
    return outermostAmong(functions.filter((each) => !isShared(each))).map((outer) => {
      const parts = functions.filter((each) => contains(outer, each));
      const skippedBy = (request: string) =>
        parts.flatMap((part) => {
          const runs = part.runs.filter((run) => run.request === request);
          return runs.length === 0 ? part : runs.flatMap(({ skipped }) => skipped);
        });
      const requests = [...new Set(parts.flatMap(requestsOf))];
      const runs = requests.map((request) => ({ request, words: skippedBy(request).flatMap(wordsIn) }));
      return { name: nameOf(outer, text), words: wordsIn(outer), runs };
    });
  });
  const aliases = aliasesIn(
    Object.entries(files).map(([file, functions]) => sharedCode(textOf(file), functions)),
  );
  const names = new Set(changed);
  const mentionsOne = ({ words }: { readonly words: readonly string[] }) =>
    words.some((word) => names.has(word));
  for (let count = 0; count < names.size; ) {
    count = names.size;
    for (const { name } of [...all, ...aliases].filter(mentionsOne)) names.add(name);
  }
  const called = new Set(all.flatMap(({ name, runs }) => runs.map(({ request }) => `${request} ${name}`)));
  return all.flatMap(({ words, runs }) =>
    runs
      .filter(
        (run) =>
          mentionsOne(run) || words.some((word) => names.has(word) && !called.has(`${run.request} ${word}`)),
      )
      .map(({ request }) => request),
  );
}

/** A file without the functions that only run for requests. */
function sharedCode(text: string, functions: readonly TracedFunction[]): string {
  let [code, done] = ['', 0];
  for (const { from, to } of functions
    .filter((each) => !isShared(each))
    .sort((left, right) => left.from - right.from)) {
    if (from >= done) code += text.slice(done, from);
    done = Math.max(done, to);
  }
  return code + text.slice(done);
}

/** The further names under which shared code may make some words available: `const hold = reserve`, a table, or a default export. */
function aliasesIn(codes: readonly string[]): { readonly name: string; readonly words: readonly string[] }[] {
  const wordsIn = (code: string) => code.match(/[\w$]+/g) ?? [];
  const pairs = (code: string, pattern: RegExp, [ofName, ofValue] = [1, 2]) =>
    [...code.matchAll(pattern)].map((match) => ({ name: match[ofName!]!, words: wordsIn(match[ofValue!]!) }));
  // A router is not called by the code that mentions it.
  const all = codes
    .join(';\n')
    .replace(/^(await )?[\w$]+\.(get|post|put|patch|delete|all|route|use|register)\(/gm, '(');
  const defaults = [...all.matchAll(/(?:export default|module\.exports =) ([\w$]+)/g)].map(
    ([, name]) => name!,
  );
  const imported = [...all.matchAll(/import ([\w$]+)[^;]*? from ['"]\.|([\w$]+) = require\(['"]\./g)];
  return [
    // A statement goes on for as long as its lines are indented.
    ...pairs(
      all,
      /^(?:(?:export|default|const|let|var|async|await|function|class) )*(?!(?:import|export|default|module|if|for|try)\b)([\w$]+)(.*(?:\n[ \t].*)*)/gm,
    ),
    ...pairs(all, /([\w$]+)\s*[:=]\s*(?=([\w$.]+))/g),
    ...pairs(all, /([\w$]+)(?: as |: )([\w$]+)/g, [2, 1]),
    ...imported.map(([, name, required]) => ({ name: (name ?? required)!, words: defaults })),
  ];
}
