/** Reads YAML 1.2 as plain data with positions. No text makes it throw, pollute a prototype or take long. */
import {
  type Alias,
  Composer,
  type CST,
  type Document,
  isAlias,
  isMap,
  isScalar,
  isSeq,
  LineCounter,
  type Node,
  Parser,
  visit,
  type YAMLError,
} from 'yaml';
import type { Path, Problem, ProblemDetails } from '../problem.ts';
import {
  type DataMap,
  type Draft,
  depthMax,
  type Position,
  reserved,
  Source,
  type SourceData,
  valuesMax,
} from './source.ts';
import { shown } from './units.ts';

export const charactersMax = 256 * 1024;
const start: Position = { line: 1, column: 1 };

/** Reads a text with one document. */
export function readYaml(text: string, file: string): Draft {
  const reader = new Reader(file);
  reader.read(text);
  return { source: reader.source, problems: reader.problems };
}

class Reader {
  readonly source: Source;
  readonly problems: Problem[] = [];
  readonly #lines = new LineCounter();
  readonly #targets = new Map<Alias, Node | undefined>();
  #values = 0;
  #isTooLarge = false;

  constructor(file: string) {
    this.source = new Source(file);
  }

  read(text: string): void {
    if (text.length > charactersMax) {
      const message = `the file is larger than ${charactersMax / 1024} KB`;
      this.#report(start, { code: 'too-large', message });
      return;
    }
    const conflict = text.split('\n').findIndex((line) => /^(<{7}|={7}|>{7})(\s|$)/.test(line));
    if (conflict >= 0) {
      const message = 'the file has an unresolved merge conflict';
      const hint = 'keep the lines that you want, and delete those with <<<<<<<, ======= and >>>>>>>';
      this.#report({ line: conflict + 1, column: 1 }, { code: 'syntax', message, hint });
      return;
    }
    try {
      this.#parse(text);
    } catch (error) {
      this.#report(start, { code: 'syntax', message: `invalid YAML: ${String(error)}` });
    }
  }

  #parse(text: string): void {
    const tokens = [...new Parser(this.#lines.addNewLine).parse(text)];
    // The composer recurses, and V8 aborts the process if a regular expression runs with a full stack.
    const deep = tooDeep(tokens);
    if (deep !== undefined) {
      const message = `lists and maps are nested more than ${depthMax} levels deep`;
      this.#report(this.#position(deep), { code: 'too-large', message });
      return;
    }
    const options = { version: '1.2', schema: 'core', uniqueKeys: false, prettyErrors: false } as const;
    const [document, second] = [...new Composer(options).compose(tokens, true, text.length)];
    if (second !== undefined) {
      const [message, hint] = [
        'a second document starts here',
        'a scenario file can contain only one YAML document',
      ];
      this.#report(this.#position(second.range[0]), { code: 'syntax', message, hint });
    }
    for (const error of [...document!.errors, ...document!.warnings]) {
      this.#report(this.#position(error.pos[0]), syntaxProblem(error));
    }
    if (this.problems.length > 0) return;
    const { contents } = document!;
    if (contents === null || (isScalar(contents) && contents.source === '')) {
      const hint = 'the shortest scenario is protocol: raft';
      this.#report(start, { code: 'missing', message: 'the file is empty', hint });
      return;
    }
    this.#findTargets(document as Document);
    const root = this.#convert(contents as Node, [], undefined);
    if (!this.#isTooLarge) this.source.root = root;
  }

  /** An alias refers to the last anchor of its name before it. */
  #findTargets(document: Document): void {
    const anchored = new Map<string, Node>();
    visit(document, {
      Node: (_, node) => {
        if (isAlias(node)) this.#targets.set(node, anchored.get(node.source));
        else if (node.anchor !== undefined) anchored.set(node.anchor, node);
      },
    });
  }

  #convert(node: Node | null, path: Path, key: Position | undefined, aliases = 0): SourceData {
    const value = this.#position(node?.range?.[0] ?? 0);
    this.source.setLocation(
      path,
      key === undefined ? { value } : { value: node === null ? key : value, key },
    );
    this.#values += 1;
    if (this.#values > valuesMax || path.length + aliases > depthMax) {
      if (!this.#isTooLarge) {
        const message = `the aliases expand to more than ${valuesMax} values, or contain themselves`;
        this.#report(value, { code: 'too-large', message });
      }
      this.#isTooLarge = true;
    }
    if (this.#isTooLarge) return null;
    if (isAlias(node)) {
      const target = this.#targets.get(node);
      if (target !== undefined) return this.#convert(target, path, key, aliases + 1);
      const message = `there is no anchor "&${node.source}" before this alias`;
      const hint = node.source.startsWith('.')
        ? `if it is a path, put it in quotes: '*${node.source}'`
        : undefined;
      this.#report(value, { code: 'syntax', message, ...(hint && { hint }) });
      return null;
    }
    if (isSeq(node)) {
      return node.items.map((item, index) =>
        this.#convert(item as Node | null, [...path, index], undefined, aliases),
      );
    }
    if (isMap(node)) return this.#convertMap(node.items as Entry[], path, aliases);
    return this.#convertScalar(isScalar(node) ? node.value : null, value);
  }

  #convertMap(entries: readonly Entry[], path: Path, aliases: number): DataMap {
    const map: DataMap = {};
    for (const entry of entries) {
      const key = isAlias(entry.key) ? this.#targets.get(entry.key) : entry.key;
      const at = this.#position(entry.key?.range?.[0] ?? entry.value?.range?.[0] ?? 0);
      const name = isScalar(key) ? key.value : undefined;
      if (typeof name !== 'string') {
        const found = isScalar(key) || key === null ? shown(name) : 'a list or a map';
        this.#report(at, {
          code: 'invalid-value',
          expected: ['text'],
          message: `a key must be text, not ${found}`,
        });
        continue;
      }
      const problem: ProblemDetails | undefined = Object.hasOwn(map, name)
        ? { code: 'duplicate', name, message: `duplicate key "${name}"` }
        : reserved(name);
      if (problem !== undefined) this.#report(at, problem);
      else map[name] = this.#convert(entry.value, [...path, name], at, aliases);
    }
    return map;
  }

  #convertScalar(value: unknown, at: Position): SourceData {
    if (value === null || typeof value === 'boolean' || typeof value === 'string') return value;
    if (typeof value === 'number' && Number.isFinite(value)) {
      if (Number.isInteger(value) && !Number.isSafeInteger(value)) {
        const [message, hint] = ['this number is too large to be exact', 'put it in quotes'];
        this.#report(at, { code: 'out-of-range', max: Number.MAX_SAFE_INTEGER, message, hint });
      }
      return value;
    }
    const found = typeof value === 'number' ? value : 'a value of this type';
    this.#report(at, {
      code: 'invalid-value',
      expected: [],
      message: `${found} is not allowed in a scenario`,
    });
    return null;
  }

  #report(at: Position, details: ProblemDetails): void {
    this.problems.push({ file: this.source.file, ...at, ...details });
  }

  #position(offset: number): Position {
    const { line, col } = this.#lines.linePos(offset);
    return { line: Math.max(line, 1), column: Math.max(col, 1) };
  }
}

interface Entry {
  readonly key: Node | null;
  readonly value: Node | null;
}

function syntaxProblem({ code, message }: YAMLError): ProblemDetails {
  switch (code) {
    case 'TAB_AS_INDENT':
      return { code: 'syntax', message: 'tabs cannot be used for indentation', hint: 'use spaces' };
    case 'TAG_RESOLVE_FAILED':
      return { code: 'syntax', message: 'tags are not supported', hint: 'remove the tag' };
    case 'BLOCK_AS_IMPLICIT_KEY':
      return {
        code: 'syntax',
        message: 'invalid YAML: this value contains ": ", or the next line is indented too far',
        hint: 'if the value is a string, put it in quotes: \'POST /notes {"a": 1}\'',
      };
    default: {
      const [first = ''] = message.split('\n');
      const isMisaligned = /without - indicator|same column/.test(first);
      return {
        code: 'syntax',
        message: `invalid YAML: ${first.charAt(0).toLowerCase()}${first.slice(1)}`,
        ...(isMisaligned && { hint: 'check the indentation: the keys of one entry must line up' }),
      };
    }
  }
}

/** The offset of the first list or map that is nested too deep, found without recursion. */
function tooDeep(tokens: readonly CST.Token[]): number | undefined {
  const pending: { token: CST.Token; depth: number }[] = tokens.map((token) => ({ token, depth: 0 }));
  while (pending.length > 0) {
    const { token, depth } = pending.pop()!;
    if (depth > depthMax) return 'offset' in token ? token.offset : 0;
    if (token.type === 'document' && token.value !== undefined) pending.push({ token: token.value, depth });
    if (!('items' in token)) continue;
    for (const item of token.items) {
      for (const part of [item.key, item.value]) if (part) pending.push({ token: part, depth: depth + 1 });
    }
  }
  return undefined;
}
