/**
 * Plants bugs in a file: those that Stryker creates, and those of distributed systems, which it does not know. The program
 * contains all of them, and asks a global function which one is active. Every change only inserts text around an expression, so that
 * mutants can contain each other.
 */

import { fileURLToPath } from 'node:url';
import { type Expression, getLineInfo, type Node, type PrivateIdentifier, parse, type Super } from 'acorn';
import { simple } from 'acorn-walk';
import type { Mutant, MutationKind } from '../../../engine/search/mutation.ts';
import { packageRoot, runsFromSource } from '../../../platform/installation.ts';
import type { SourceFile } from '../../../sandbox/modules/sources.ts';
import { activeMutant } from '../job-data.ts';
import { type CodeSpan, replacementsIn } from './stryker.ts';

interface Change {
  readonly kind: MutationKind;
  /** The code to report. */
  readonly shown: CodeSpan;
  /** Where `before` and `after` are inserted. */
  readonly around: CodeSpan;
  /** @param isActive an expression */
  before(isActive: string): string;
  readonly after: string;
  readonly replacement?: string;
}

const changesOfDisk = ['write', 'truncate', 'rename', 'remove'];
/** Removing these calls changes no behaviour, or everything. */
const notRemoved = ['on', 'log', 'expose', 'accept', 'onStop', 'error', 'warn', 'info', 'debug'];

/** Replaces the error of a call by the last reply to a call of the same kind. Each incarnation has its own instance of it. */
const orLastReply = `${activeMutant}OrLastReply`;
const preamble = [
  `const ${activeMutant} = globalThis.${activeMutant} ?? (() => false);`,
  `const ${orLastReply} = ((last) => (kind, call) => call.then((reply) => (last.set(kind, reply), reply),`,
  '(error) => { if (last.has(kind)) return last.get(kind); throw error; }))(new Map()); ',
].join(' ');

/** @param first the number of its first mutant */
export async function plantMutants(
  source: SourceFile,
  first: number,
): Promise<{ readonly code: string; readonly mutants: readonly Mutant[] }> {
  const { code, file } = source;
  if (ofSkerry.some((folder) => file.startsWith(folder))) return { code, mutants: [] };
  const place = placesIn(source);
  const placeOf = ({ start, end }: CodeSpan) => place(start, code.slice(start, end));
  const program = parse(code, {
    ecmaVersion: 'latest',
    sourceType: source.interface ? 'module' : 'commonjs',
    preserveParens: true,
  });
  const parts = program.body.map(({ start, end }) => ({ start, end }));
  const general = (await replacementsIn(code, parts)).map(
    ({ kind, replacement, ...span }): Change => ({
      kind,
      shown: span,
      around: span,
      // The replacement may end with a comment.
      before: (on) => `(${on} ? (${replacement}\n) : `,
      after: ')',
      ...(kind === 'replaced' && { replacement: replacement.replace(/\s+/g, ' ') }),
    }),
  );
  const length = ({ around }: Change) => around.end - around.start;
  const innerFirst = [...general, ...changesIn(program)].sort((left, right) => length(left) - length(right));
  const mutants: Mutant[] = [];
  const openings = new Map<number, string>();
  const closings = new Map<number, string>();
  for (const { kind, shown, around, before, after, replacement } of innerFirst) {
    const found = placeOf(shown);
    const opening = before(`${activeMutant}(${first + mutants.length})`);
    mutants.push({ kind, ...found, ...(replacement !== undefined && { replacement }) });
    openings.set(around.start, opening + (openings.get(around.start) ?? ''));
    closings.set(around.end, (closings.get(around.end) ?? '') + after);
  }
  let text = (/^(\s|\/\/.*|\/\*[\s\S]*?\*\/)*['"]use strict/.test(code) ? "'use strict'; " : '') + preamble;
  let last = 0;
  for (const at of [...new Set([...openings.keys(), ...closings.keys()])].sort(
    (left, right) => left - right,
  )) {
    text += code.slice(last, at) + (closings.get(at) ?? '') + (openings.get(at) ?? '');
    last = at;
  }
  return { code: text + code.slice(last), mutants };
}

function changesIn(program: Node): Change[] {
  let changes: Change[] = [];
  const add = (
    kind: MutationKind,
    around: CodeSpan,
    before: Change['before'],
    after: string,
    more: Partial<Change> = {},
  ) => changes.push({ kind, shown: around, around, before, after, ...more });
  const isOne = (node: Expression) => node.type === 'Literal' && node.value === 1;
  const withoutOne = (node: Expression, shown: Node) =>
    add('one', node, (on) => `(${on} ? 0 : `, ')', { shown });
  simple(program, {
    ExpressionStatement({ expression }) {
      const isAwaited = expression.type === 'AwaitExpression';
      const action = isAwaited ? expression.argument : expression;
      const name = action.type === 'CallExpression' ? nameOf(action.callee) : undefined;
      const isDiskChange = isAwaited && changesOfDisk.includes(name ?? '');
      // Changes of the disk take effect in the order of the calls, awaited or not.
      if (isAwaited && !isDiskChange)
        add('await', action, (on) => `((step) => ${on} ? undefined : step)(`, ')');
      const isRemovable =
        action.type === 'CallExpression'
          ? action.callee.type !== 'Super' && !notRemoved.includes(name ?? '')
          : action.type === 'UpdateExpression' ||
            (action.type === 'AssignmentExpression' && action.operator === '=');
      if (!isRemovable) return;
      const isSync = name === 'sync' || name === 'syncNames';
      const kind = isSync ? 'sync' : isDiskChange ? 'write' : 'statement';
      add(kind, expression, (on) => `${on} || (`, ')');
    },
    BinaryExpression(node) {
      if (['+', '-'].includes(node.operator) && isOne(node.right)) withoutOne(node.right, node);
    },
    AssignmentExpression(node) {
      if (['+=', '-='].includes(node.operator) && isOne(node.right)) withoutOne(node.right, node);
    },
    CallExpression(node) {
      const [first, second, ...rest] = node.arguments;
      // host.call(to, kind, request, options)
      if (
        nameOf(node.callee) === 'call' &&
        second?.type === 'Literal' &&
        typeof second.value === 'string' &&
        rest.length === 2
      ) {
        const before = (on: string) =>
          `((call) => ${on} && call instanceof Promise ? ${orLastReply}(${second.raw}, call) : call)(`;
        add('stale', node, before, ')', { shown: second });
      }
      if (nameOf(node.callee) !== 'on' || first?.type !== 'Literal' || second === undefined) return;
      const again = '(async () => handle(...seen.shift()))().catch(() => {})';
      const before = (on: string) =>
        `((handle, seen = []) => (...message) => { if (${on} && seen.push(message) > 2) ${again}; return handle(...message); })(`;
      add('repeat', second, before, ')', { shown: first });
    },
    ForStatement({ update }) {
      // The update of a `for` loop is not mutated, because the loop would never end.
      if (update)
        changes = changes.filter(({ around }) => around.start < update.start || around.end > update.end);
    },
  });
  return changes;
}

/** The last name of `host.disk.sync`. */
function nameOf(callee: Expression | Super | PrivateIdentifier): string | undefined {
  if (callee.type === 'MemberExpression') return nameOf(callee.property);
  return 'name' in callee ? callee.name : undefined;
}

const ofSkerry = runsFromSource
  ? ['protocols/', 'sim/'].map((name) => fileURLToPath(new URL(name, packageRoot)))
  : [];

/** Finds places of the compiled code in the user's file. */
function placesIn({ file, code, text: original }: SourceFile) {
  const lines = original.split('\n');
  return (offset: number, text: string): Omit<Mutant, 'kind'> => {
    // Parentheses have no places of their own, so they are looked for before the token that follows them.
    const [opening] = /^[(\s]*/.exec(text)!;
    const { line, column: inner } = getLineInfo(code, offset + opening.length);
    const parentheses = new RegExp(`(\\(\\s*){0,${opening.split('(').length - 1}}$`);
    const column = (lines[line - 1] ?? '').slice(0, inner).search(parentheses);
    const source = lines
      .slice(line - 1)
      .join('\n')
      .slice(column);
    // A parenthesis that the compiler has added has no place of its own.
    const [written = (!text.startsWith('(') && expressionIn(source)) || text] =
      asWritten(text).exec(source) ?? [];
    const shown = written.replace(/\s+/g, ' ');
    return { file, line, column: column + 1, code: shown };
  };
}

/**
 * Matches the original of compiled code. The compiler changes spaces, quotes and `undefined`, drops `!` and adds numbers to names.
 * Code with types does not match, nor does `1000`, which becomes `1e3`.
 */
function asWritten(text: string): RegExp {
  const words = text.replaceAll('void 0', 'undefined').match(/\w+|\S/g) ?? [];
  const patterns = words.map((word) => {
    if (/^["'`]$/.test(word)) return '["\'`]';
    return word.replace(/^\W$/, '\\$&').replace(/(?<=[a-z])\d+$/i, '(?:$&)?');
  });
  return new RegExp(`^${patterns.join('!?\\s*')}`);
}

/** The expression at the beginning of some code. It may be longer than the part that a mutant changes. */
function expressionIn(source: string): string {
  let depth = 0;
  for (let at = 0; at < source.length; at++) {
    const character = source[at]!;
    if ('([{'.includes(character)) depth++;
    else if (')]}'.includes(character)) depth--;
    if (depth < 0 || (depth === 0 && ';,'.includes(character))) return source.slice(0, at);
  }
  return source;
}
