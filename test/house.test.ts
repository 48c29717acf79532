/**
 * The rules of the architecture: which layer may import which, what portable code may use, and where state may live.
 * Each rule is a function of a file's path and text, and is itself tested with a violation.
 */

import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { describe, expect, test } from 'vitest';
import { filesIn } from '../sim/platform/program-hash.ts';
import { each, isNameOfSomething, lineOf, namesDeclaredIn, type Source, sourceOf } from './house/source.ts';
import { plugins } from './plugins.ts';

const root = fileURLToPath(new URL('..', import.meta.url));

/** Returns what is wrong, as sentences that begin with the place. */
type Rule = (source: Source) => string[];

interface Layer {
  readonly name: string;
  /** A folder, if it ends in `/`, a file, or a pattern of paths. */
  readonly at: readonly (string | RegExp)[];
  /** Layers, files and npm packages. `packages` stands for any package, `portable` for any portable layer, and `*` for everything. */
  readonly mayImport: readonly string[];
  /** What it may import types from. */
  readonly mayImportTypes?: readonly string[];
  /** The layers that `portable` and `*` leave out. */
  readonly never?: readonly string[];
  /** Must load in a browser, and compute the same on every machine. */
  readonly isPortable: boolean;
}

/** What a protocol is to the simulator. */
const interfaces = [
  'protocols/building-blocks/fact.ts',
  'protocols/building-blocks/monitor.ts',
  'protocols/building-blocks/view-kind.ts',
  'protocols/clients.ts',
  'protocols/host.ts',
  'protocols/options.ts',
  'protocols/guarantees.ts',
  'protocols/protocol.ts',
];

const engine = ['kernel', 'world', 'scenario', 'verdict', 'run', 'search', 'explain'].map(
  (name) => `sim/engine/${name}`,
);
const sandbox = ['guards', 'modules', 'threads'].map((name) => `sim/sandbox/${name}`);
/** Each of these may import anything except those that follow it. */
const topLayers = [
  'sim/sweep/findings',
  'sim/sweep/load',
  'sim/sweep/pages',
  'sim/sweep/runner',
  'sim/sweep/live',
  'sim/sweep/real',
  'sim/sweep/histories',
  'sim/init',
  'sim/testing',
];
/** These lie above the plug-ins, and hand them down. */
const entryPoints = ['sim/plugins.ts', 'entry points', 'sim/main.ts'];
const outsideSkerry = ['example programs', 'test'];

/** A layer that consists of the folder or the file of its name. */
const layerAt = (
  name: string,
  isPortable: boolean,
  mayImport: string[],
  mayImportTypes?: string[],
): Layer => ({
  name,
  at: [name.endsWith('.ts') ? name : `${name}/`],
  mayImport,
  mayImportTypes,
  isPortable,
});
const portable = (name: string, mayImport: string[], mayImportTypes?: string[]) =>
  layerAt(name, true, mayImport, mayImportTypes);
const onNode = (name: string, mayImport: string[], mayImportTypes?: string[]) =>
  layerAt(name, false, ['node:', 'sim/platform', ...mayImport], mayImportTypes);

const inPlugins = (paths: string): RegExp[] =>
  plugins.map((folder) => new RegExp(`^${folder}/(?!test/)(${paths})`));
const pluginLayers: readonly Layer[] = [
  {
    name: 'search of plug-ins',
    at: inPlugins('races/|explain/|(catalogue|end-states|evidence|violations|routes/tested-routes)\\.ts'),
    mayImport: ['portable', 'zod'],
    never: ['reports of plug-ins', 'scenarios'],
    isPortable: true,
  },
  {
    name: 'reports of plug-ins',
    at: inPlugins('reports/|page/|try/report'),
    mayImport: ['portable', 'reports/page/plugin.ts', 'preact'],
    never: ['scenarios'],
    isPortable: true,
  },
  {
    name: 'plug-ins',
    at: inPlugins(''),
    mayImport: ['*', 'search of plug-ins', 'reports of plug-ins'],
    never: [...entryPoints, ...outsideSkerry],
    isPortable: false,
  },
];

/** A file belongs to the first layer that contains its path. */
const layers: readonly Layer[] = [
  {
    name: 'protocols on Node',
    at: ['protocols/node-host.ts', 'protocols/node/'],
    mayImport: ['protocols', 'node:'],
    isPortable: false,
  },
  { name: 'starters', at: ['sim/init/protocol/starters/'], mayImport: ['packages'], isPortable: false },
  portable('protocols', ['fflate/browser']),
  portable('sim/check', [], ['protocols/options.ts']),

  portable('sim/engine/source-location.ts', []),
  portable('sim/engine/kernel', ['seedrandom/lib/alea.js']),
  portable('sim/engine/world', [
    'sim/engine/kernel',
    'sim/check/names/nearest.ts',
    'protocols/host.ts',
    'protocols/building-blocks/fact.ts',
    'protocols/building-blocks/message.ts',
    'protocols/building-blocks/view-kind.ts',
    '@msgpack/msgpack',
  ]),
  portable('sim/engine/scenario', [
    ...engine.slice(0, 2),
    'sim/check',
    ...interfaces,
    'protocols/building-blocks/system.ts',
    ...['yaml', 'zod', 'jsonpath-rfc9535', 'jsonpath-rfc9535/parser'],
  ]),
  portable(
    'sim/engine/verdict',
    ['sim/engine/kernel/invariant.ts', 'sim/engine/scenario', 'sim/check'],
    ['sim/engine/world'],
  ),
  portable('sim/engine/locks', [...engine.slice(0, 3), 'sim/check']),
  portable('sim/engine/run', [...engine.slice(0, 4), 'sim/engine/locks', 'sim/check', ...interfaces]),
  portable('sim/engine/search', [...engine.slice(0, 5), 'sim/check'], interfaces),
  portable('sim/engine/explain', [...engine.slice(0, 6), 'sim/check']),
  portable('sim/engine', [...engine, 'sim/check'], interfaces),

  layerAt('sim/platform', false, ['node:', 'sim/engine/scenario/problem.ts', 'encoding-sniffer']),

  onNode('sim/sandbox/guards', ['sim/engine/kernel']),
  onNode(
    'sim/sandbox/modules',
    ['sim/check/plain.ts', 'sim/sandbox/guards', 'acorn', 'acorn-walk', 'esbuild', 'get-tsconfig'],
    ['sim/engine/scenario', 'sim/engine/search'],
  ),
  onNode('sim/sandbox/threads', [...sandbox, 'sim/engine/kernel', 'esbuild']),
  onNode('sim/sandbox/harness', [...sandbox, ...engine, 'sim/engine']),

  portable('sim/programs/http2', []),
  portable('sim/programs/open-requests.ts', ['protocols/building-blocks/view-kind.ts']),
  portable('sim/programs/requests.ts', [], ['sim/engine/world', 'protocols/host.ts']),
  portable(
    'sim/programs/functions',
    [
      'sim/check',
      'sim/engine/verdict/programming-errors.ts',
      'sim/engine/scenario',
      'sim/engine/world/machines/copy.ts',
      'protocols/contracts/lock.ts',
      ...interfaces,
    ],
    [
      'sim/engine/world',
      'sim/programs/process/system/supervision.ts',
      'protocols/contracts/event-log.ts',
      'protocols/contracts/transactions.ts',
    ],
  ),
  onNode(
    'sim/programs/process',
    [
      'sim/check/collections.ts',
      'sim/check/plain.ts',
      'sim/engine/scenario/called-functions.ts',
      'sim/engine/verdict/fatal-errors.ts',
      'sim/engine/scenario/signatures.ts',
      'sim/sandbox/guards',
      'sim/sandbox/modules',
      'sim/programs/http2',
      'sim/programs/open-requests.ts',
      'sim/programs/requests.ts',
      'protocols/assert.ts',
      'protocols/building-blocks/monitor.ts',
      'protocols/contracts/index.ts',
      'protocols/host.ts',
      'protocols/options.ts',
      'protocols/building-blocks/system.ts',
      'dns-packet',
    ],
    ['sim/engine/kernel', 'sim/engine/world', 'protocols/building-blocks/fact.ts'],
  ),
  onNode('sim/programs/objects', [
    ...sandbox,
    ...engine,
    'sim/check/plain.ts',
    'sim/programs/process',
    ...interfaces,
  ]),
  onNode(
    'sim/programs/databases',
    [...sandbox, 'sim/engine/world', 'libpg-query', '@ioredis/commands'],
    ['sim/engine/scenario', 'protocols/host.ts'],
  ),
  onNode('sim/programs/secrets', ['sim/check', 'sim/sandbox/guards']),
  onNode('sim/programs/commands', [
    ...sandbox,
    ...engine,
    'sim/check',
    'sim/programs/process',
    'sim/programs/secrets',
    'shell-quote',
  ]),
  onNode(
    'sim/programs/go',
    [
      'sim/check',
      'sim/sandbox/guards',
      'sim/programs/commands',
      'sim/sandbox/modules/resolver.ts',
      'sim/programs/process',
    ],
    ['sim/engine/world', 'sim/engine/source-location.ts', 'sim/sandbox/modules'],
  ),
  onNode('sim/programs/linux', [
    'sim/check',
    'sim/engine/world',
    'sim/engine/scenario/machines/command.ts',
    'sim/engine/verdict/fatal-errors.ts',
    'sim/sandbox/guards',
    'sim/sandbox/modules',
    'sim/programs/commands',
    'sim/programs/process',
    'protocols/host.ts',
    'dns-packet',
    'shell-quote',
  ]),

  {
    name: 'data of sim/http',
    at: ['sim/http/evidence.ts', 'sim/http/serial-support.ts'],
    mayImport: [],
    mayImportTypes: ['sim/check', 'protocols/host.ts'],
    isPortable: true,
  },
  onNode('sim/http/guesses.ts', ['sim/sandbox/guards']),
  {
    name: 'sim/http on Node',
    at: [
      /^sim\/http\/client\/(connections|fetch|local-steps|on-machine)\.ts$/,
      /^sim\/http\/servers\/(?!notation)/,
    ],
    mayImport: [
      ...['jws', 'letterparser', 'node:'],
      'sim/check/plain.ts',
      'sim/engine/kernel',
      'sim/engine/scenario',
      'sim/sandbox/guards',
      'sim/sandbox/modules',
      'sim/programs/process',
      'sim/programs/requests.ts',
      'sim/http',
    ],
    mayImportTypes: ['sim/engine/world', 'protocols/host.ts'],
    isPortable: false,
  },
  portable('sim/http/judging', [
    ...engine,
    'sim/check',
    'sim/programs/requests.ts',
    'data of sim/http',
    'sim/http/forwarding.ts',
  ]),
  portable('sim/http/explain', [...engine, 'sim/check', 'data of sim/http']),
  {
    name: 'the module of sim/http',
    at: ['sim/http/index.ts', 'sim/http/plugin.ts', 'sim/http/additions.ts'],
    mayImport: ['sim/http', 'sim/http/judging', 'sim/http/explain'],
    mayImportTypes: ['sim/engine', 'sim/engine/explain', 'data of sim/http'],
    isPortable: true,
  },
  {
    ...layerAt('sim/http/routes', false, ['*']),
    never: [...topLayers, 'sim/cli', ...entryPoints, ...outsideSkerry],
  },
  portable(
    'sim/http',
    [
      'sim/check',
      'sim/engine/scenario',
      'sim/programs/open-requests.ts',
      'sim/programs/requests.ts',
      'data of sim/http',
      ...interfaces,
      'protocols/assert.ts',
      'protocols/building-blocks/hash.ts',
      'tough-cookie',
      'zod',
    ],
    ['sim/engine/world/programs/process-host.ts'],
  ),

  portable('sim/sweep/extends.ts', ['sim/check/plain.ts', 'sim/engine/scenario']),
  ...topLayers.map(
    (name, index): Layer => ({
      ...layerAt(name, false, ['*']),
      never: [...topLayers.slice(index + 1), 'sim/cli', ...entryPoints, ...outsideSkerry],
    }),
  ),
  layerAt('sim/plugins.ts', false, ['plug-ins'], ['sim/cli']),
  { ...layerAt('sim/main.ts', false, ['*']), never: ['sim/cli', ...outsideSkerry] },
  {
    name: 'entry points',
    at: [/^sim\/[^/]+$/],
    mayImport: ['*'],
    never: ['sim/main.ts', ...outsideSkerry],
    isPortable: false,
  },
  { ...layerAt('sim/cli', false, ['*']), never: [...entryPoints, ...outsideSkerry] },
  {
    // They are written as a user would write them, so they get at skerry through its package only.
    name: 'example programs',
    at: ['scenarios/packages/', /^scenarios\/programs\/[^/]+\//],
    mayImport: ['packages'],
    isPortable: false,
  },
  {
    name: 'scenarios',
    at: ['scenarios/'],
    // Not all of `sim/engine/index.ts`, which loads the parser of scenario files in every worker.
    mayImport: [
      'protocols',
      'sim/check',
      'sim/http/index.ts',
      'sim/programs/functions',
      'sim/engine/verdict/exemptions.ts',
      'sim/engine/world/fault-traits.ts',
      'sim/engine/verdict/programming-errors.ts',
      'sim/engine/world/machines/clock.ts',
      'sim/engine/world/machines/operator-view.ts',
      'sim/engine/scenario/progress-bound.ts',
      'sim/engine/scenario/self-model.ts',
      ...[
        'catalogue',
        'content',
        'hand-over',
        'implemented',
        'key-writes',
        'lock-options',
        'check-timing',
        'stall',
        'with-options',
        'workload',
      ].map((name) => `sim/engine/scenario/catalogue/${name}.ts`),
    ],
    mayImportTypes: ['sim/engine'],
    isPortable: true,
  },
  {
    name: 'reports/page',
    at: ['reports/page/'],
    // Its simulator contains the engine and all protocols.
    mayImport: [
      ...[
        'reports',
        'reports/messages',
        'sim/engine/kernel',
        'sim/check',
        'sim/engine/scenario',
        'sim/engine/verdict',
        'sim/engine/run',
        'sim/engine/search',
        'sim/engine/explain',
        'sim/engine/world/fault-traits.ts',
        'scenarios',
        'protocols/clients.ts',
      ],
      ...['preact', 'preact/hooks'],
    ],
    mayImportTypes: ['sim/check', 'sim/engine', 'data of sim/http', 'sim/http/explain'],
    isPortable: false,
  },
  portable(
    'reports/messages',
    ['reports', 'sim/check', 'sim/engine/world/network/contents.ts', 'sim/programs/http2'],
    ['sim/engine/world'],
  ),
  {
    name: 'reports',
    at: ['reports/'],
    mayImport: [
      'sim/check/availability.ts',
      'sim/check/collections.ts',
      'sim/check/consistency/missed-write.ts',
      'sim/check/consistency/registers.ts',
      'sim/check/evidence.ts',
      'sim/check/leases/holds.ts',
      'sim/check/names/nearest.ts',
      'sim/check/outages.ts',
      'sim/check/plain.ts',
      'sim/check/with-texts.ts',
      'sim/check/wording.ts',
      'sim/engine/explain/few-faults.ts',
      'sim/engine/explain/notes.ts',
      'sim/engine/verdict/exemptions.ts',
      'sim/engine/world/fault-traits.ts',
      'sim/engine/world/programs/lock-pause.ts',
      'sim/engine/verdict/fatal-errors.ts',
      'sim/engine/verdict/reason.ts',
      'sim/engine/verdict/results.ts',
      'sim/engine/search/undelivered.ts',
      'sim/engine/search/timings.ts',
      'sim/engine/source-location.ts',
      'sim/engine/run/observing/exposed.ts',
      'sim/engine/scenario/kind.ts',
      'sim/engine/scenario/hosts.ts',
      'sim/engine/scenario/progress-bound.ts',
      'sim/engine/search/effort.ts',
      'sim/engine/search/seed.ts',
      'sim/engine/search/single-fault-phase.ts',
      'sim/engine/scenario/replicas/replicas.ts',
      'sim/engine/scenario/machines/spec.ts',
      'sim/engine/scenario/standby-checks.ts',
    ],
    mayImportTypes: ['sim/check', 'sim/engine', 'data of sim/http', 'sim/http/explain'],
    isPortable: true,
  },
  ...(plugins.length === 0 ? [] : pluginLayers),
  { name: 'test', at: ['test/', /^\w+\/test\//], mayImport: ['*'], isPortable: false },
];

const isOfPlugins = (path: string): boolean => plugins.some((folder) => path.startsWith(`${folder}/`));

const layerOf = (path: string): Layer | undefined =>
  layers.find(({ at }) =>
    at.some((place) =>
      typeof place !== 'string'
        ? place.test(path)
        : place.endsWith('/')
          ? path.startsWith(place)
          : path === place,
    ),
  );

/** What ships never imports what tests it, and checkers do not know the simulator. */
const importsWhatItMay: Rule = (source) => {
  const { path } = source;
  const layer = layerOf(path);
  if (layer === undefined) return [`${path} belongs to no layer`];
  return source.imports.flatMap(({ specifier, target, isType, line }) => {
    const other = specifier.startsWith('.') ? layerOf(target) : undefined;
    const fits = (allowed: string) =>
      allowed === other?.name ||
      allowed === target ||
      (allowed === 'packages' && !specifier.startsWith('.')) ||
      (allowed === 'node:' && target.startsWith('node:')) ||
      (allowed === 'portable' && other?.isPortable === true && !layer.never?.includes(other.name)) ||
      (allowed === '*' &&
        layer.never?.includes(other?.name ?? '') !== true &&
        (layer.name === 'test' || !isOfPlugins(target)));
    const isAllowed =
      (other !== undefined && layer === other) ||
      (target === 'sim/engine/source-location.ts' && path.startsWith('sim/')) ||
      layer.mayImport.some(fits) ||
      (isType && (layer.mayImportTypes ?? []).some(fits));
    if (isAllowed) return [];
    const where = other === undefined ? `"${specifier}"` : `${target}, of ${other.name}`;
    const types = layer.mayImportTypes?.some(fits) ? ' more than types from' : '';
    return [`${path}:${line}: ${layer.name} may not import${types} ${where}`];
  });
};

const outOfReach: Readonly<Record<string, readonly string[] | 'all'>> = {
  Date: ['now', 'parse'],
  Math: ['random'],
  performance: 'all',
  process: 'all',
  crypto: 'all',
};
const outOfReachByName = ['setTimeout', 'setInterval', 'setImmediate', 'fetch', 'require', 'Buffer'];

/** Portable code gets time, randomness and I/O from its caller. */
const touchesNothingReal: Rule = ({ path, tree }) => {
  if (layerOf(path)?.isPortable !== true) return [];
  const declared = namesDeclaredIn(tree);
  const complaints: string[] = [];
  const complain = (node: ts.Node, what: string) =>
    complaints.push(`${path}:${lineOf(tree, node)}: ${what} is not available in portable layers`);
  each(tree, (node) => {
    if (ts.isPropertyAccessExpression(node) && ts.isIdentifier(node.expression)) {
      const [object, property] = [node.expression.text, node.name.text];
      const forbidden = Object.hasOwn(outOfReach, object) ? outOfReach[object] : undefined;
      const isForbidden = forbidden === 'all' || forbidden?.includes(property);
      if (isForbidden && !declared.has(object)) complain(node, `${object}.${property}`);
    } else if (ts.isNewExpression(node) && (node.arguments ?? []).length === 0) {
      if (node.expression.getText(tree) === 'Date') complain(node, 'new Date()');
    } else if (ts.isIdentifier(node) && outOfReachByName.includes(node.text)) {
      if (!isNameOfSomething(node) && !declared.has(node.text)) complain(node, node.text);
    }
  });
  return complaints;
};

/** Nothing depends on what differs between versions, engines or locales. */
const computesTheSameEverywhere: Rule = ({ path, tree }) => {
  if (layerOf(path)?.name === 'test' || /^sim\/cli\/(?!real|histories)/.test(path)) return [];
  const complaints: string[] = [];
  const complain = (node: ts.Node, what: string) =>
    complaints.push(`${path}:${lineOf(tree, node)}: ${what} is not the same everywhere`);
  each(tree, (node) => {
    if (ts.isBinaryExpression(node) && node.operatorToken.kind === ts.SyntaxKind.AsteriskAsteriskToken) {
      const isWhole = (part: ts.Expression) => ts.isNumericLiteral(part) && /^\d+$/.test(part.text);
      const isExact = (isWhole(node.left) && isWhole(node.right)) || ts.isBigIntLiteral(node.left);
      if (!isExact) complain(node, '** of anything but whole literals');
    } else if (ts.isPropertyAccessExpression(node)) {
      const property = node.name.text;
      if (node.getText(tree) === 'Math.pow') complain(node, 'Math.pow');
      if (/^(localeCompare|toLocale\w*)$/.test(property)) complain(node, property);
    }
  });
  return complaints;
};

/** The files through which text leaves skerry. Each masks secrets. */
const exits = ['sim/skerry.ts', 'sim/cli/terminal/terminal.ts', 'sim/testing/exits.ts'];

/** Nothing else prints, so that no command and no kind of test can forget to mask a secret. */
const printsThroughExits: Rule = ({ path, tree }) => {
  const facesUsers = /^(sim\/(cli|testing|init|sweep)\/|reports\/(?!page)|\w+\/\w+\.ts$)/.test(path);
  if (!facesUsers || exits.includes(path) || layerOf(path)?.name === 'test') return [];
  const complaints: string[] = [];
  each(tree, (node) => {
    if (
      ts.isCallExpression(node) &&
      /^console\.\w+$|\bstd(out|err)\.write$/.test(node.expression.getText(tree))
    )
      complaints.push(`${path}:${lineOf(tree, node)}: prints without masking secrets`);
  });
  return complaints;
};

/** No state in modules: many simulations share one process. */
const keepsNothing: Rule = ({ path, tree }) => {
  const layer = layerOf(path);
  if (layer?.isPortable !== true && layer?.name !== 'protocols on Node') return [];
  return tree.statements.filter(ts.isVariableStatement).flatMap(({ declarationList: list }) => {
    const isConstant = (list.flags & ts.NodeFlags.Const) !== 0;
    return list.declarations
      .filter((declaration) => !isConstant || isEmptyCollection(declaration, tree))
      .map(
        (declaration) =>
          `${path}:${lineOf(tree, declaration)}: "${declaration.name.getText(tree)}" is state of the module, which outlives a run`,
      );
  });
};

/** A mutable collection that starts empty will be filled. */
function isEmptyCollection({ initializer, type }: ts.VariableDeclaration, tree: ts.SourceFile): boolean {
  if (initializer === undefined || /^readonly |^Readonly/.test(type?.getText(tree) ?? '')) return false;
  if (ts.isArrayLiteralExpression(initializer)) return initializer.elements.length === 0;
  return (
    ts.isNewExpression(initializer) &&
    // Entries of a weak map live no longer than their keys, so it can only be a cache.
    /^(Map|Set|WeakSet)$/.test(initializer.expression.getText(tree)) &&
    (initializer.arguments ?? []).length === 0
  );
}

/** Text for people. Facts have their own fields. */
const sentences = ['message', 'reason', 'text', 'about', 'promise', 'title', 'hint'];
const interpreters = [
  'match',
  'matchAll',
  'startsWith',
  'endsWith',
  'includes',
  'indexOf',
  'search',
  'split',
  'test',
  'exec',
];

/** These need facts that the errors of JavaScript, WebAssembly, fetch and yargs have only in their message. */
const readsForeignErrors = [
  'sim/check/formats/json-lines.ts',
  'sim/cli/rejection.ts',
  'sim/engine/verdict/programming-errors.ts',
  'sim/programs/go/process/process.ts',
  'web/races/kinds/error-after-write.ts',
];
/** Rewording a message must not change what the program does. */
const readsNoSentences: Rule = ({ path, tree }) => {
  if (['test', 'reports', 'reports of plug-ins'].includes(layerOf(path)?.name ?? '')) return [];
  // The learner has nothing to go by but the responses of other people's services.
  if (
    readsForeignErrors.includes(path) ||
    /^\w+\/init\/(learn\/(requests\/|sign-in\/|learner)|cluster\/meanings)/.test(path)
  )
    return [];
  const isSentence = (node: ts.Node): boolean =>
    (ts.isPropertyAccessExpression(node) && sentences.includes(node.name.text)) ||
    (ts.isIdentifier(node) && ['message', 'title'].includes(node.text));
  const complaints: string[] = [];
  each(tree, (node) => {
    if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return;
    const { expression: receiver, name } = node.expression;
    // Only what is split matters, and taking the lines of a text reads no facts.
    const isSplit = name.text === 'split';
    const takesLines = isSplit && node.arguments[0]?.getText(tree).includes(String.raw`\n`);
    if (!interpreters.includes(name.text) || takesLines) return;
    const sentence = [receiver, ...(isSplit ? [] : node.arguments)].find(isSentence);
    if (sentence === undefined) return;
    const what = sentence.getText(tree);
    complaints.push(`${path}:${lineOf(tree, node)}: ${what} is for people: put the fact into its own field`);
  });
  return complaints;
};

/** Regular expressions that recover a fact from text: what they look like, where they are ruled out, and where the fact is. */
const recoveries = [
  [/^\/\\d[+*]\$\/$/, /^(sim|reports)\//, 'a machine has an entry'],
  [/:\(?\\d\+\)?(\\\)\?)?\$|^\/\.\*:\/$/, /^(sim|reports)\//, 'a SourceLocation has a file and a line'],
  [
    /\b(select|insert|update|begin)\b/i,
    /^(sim\/\w+\/explain|reports)\//,
    'a statement has a store and a syntax',
  ],
] as const;
/** The first reads the stack traces of V8, and the second takes the port from an address that a program has given. */
const parsesLocations = ['sim/engine/source-location.ts', 'sim/programs/process/node-host.ts'];

const recoversNoFacts: Rule = ({ path, tree }) => {
  const complaints: string[] = [];
  each(tree, (node) => {
    if (!ts.isRegularExpressionLiteral(node) || parsesLocations.includes(path)) return;
    for (const [pattern, folders, instead] of recoveries)
      if (folders.test(path) && pattern.test(node.text))
        complaints.push(`${path}:${lineOf(tree, node)}: ${node.text} is not needed: ${instead}`);
  });
  return complaints;
};

const webWords = /^(races?|routes?|agendas?|experiments?|webhooks?|https?|urls?|cookies?|graphql)$/;
/** These name IP routes, and a function of JavaScript. */
const isAnotherMeaning = (path: string, node: ts.Node): boolean =>
  (path.startsWith('sim/engine/world/sockets/') && /route/i.test(node.getText())) ||
  node.parent.getText() === 'Promise.race';

/** What a request, a route or a race means is decided in `sim/http` or a plug-in. The engine and the checkers only pass its results along. */
const knowsNothingOfWeb: Rule = ({ path, tree }) => {
  if (!/^sim\/(engine|check)\//.test(path)) return [];
  const isWebText = (text: string) =>
    /^(GET|HEAD|POST|PUT|PATCH|DELETE)\b|serial-equivalence/.test(text) ||
    text.split(/(?<=[a-z])(?=[A-Z])|[^A-Za-z]+/).some((word) => webWords.test(word.toLowerCase()));
  const isStatus = (node: ts.Node) => ts.isLiteralExpression(node) && /^[1-5]\d\d$/.test(node.text);
  const isAboutAnswer = (node: ts.Node) => /status|label|answer/i.test(node.getText(tree));
  const complaints: string[] = [];
  each(tree, (node) => {
    const isWeb = ts.isBinaryExpression(node)
      ? isStatus(node.right) && isAboutAnswer(node.left)
      : (ts.isMemberName(node) || ts.isLiteralExpression(node) || ts.isTemplateLiteralToken(node)) &&
        isWebText(node.text);
    if (isWeb && !isAnotherMeaning(path, node))
      complaints.push(
        `${path}:${lineOf(tree, node)}: ${node.getText(tree)} belongs in sim/http or a plug-in`,
      );
  });
  return complaints;
};

/** Fields of the same name mean different things in different protocols. Only users select by them, in systems of their own. */
const selectsViewsByKind: Rule = ({ path, tree }) => {
  if (
    layerOf(path)?.name === 'test' ||
    path === 'sim/check/invariants/selector.ts' ||
    layerOf(path)?.name === 'example programs'
  )
    return [];
  const complaints: string[] = [];
  each(tree, (node) => {
    if (ts.isCallExpression(node) && ['exposing', 'withRole'].includes(node.expression.getText(tree)))
      complaints.push(`${path}:${lineOf(tree, node)}: select a view by its kind, which viewKind creates`);
  });
  return complaints;
};

const rules = {
  'no built-in check recognises a machine by the names of its fields': selectsViewsByKind,
  'the engine and the checkers know nothing of races, routes or HTTP': knowsNothingOfWeb,
  'each layer imports only what the table allows': importsWhatItMay,
  'portable layers use no real time, randomness or I/O': touchesNothingReal,
  'no computation depends on the JavaScript engine': computesTheSameEverywhere,
  'text only leaves where secrets are masked': printsThroughExits,
  'no module keeps state': keepsNothing,
  'no code extracts facts from a sentence': readsNoSentences,
  'no code parses SQL, source locations or the names of machines again': recoversNoFacts,
} satisfies Record<string, Rule>;

type Graph = ReadonlyMap<string, readonly string[]>;

const layerGraph = (sources: readonly Source[]): Graph =>
  new Map(
    layers.map(({ name }) => [
      name,
      sources
        .filter(({ path }) => layerOf(path)?.name === name)
        .flatMap((source) => source.imports.flatMap(({ target }) => layerOf(target)?.name ?? []))
        .filter((other) => other !== name),
    ]),
  );

/** The graph of the top-level folders, in which each folder of `sim`, and the page of `reports`, stands by itself. */
function folderGraph(sources: readonly Source[]): Graph {
  const folderOf = (path: string) =>
    layerOf(path)?.name === 'test' ? 'test' : /^(sim\/[^/]+|reports\/page|[^/]+)/.exec(path)![1]!;
  const graph = new Map<string, string[]>();
  for (const { path, imports } of sources) {
    const targets = imports.map(({ target }) => folderOf(target));
    graph.set(folderOf(path), [...new Set([...(graph.get(folderOf(path)) ?? []), ...targets])]);
  }
  return graph;
}

/** Imports of types and dynamic imports count, too. */
const fileGraph = (sources: readonly Source[]): Graph =>
  new Map(sources.map((source) => [source.path, source.imports.map(({ target }) => target)]));

/** Sets of nodes that all lead to each other (Tarjan, *Depth-First Search and Linear Graph Algorithms*, 1972). */
function cyclesIn(graph: Graph): string[][] {
  const places = new Map<string, number>();
  const path: string[] = [];
  const cycles: string[][] = [];
  /** The first place on the path that can be reached from a node. */
  const visit = (node: string): number => {
    const place = places.size;
    places.set(node, place);
    path.push(node);
    let first = place;
    for (const next of graph.get(node) ?? []) {
      if (!places.has(next)) first = Math.min(first, visit(next));
      else if (path.includes(next)) first = Math.min(first, places.get(next)!);
    }
    if (first === place) {
      const cycle = path.splice(path.indexOf(node));
      if (cycle.length > 1) cycles.push(cycle.sort());
    }
    return first;
  };
  for (const node of graph.keys()) if (!places.has(node)) visit(node);
  return cycles.sort();
}

async function allSources(): Promise<Source[]> {
  const sources: Source[] = [];
  for (const folder of ['protocols', 'sim', 'scenarios', 'reports', 'test', ...plugins]) {
    for (const path of await filesIn(`${folder}/`)) {
      // Prisma writes its client next to the program that uses it.
      if (!/(?<!\.d)\.tsx?$/.test(path) || path.includes('/generated/') || /^\w+\/examples\//.test(path))
        continue;
      sources.push(sourceOf(path, readFileSync(join(root, path), 'utf8')));
    }
  }
  return sources;
}

describe('the source code', async () => {
  const sources = await allSources();

  test('has files in every layer', () => {
    const used = new Set(sources.map(({ path }) => layerOf(path)?.name));
    expect(layers.map(({ name }) => name).filter((name) => !used.has(name))).toEqual([]);
  });

  test.each(Object.entries(rules))('%s', (_, rule) => {
    expect(sources.flatMap(rule)).toEqual([]);
  });

  test('has no plug-in that extends a module by declaration merging', () => {
    const merging = sources.filter(
      ({ path, tree }) => isOfPlugins(path) && tree.statements.some(ts.isModuleDeclaration),
    );
    expect(merging.map(({ path }) => path)).toEqual([]);
  });

  test.each(['batchesOf', 'triage'])('has one loop over seeds, which alone calls %s', (name) => {
    const callers = sources.filter(({ path, tree }) => {
      let calls = false;
      each(tree, (node) => {
        calls ||=
          ts.isCallExpression(node) && ts.isIdentifier(node.expression) && node.expression.text === name;
      });
      return calls && layerOf(path)?.name !== 'test';
    });
    expect(callers.map(({ path }) => path)).toEqual(['sim/sweep/runner/loop.ts']);
  });

  test('no two layers import each other, even indirectly', () => {
    expect(cyclesIn(layerGraph(sources))).toEqual([]);
  });

  test('no two folders of sim import each other, even indirectly', () => {
    expect(cyclesIn(folderGraph(sources))).toEqual([]);
  });

  test('no two files import each other, even indirectly', () => {
    expect(cyclesIn(fileGraph(sources))).toEqual([]);
  });
});

describe('each rule detects violations', () => {
  const verdict = (rule: Rule, path: string, text: string) => rule(sourceOf(path, text)).join('\n');

  /** A file that imports another one. Both paths begin at the root of the repository. */
  const importing = (path: string, target: string, statement = "import { x } from '%';") => {
    const specifier = target.endsWith('.ts') ? `./${posix.relative(posix.dirname(path), target)}` : target;
    return verdict(importsWhatItMay, path, statement.replace('%', specifier));
  };

  test.each([
    ['protocols/x.ts', 'sim/engine/world/world.ts'],
    ['protocols/x.ts', 'node:fs/promises'],
    ['protocols/raft/x.ts', 'protocols/node-host.ts'],
    ['protocols/node/x.ts', 'zod'],
    ['sim/check/x.ts', 'sim/engine/world/spec.ts'],
    ['sim/engine/kernel/x.ts', 'seedrandom'],
    ['sim/engine/kernel/x.ts', 'protocols/host.ts'],
    ['sim/engine/world/x.ts', 'protocols/raft/index.ts'],
    ['sim/engine/scenario/x.ts', 'sim/engine/run/outcome.ts'],
    ['sim/engine/run/x.ts', 'sim/engine/search/sweep-result.ts'],
    ['sim/engine/run/x.ts', 'sim/http/responses/classify.ts'],
    ['sim/engine/search/x.ts', 'sim/http/plugin.ts'],
    ['sim/engine/search/x.ts', 'scenarios/catalogue.ts'],
    ['sim/sandbox/guards/x.ts', 'sim/sandbox/modules/loader.ts'],
    ['sim/sandbox/harness/x.ts', 'sim/programs/process/process.ts'],
    ['sim/programs/commands/x.ts', 'sim/http/messages.ts'],
    ['sim/sweep/load/x.ts', 'sim/sweep/runner/sweep.ts'],
    ['sim/sweep/load/x.ts', 'scenarios/programs/notes/api.ts'],
    ['sim/sweep/runner/x.ts', 'sim/cli/run/run.ts'],
    ['sim/sweep/runner/x.ts', 'sim/main.ts'],
    ['scenarios/x.ts', 'sim/engine/kernel/loop.ts'],
    ['scenarios/programs/notes/x.ts', 'sim/check/index.ts'],
    ['reports/x.ts', 'chalk'],
    ['sim/sweep/runner/x.ts', 'web/plugin.ts'],
    ['sim/sweep/load/x.ts', 'sim/plugins.ts'],
    ['sim/cli/x.ts', 'sim/plugins.ts'],
    ['web/x.ts', 'sim/sim.ts'],
    ['web/races/x.ts', 'sim/platform/paths.ts'],
  ])('%s may not import %s', (path, target) => {
    expect(importing(path, target)).toContain('may not import');
  });

  test.each([
    "import '%';",
    "import type { X } from '%';",
    "export * from '%';",
    "type X = import('%').X;",
    "const x = await import('%');",
  ])('`%s` counts as an import', (statement) => {
    expect(importing('sim/check/x.ts', 'sim/engine/world/spec.ts', statement)).toContain('may not import');
  });

  test('where the table only allows types, nothing else may be imported', () => {
    const [path, target] = ['reports/x.ts', 'sim/engine/index.ts'];
    expect(importing(path, target)).toContain('more than types from');
    expect(importing(path, target, "import { type X } from '%';")).toBe('');
    expect(importing(path, target, "export type { X } from '%';")).toBe('');
  });

  test('a file outside all layers', () => {
    expect(verdict(importsWhatItMay, 'sim/utils/x.ts', '')).toContain('belongs to no layer');
  });

  test.each([
    ['Date.now()', 'Date.now'],
    ['new Date()', 'new Date()'],
    ['Math.random()', 'Math.random'],
    ['performance.now()', 'performance.now'],
    ['process.exit(1)', 'process.exit'],
    ['setTimeout(f, 1)', 'setTimeout'],
    ['const later = { setImmediate };', 'setImmediate'],
  ])('portable layers: %s', (text, what) => {
    expect(verdict(touchesNothingReal, 'sim/engine/world/x.ts', text)).toContain(`${what} is not available`);
    expect(verdict(touchesNothingReal, 'protocols/node/x.ts', text)).toBe('');
  });

  test('comments, strings and own names are not violations', () => {
    const text = `// Date.now()\nconst process = 1; process.toFixed(); new Date(0); clock.setTimeout(1); const words = 'Math.random()';`;
    expect(verdict(touchesNothingReal, 'sim/engine/search/x.ts', text)).toBe('');
  });

  test.each(['2 ** x', 'Math.pow(2, 3)', 'a.localeCompare(b)', '(1).toLocaleString()', '1.5 ** 2'])(
    '%s',
    (text) => {
      expect(verdict(computesTheSameEverywhere, 'reports/x.ts', text)).toContain('the same everywhere');
    },
  );

  test.each(['console.warn(text)', 'process.stderr.write(text)'])('%s bypasses the masks', (text) => {
    expect(verdict(printsThroughExits, 'sim/testing/a.ts', text)).toContain('without masking');
  });

  test('integer powers are exact', () => {
    expect(verdict(computesTheSameEverywhere, 'sim/engine/kernel/x.ts', '2 ** 32; 10n ** BigInt(x);')).toBe(
      '',
    );
  });

  test.each(['let calls = 0;', 'export let a;', 'const seen = new Map();', 'const queue: number[] = [];'])(
    'module state: %s',
    (text) => {
      expect(verdict(keepsNothing, 'protocols/raft/x.ts', text)).toContain('is state of the module');
    },
  );

  test('constants, caches and local variables are not state of a module', () => {
    const text = `const none: readonly number[] = [];\nconst table = new Map([[1, 2]]);\nconst memo = new WeakMap<Spec, Table>();\nfunction f() { let x = 0; return x; }`;
    expect(verdict(keepsNothing, 'sim/check/x.ts', text)).toBe('');
  });

  test.each([
    "if (violation.message.includes('passed')) stop();",
    'const [, host] = /^n(\\d)/.exec(error.message) ?? [];',
    "const [method] = operation.title.split(' ');",
    "const isMissing = problem.message.startsWith('there is no');",
  ])('a fact extracted from a sentence: %s', (text) => {
    expect(verdict(readsNoSentences, 'sim/engine/search/x.ts', text)).toContain('for people');
    expect(verdict(readsNoSentences, 'reports/x.ts', text)).toBe('');
  });

  test.each([
    [String.raw`host.replace(/\d+$/, '')`, 'has an entry'],
    [String.raw`/^(.*):(\d+)$/.exec(where)`, 'has a file and a line'],
    [`where.replace(/.*:/, '')`, 'has a file and a line'],
    ['/^(begin|commit)/i.test(text)', 'has a store and a syntax'],
  ])('a fact recovered from text: %s', (text, complaint) => {
    expect(verdict(recoversNoFacts, 'reports/x.ts', text)).toContain(complaint);
  });

  test.each([
    'if (operation.status === 429) wait();',
    "const isRead = method === 'GET';",
    'const { baseUrl } = step;',
    'const { raceCoverage } = outcome;',
    'names.push(task.route);',
    "if (name === 'http/request') skip();",
  ])('knowledge of the web: %s', (text) => {
    expect(verdict(knowsNothingOfWeb, 'sim/check/x.ts', text)).toContain('belongs in sim/http or a plug-in');
    expect(verdict(knowsNothingOfWeb, 'sim/http/x.ts', text)).toBe('');
  });

  test.each(["exposing<StoreView>('stored')", "withRole('leader')"])(
    'a machine recognised by its fields: %s',
    (text) => {
      expect(verdict(selectsViewsByKind, 'scenarios/caching/x.ts', text)).toContain('by its kind');
      expect(verdict(selectsViewsByKind, 'scenarios/programs/notes/x.ts', text)).toBe('');
    },
  );

  test('a cycle of three layers, and of the files in them', () => {
    const sources = [
      sourceOf('sim/engine/kernel/a.ts', `import '../world/b.ts';`),
      sourceOf('sim/engine/world/b.ts', `import { c } from '../search/c.ts';`),
      sourceOf('sim/engine/search/c.ts', `import type { A } from '../kernel/a.ts';\nimport './d.ts';`),
      sourceOf('sim/engine/search/d.ts', `const c = await import('./c.ts');`),
    ];
    expect(cyclesIn(layerGraph(sources))).toEqual([
      ['sim/engine/kernel', 'sim/engine/search', 'sim/engine/world'],
    ]);
    expect(cyclesIn(fileGraph(sources))).toEqual([
      ['sim/engine/kernel/a.ts', 'sim/engine/search/c.ts', 'sim/engine/search/d.ts', 'sim/engine/world/b.ts'],
    ]);
  });
});
