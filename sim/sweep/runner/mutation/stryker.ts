/** The mutants that Stryker knows for any program: changed conditions, operators and methods. */
import type { Instrumenter } from '@stryker-mutator/instrumenter';
import type { MutationKind } from '../../../engine/search/mutation.ts';
import { remembered } from '../../../sandbox/modules/cache.ts';
import { importOptional } from '../../../sandbox/modules/optional-packages.ts';

/** Offsets in the code. */
export interface CodeSpan {
  readonly start: number;
  readonly end: number;
}

/** An expression, and another one to evaluate in its place. */
interface Replacement extends CodeSpan {
  readonly kind: MutationKind;
  readonly replacement: string;
}

/**
 * Stryker's mutators that are not used. The first run notices most of their mutants, and the rest only repeat what
 * removing a statement or fixing a condition shows.
 */
const excludedMutations = [
  'ArrayDeclaration',
  'ArrowFunction',
  'AssignmentOperator',
  'BlockStatement',
  'LogicalOperator',
  'ObjectLiteral',
  'OptionalChaining',
  'Regex',
  'StringLiteral',
  'UnaryOperator',
  'UpdateOperator',
];

/**
 * @param parts only these are mutated
 * @throws MissingPackageError Stryker cannot be used
 */
export const replacementsIn = (code: string, parts: readonly CodeSpan[]): Promise<readonly Replacement[]> =>
  // Stryker takes a second to load, and each worker needs the result.
  remembered('mutants', [created, kindOf, JSON.stringify(parts), code].join('\n'), () =>
    created(code, parts),
  );

async function created(code: string, parts: readonly CodeSpan[]): Promise<Replacement[]> {
  const stryker = await importOptional(
    'mutation testing',
    [{ name: '@stryker-mutator/instrumenter', major: 10 }],
    () => import('@stryker-mutator/instrumenter'),
  );
  const silent = { debug() {}, info() {}, warn() {}, isDebugEnabled: () => false };
  const instrumenter = new stryker.Instrumenter(
    silent as unknown as ConstructorParameters<typeof Instrumenter>[0],
  );
  const lineStarts = [
    0,
    ...[...code.matchAll(/\r\n|[\n\r\u2028\u2029]/g)].map((end) => end.index + end[0].length),
  ];
  const offsetOf = ({ line, column }: { line: number; column: number }) => lineStarts[line]! + column;
  const positionOf = (offset: number) => {
    const line = lineStarts.findLastIndex((start) => start <= offset);
    return { line, column: offset - lineStarts[line]! };
  };
  const mutate = parts.map(({ start, end }) => ({ start: positionOf(start), end: positionOf(end) }));
  // For a JavaScript file, Stryker would load the user's configuration of Babel.
  const { mutants } = await instrumenter.instrument([{ name: 'bundle.ts', content: code, mutate }], {
    plugins: null,
    ignorers: [],
    legacyDecorators: false,
    excludedMutations,
  });
  return mutants.flatMap(({ status, mutatorName, location, replacement }) => {
    const [start, end] = [offsetOf(location.start), offsetOf(location.end)];
    const kind = status === 'Ignored' ? undefined : kindOf(mutatorName, code.slice(start, end), replacement);
    return kind === undefined ? [] : [{ kind, start, end, replacement }];
  });
}

/** Undefined for a mutant that cannot be switched on by a conditional expression. */
function kindOf(mutator: string, original: string, replacement: string): MutationKind | undefined {
  const keeps = (sign: string) => original.split(sign).length === replacement.split(sign).length;
  switch (mutator) {
    case 'ConditionalExpression':
      // The other mutants of this kind replace statements.
      return replacement === 'true' || replacement === 'false' ? replacement : undefined;
    case 'EqualityOperator':
      return keeps('<') && keeps('!') ? 'limit' : 'negated';
    case 'BooleanLiteral':
      return 'negated';
    case 'ArithmeticOperator':
      return 'replaced';
    case 'MethodExpression':
      // Parentheses would end an optional chain.
      return original.includes('?.') ? undefined : 'replaced';
    default:
      return undefined;
  }
}
