/**
 * Strategies share one language, in which each job has one place, and only the injection of a fault enforces permissions.
 * Each rule is a function of a source file, and is itself tested with a violation.
 */
import { readFileSync } from 'node:fs';
import ts from 'typescript';
import { describe, expect, test } from 'vitest';
import { faultInjectors } from '../../sim/engine/world/faults/injectors.ts';
import { filesIn } from '../../sim/platform/program-hash.ts';
import { plugins } from '../plugins.ts';
import { each, lineOf, type Source, sourceOf } from './source.ts';

const search = 'sim/engine/search';
const [strategies, nemesis] = [`${search}/strategies/`, `${search}/nemesis/`];
/** It acts on the calls of programs, and so waits by itself. But it neither builds faults of the engine nor starts them. */
const saboteur = 'web/races/recovery/saboteur.ts';

/** The file or folder of the strategy to which a path belongs. The index belongs to none. */
const strategyOf = (path: string): string | undefined =>
  path.startsWith(strategies) && path !== `${strategies}index.ts`
    ? path.slice(strategies.length).split('/')[0]
    : undefined;

function importsOfStrategies({ path, imports }: Source): string[] {
  if (path === `${strategies}index.ts`) return [];
  return imports
    .filter(({ target }) => target.startsWith(strategies) && (strategyOf(target) ?? '') !== strategyOf(path))
    .map(({ target, line }) => `${path}:${line}: imports ${target}; move what both need to ${nemesis}`);
}

/** Complains about each node that `isFound`, unless the file is one of its `places`. */
const onlyIn =
  (places: readonly string[], advice: string, isFound: (node: ts.Node) => boolean) =>
  ({ path, tree }: Source): string[] => {
    const complaints: string[] = [];
    if (!places.includes(path))
      each(tree, (node) => isFound(node) && complaints.push(`${path}:${lineOf(tree, node)}: ${advice}`));
    return complaints;
  };

/** Whether a node is a name, or a chain of properties such as `run.world.at`, that fits the pattern. */
const uses = (pattern: RegExp) => (node: ts.Node) =>
  (ts.isIdentifier(node) || ts.isPropertyAccessExpression(node)) &&
  pattern.test(node.getText().replace(/[\s#?!]/g, ''));

/** An entry of the list of a nemesis has a kind too, and a `weight`. */
function isFault(node: ts.Node): boolean {
  if (!ts.isObjectLiteralExpression(node)) return false;
  const fields = new Map(node.properties.map((field) => [field.name?.getText(), field]));
  const kind = fields.get('kind');
  if (kind === undefined || fields.has('weight')) return false;
  if (!ts.isPropertyAssignment(kind)) return fields.has('targets') || fields.has('shape');
  return ts.isStringLiteral(kind.initializer) && kind.initializer.text in faultInjectors;
}

const buildsFaults = onlyIn([`${nemesis}faults.ts`], 'take the fault from `build`', isFault);

const rules = {
  'no strategy is imported, except by the index': importsOfStrategies,
  'one place builds faults': buildsFaults,
  'one place watches steps': onlyIn(
    [`${nemesis}steps.ts`],
    'use `watchSteps`',
    uses(/\bobservers\.subscribe$/),
  ),
  'one place waits': onlyIn(
    [`${nemesis}script.ts`],
    'yield the wait from a script',
    uses(/\b(world\.at|loop\.schedule)$/),
  ),
  'one place runs generators': onlyIn(
    [`${nemesis}script.ts`],
    'use `Script` and `play`',
    uses(/^Generator$/),
  ),
  'one place ends the safety phase': onlyIn(
    [`${nemesis}script.ts`],
    'use `lead`, `holdSafety` or `finishSafety`',
    uses(/^(endSafetyAt|safetyEndUsMin|finishShortRun|isStarted)$/),
  ),
  'one place directs clients': onlyIn(
    [`${nemesis}clients.ts`, `${nemesis}script.ts`],
    'use `DirectedClients`',
    uses(/^pacing$/),
  ),
  // The crashes of an exploration are choices of its seed rather than faults, so that each can come before any effect.
  'faults only start through the nemesis, which enforces permissions': onlyIn(
    [`${strategies}fault-free.ts`],
    'pass the fault to `Nemesis.inject`, which limits it',
    uses(
      /\b(permissions\.(limit|storage)|run\.faults\.start|injectorOf|(machine|server|client|victim)\.(kill|pause)|world\.restart)$/,
    ),
  ),
};

const read = (path: string) => sourceOf(path, readFileSync(path, 'utf8'));

describe('the search', async () => {
  const paths = await Promise.all(
    [strategies, nemesis, `${search}/step-faults/`].map((folder) => filesIn(folder)),
  );
  const sources = paths
    .flat()
    .filter((path) => path.endsWith('.ts'))
    .map(read);

  test('has files in each folder', () =>
    expect(paths.map(({ length }) => length > 0)).toEqual([true, true, true]));

  test.each(Object.entries(rules))('%s', (_, rule) => expect(sources.flatMap(rule)).toEqual([]));

  test.runIf(plugins.includes('web'))('for end states neither builds faults nor starts them', () => {
    const startsFaults = onlyIn([], 'use `Interruptions.start`', uses(/\bfaults\.start$/));
    expect([buildsFaults, startsFaults].flatMap((rule) => rule(read(saboteur)))).toEqual([]);
  });
});

test.each<[keyof typeof rules, string, string?]>([
  ['no strategy is imported, except by the index', "import { steps } from './steps/steps.ts';"],
  [
    'no strategy is imported, except by the index',
    "import type { Pair } from '../single-faults/pairs.ts';",
    `${strategies}attacks/a.ts`,
  ],
  ['no strategy is imported, except by the index', "import { attacks } from './index.ts';"],
  [
    'no strategy is imported, except by the index',
    "import { few } from '../strategies/few.ts';",
    `${nemesis}a.ts`,
  ],
  ['one place builds faults', "nemesis.inject({ kind: 'pause', targets: [id] }, options);"],
  ['one place builds faults', 'const fault = { kind, targets };'],
  ['one place watches steps', 'run.world.observers.subscribe({ turn });'],
  ['one place waits', 'this.#world.at(atUs, task);'],
  ['one place runs generators', 'type Steps = Generator<Wait>;'],
  ['one place ends the safety phase', 'phases.endSafetyAt(atUs);'],
  ['one place ends the safety phase', 'phases.safetyEndUsMin = 0;'],
  ['one place directs clients', 'const { pacing } = run;'],
  [
    'faults only start through the nemesis, which enforces permissions',
    "const storage = permissions.storage('keep');",
  ],
  ['faults only start through the nemesis, which enforces permissions', "machine.kill('keep');"],
  ['faults only start through the nemesis, which enforces permissions', 'run.faults.start(fault, options);'],
])('the rule "%s" notices `%s`', (name, text, path = `${strategies}a.ts`) =>
  expect(rules[name](sourceOf(path, text))).toHaveLength(1),
);

test('a strategy may import its own files, list kinds of faults, and ask what is worth trying', () => {
  const text = `import { attacksOn } from './table.ts';
    const faults = [{ kind: 'disk', weight: 0 }];
    if (nemesis.allows(fault) && nemesis.permissions.mayTarget(machine)) play(world, script);`;
  const source = sourceOf(`${strategies}attacks/a.ts`, text);
  expect(Object.values(rules).flatMap((rule) => rule(source))).toEqual([]);
});
