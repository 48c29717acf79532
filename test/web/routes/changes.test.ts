/** Which requests an edit affects, on a trace that is written into the code itself. */
import { describe, expect, test } from 'vitest';
import { changedEntries } from '../../../sim/sweep/runner/limit.ts';
import { affectedBy } from '../../../sim/web/routes/changes/affected.ts';
import {
  isFunction,
  nameOf,
  nodesIn,
  type ProjectSettings,
  parseFile,
} from '../../../sim/web/routes/changes/code.ts';
import type { Span, TracedFunction } from '../../../sim/web/routes/changes/tracer.ts';

const project: ProjectSettings = {
  resolve: (specifier) => (specifier === './f' ? 'f.js' : `/node_modules/${specifier}`),
  tsconfigAround: () => ({
    options: { experimentalDecorators: true, emitDecoratorMetadata: true },
    aliasesOf: () => ({ paths: [], belowBase: [] }),
  }),
};

/**
 * `«a,b:…»` is a function that these requests have run, where `-` is the start. `‹…›` is a branch that they have skipped, and
 * `⟦…⟧` is what the edit has put in the place of `removed`.
 */
function resultOf(marked: string, removed = '', file = 'f.js') {
  const open: { from: number; users: string[]; skipped: Span[] }[] = [];
  const functions: TracedFunction[] = [];
  let [text, skippedFrom, edit] = ['', 0, { from: 0, to: 0 }];
  for (const part of marked.split(/(«[^:]*:|[»‹›⟦⟧])/)) {
    const at = text.length;
    if (part.startsWith('«'))
      open.push({ from: at, users: part.slice(1, -1).split(',').filter(Boolean), skipped: [] });
    else if (part === '»') {
      const { from, users, skipped } = open.pop()!;
      const runs = users.map((user) => ({ request: user === '-' ? undefined : user, skipped }));
      functions.push({
        from,
        to: at,
        name: /^(?:function )?(\w+)\(/.exec(text.slice(from))?.[1] ?? '',
        runs,
      });
    } else if (part === '‹') skippedFrom = at;
    else if (part === '›') open.at(-1)!.skipped.push({ from: skippedFrom, to: at });
    else if (part === '⟦') edit = { ...edit, from: at };
    else if (part === '⟧') edit = { ...edit, to: at };
    else text += part;
  }
  const oldText = text.slice(0, edit.from) + removed + text.slice(edit.to);
  const files = { [file]: file.endsWith('.ts') ? inJavaScript(functions, text, file) : functions };
  return affectedBy(new Map([[file, oldText]]), { requests: [], files }, () => text, project);
}

/** A trace has offsets in the compiled code. This finds methods there by their names and order, and other functions by their lines. */
function inJavaScript(functions: readonly TracedFunction[], text: string, file: string): TracedFunction[] {
  const { code, tree } = parseFile(file, text, project)!;
  const lineOf = (whole: string, offset: number) => whole.slice(0, offset).split('\n').length;
  return functions.map((each) => {
    const nodes = nodesIn(tree);
    const index = functions.filter(({ name }) => name === each.name).indexOf(each);
    const { start, end } =
      nodes.filter((node) => node.type === 'MethodDefinition' && nameOf(node.key) === each.name)[index] ??
      nodes.find((node) => isFunction(node) && lineOf(code, node.start) === lineOf(text, each.from))!;
    return { ...each, from: start, to: end };
  });
}

function affectedIn(marked: string, removed?: string, file?: string): string {
  const affected = resultOf(marked, removed, file);
  return 'requests' in affected ? affected.requests.toSorted().join() : 'everything';
}

const other = "\napp.post('/b', «b:() => { other(); }»);\n";

test.each([
  ['a handler', `app.post('/a', «a:() => { ⟦x();⟧ }»);${other}`, 'a'],
  ['a shared helper', `«a,c:function help() { ⟦x();⟧ }»${other}`, 'a,c'],
  ['a callback that has never run', `app.post('/a', «a:() => { go(«:() => { ⟦x();⟧ }»); }»);${other}`, 'a'],
  ['a function that nothing has run', `«:function help() { ⟦x();⟧ }»${other}`, 'everything'],
  ['a function that also runs at the start', `«-,a:function help() { ⟦x();⟧ }»${other}`, 'everything'],
  ['a constant', `const limit = 1⟦2⟧;${other}`, 'everything'],
  ['the middleware of a route', `app.post('/a', ⟦auth, ⟧«a:() => {}»);${other}`, 'everything'],
  ['a comment', `⟦// Why.\n/* And\nhow. */\n⟧${other}`, ''],
  ['the start of a comment in front of code', `⟦// ⟧app.use(lock);${other}`, 'everything'],
  ['a further name in an import', `import { a⟦, b⟧ } from 'c';${other}`, ''],
  ['a new route', `⟦app.post('/a', auth, wrap(«a:() => { go(); }»));\n⟧${other}`, 'a'],
  ['a new route that no request reaches', `⟦app.post('/a', «:() => { go(); }»);\n⟧${other}`, 'everything'],
  [
    'a new route next to new middleware',
    `⟦app.use(lock);\napp.post('/a', «a:() => {}»);\n⟧${other}`,
    'everything',
  ],
  ['a new function', `⟦export const help = «a:() => {}»;\n⟧${other}`, 'a'],
  [
    'a helper that another request has skipped',
    `«a:function help() { ⟦x();⟧ }» go(«c:() => { if (rare) ‹help();› }»);${other}`,
    'a,c',
  ],
  [
    'a helper that it would reach through another',
    `const help = wrap(«a:() => { ⟦x();⟧ }»);\n«:function rare() { help(); }»\ngo(«c:() => { ‹rare();› }»);${other}`,
    'a,c',
  ],
  [
    'a helper whose namesake another request calls',
    `«a:function help() { ⟦x();⟧ }» const mine = { «c:help() {}» }; go(«c:() => { mine.help(); }»);`,
    'a',
  ],
  [
    'a loader whose result another request takes from memory',
    `«a:function load() { ⟦x();⟧ }» «a,c:function get() { return cached ??= load(); }»${other}`,
    'a,c',
  ],
  [
    'a callback in a handler, whose variable has a common name',
    `go(«a:() => { const rows = map(«a:() => { ⟦x();⟧ }»); }»); go(«c:() => { rows; }»);`,
    'a',
  ],
  [
    'a named handler',
    `«a:function add() { ⟦x();⟧ }»\napp.post('/a', add);\napp.post('/c', «c:() => { app.db; }»);`,
    'a',
  ],
  ...[
    'const hold = help;',
    'const hold = {\n  x: help,\n};',
    "import { help as hold } from './f';",
    "export default help;\nimport hold from './f';",
    'hold.push(help);',
  ].map((alias) => [
    `a helper with an alias: ${alias}`,
    `«a:function help() { ⟦x();⟧ }»\n${alias}\ngo(«c:() => { ‹hold();› }»);${other}`,
    'a,c',
  ]),
])('an edit of %s', (_, marked, affected) => expect(affectedIn(marked)).toBe(affected));

test.each(['app.use(lock);\n', '// '])('removing %j at the top level affects everything', (removed) => {
  expect(affectedIn(`⟦⟧app.use(auth);${other}`, removed)).toBe('everything');
});

const help = '«a:function help() { ⟦x();⟧ }»\n';
const rarely = (code: string) => `\napp.post('/c', «c:() => { if (rare) ‹${code};› }»);${other}`;

test.each([
  [
    'a line of a template that looks like a comment',
    `const sql = \`\n⟦// all rows\n⟧\`;${other}`,
    'everything',
  ],
  ['a blank line in a template', `const mail = \`To: a\n⟦\n⟧Hello\`;${other}`, 'everything'],
  ['a template that looks like an import', `const text = \`\nimport { a⟦, b⟧ }\`;${other}`, 'everything'],
  [
    'an object after an import without a semicolon',
    `import a from 'a'\nconst options = { a⟦, b⟧ }${other}`,
    'everything',
  ],
  [
    'an import that hides a global',
    `import { a⟦, setTimeout⟧ } from 'c';\nsetTimeout(a);${other}`,
    'everything',
  ],
  ['the name under which something is imported', `import { ⟦fast as ⟧hash } from 'c';${other}`, 'everything'],
  [
    'middleware after a new route without a semicolon',
    `⟦app.post('/x', x)\napp.use(lock)\napp.post('/a', «a:() => {}»)\n⟧${other}`,
    'everything',
  ],
  [
    'a new entry of a cache that looks like a route',
    `⟦cache.put('key', «a:() => {}»);\n⟧${other}`,
    'everything',
  ],
  [
    'a new route with a semicolon in a regular expression',
    `⟦app.post('/a', split(/;/), «a:() => {}»);\n⟧${other}`,
    'a',
  ],
  ['a comment at the end of a line', `const limit = 2;⟦ // Why.⟧${other}`, ''],
  ['a line in the middle of a comment', `/**\n⟦ * Why.\n⟧ */${other}`, ''],
  ['the layout of a declaration', `const limits = [⟦\n  ⟧1, 2];${other}`, ''],
  ['a helper that a comment mentions', `${help}${rarely('go(/* help */)')}`, 'a'],
  ['a helper that a sentence mentions', `${help}${rarely("log('ask for help', /help/)")}`, 'a'],
  [
    'a helper with a name that is not ASCII',
    `«a:function größe_ä() { ⟦x();⟧ }»${rarely('größe_ä()')}`,
    'a,c',
  ],
  ['a function in a list', `const steps = [\n  «a:() => { ⟦x();⟧ }»,\n];${rarely('run(steps)')}`, 'a,c'],
  [
    'a function that a factory returns',
    `«-:function make() {\n  return «a:() => { ⟦x();⟧ }»;\n}»\nconst hold = make();${rarely('hold()')}`,
    'a,c',
  ],
  [
    'an anonymous default export',
    `export default «a:() => { ⟦x();⟧ }»;\nimport hold from './f';${rarely('hold()')}`,
    'a,c',
  ],
  [
    'a default export next to that of a package',
    `${help}export default help;\nimport pg from 'pg';${rarely('pg()')}`,
    'a',
  ],
  [
    'a method that is called by a computed name',
    `class Shop { «a:sell() { ⟦x();⟧ }» }${rarely('shop[action]()')}`,
    'a,c',
  ],
  [
    'a method next to one that another request may call',
    `class Shop { «a:sell() { ⟦x();⟧ }» «:buy() {}» }\nconst shop = new Shop();${rarely('shop.buy()')}`,
    'a',
  ],
  ['a constructor', `class Cart { «a:constructor() { ⟦x();⟧ }» }${rarely('new Cart()')}`, 'a,c'],
  [
    'a helper of middleware that also runs during the logins',
    `${help}app.use(«-,c:() => { if (rare) ‹help();› }»);${other}`,
    'a,c',
  ],
  [
    'a handler that a function adds at the start',
    `«-:function create() { app.post('/a', «a:() => { ⟦x();⟧ }»); }»\nconst app = create();${rarely('app.db')}`,
    'a',
  ],
  ...[
    'const { hold } = wrap(help);',
    'const [hold] = [help];',
    'const first = 1, hold = wrap(help);',
    'const hold = wrap(\nhelp,\n);',
    'const hold = wrap(\r\n  help,\r\n);',
    'if (on) {\n  var hold = wrap(help);\n}',
    "const { help:hold } = require('./f');",
    "export { help as default };\nimport hold from './f';",
    "export default help;\nexport { default as hold } from './f';",
    "module.exports = wrap(help);\nconst hold = require('./f');",
    "hold.put('key', help);",
    'Object.assign(hold, { help });',
    'for (const step of [help]) hold.push(step);',
    '«-:function keep(step) { hold.push(step); }»\nkeep(help);',
    'const keep = «-:(step) => hold.push(step)»;\nkeep(help);',
    "hold.on('a', help).on('b', next);",
    'hold.process(help).catch(log);',
    'hold?.push(help);',
    'hold && hold.push(help);',
    'hold.push(help), go();',
    "const off = hold.on('a', help);",
    '«-:function start() { return hold.push(help); }»',
    'new Worker(hold, help);',
    'hold(help);',
    "hold('a')(help);",
    `hold.add\`\${help}\`;`,
    "const hold = cache.get('/key', help);",
    "const hold = bind(shop, 'help');",
    'const hold = signal();\nconst off = hold(help);',
    'const { on, hold } = createBus();\non(help);',
    'class Steps { «-:keep(step) { hold.push(step); }» }\nsteps.keep(help);',
    'class Step { «-:constructor(step) { hold.push(step); }» }\nnew Step(help);',
    "class Bus { «-:start() { this.on('a', help); }» }\nconst hold = new Bus();",
  ].map((alias) => [
    `a helper with the alias ${JSON.stringify(alias)}`,
    `${help}${alias}${rarely('hold()')}`,
    'a,c',
  ]),
])('the syntax decides about an edit of %s', (_, marked, affected) =>
  expect(affectedIn(marked)).toBe(affected),
);

test.each([
  ["app.all('/api/*', lock, ƒ)", 'everything'],
  ["app.all('/b', lock, ƒ)", 'everything'],
  ["app.post('/*', lock, ƒ)", 'everything'],
  [`app.post(\`/\${name}\`, lock, ƒ)`, 'everything'],
  ["app.post('/:id', lock, ƒ)", 'everything'],
  ["app.post('/b', lock, ƒ)", 'everything'],
  ["app.post('/a', (limit = 5, ƒ))", 'everything'],
  ["app.post('/a', cap(limit++), ƒ)", 'everything'],
  ["app.post('/a/:id', ƒ)", 'a'],
  ["app.get('/b', lock, ƒ)", 'a'],
])('the new route %s affects %s', (route, affected) => {
  expect(affectedIn(`⟦${route.replace('ƒ', '«a:() => { count = 1; }»')};⟧${other}`)).toBe(affected);
});

test.each([
  ["export { help };\nimport * as steps from './f';", 'run(steps)', 'a,c'],
  ["export { help };\nimport * as steps from './f';", 'steps.next()', 'a'],
  ["export { help };\nimport * as steps from 'pg';", 'run(steps)', 'a'],
  ["export { help };\nimport * as steps from './f';\nhold.add(steps);", 'hold()', 'a,c'],
  ["export { help };\nexport * as all from './f';\nimport { all as steps } from './f';", 'run(steps)', 'a,c'],
  ["module.exports = { help };\nconst steps = require('./f');", 'run(steps)', 'a,c'],
  ["module.exports = { help };\nconst steps = require('./f');", 'steps.next()', 'a'],
  ["module.exports = { help };\nconst { next } = require('./f');", 'run(next)', 'a'],
  ["module.exports = { help };\nconst { next, ...steps } = require('./f');", 'run(steps)', 'a,c'],
  ['exports.help = help;', "run(require('./f'))", 'a,c'],
  ['', "run('Shop@help')", 'a,c'],
  ['', `run(\`\${area}.help\`)`, 'a,c'],
  ['', 'new Function(text)()', 'a,c'],
  ['class Cart { «:toJSON() { help(); }» }', 'cart.toJSON()', 'a,c'],
  ['', 'shop[action].call(shop)', 'a,c'],
  ['', 'shop[action].apply(shop)', 'a,c'],
  ['', 'go(shop[action].bind(shop))', 'a,c'],
  ['class Job { «:work() { help(); }» }', 'queue.dispatch(new Job())', 'a,c'],
  ['class Job { «:work() { help(); }» }\nclass Mail extends Job {}', 'queue.dispatch(new Mail())', 'a,c'],
  ["export default class Job { «:work() { help(); }» }\nimport Mail from './f';", 'go(new Mail())', 'a,c'],
  ['class Job { «:work() { help(); }» }\nqueue.add(new Job());', 'queue.run()', 'a,c'],
])('an edit of a helper after %j, where a request may run %s, affects %s', (start, code, affected) => {
  expect(affectedIn(`${help}${start}${rarely(code)}`)).toBe(affected);
});

test.each([
  ['always', 'step()', 'a'],
  ['sometimes', 'rare && ‹step()›', 'a,c'],
])('an edit of a function whose wrapper %s calls it', (_, call, affected) => {
  const wrap = `«-:function wrap(step) { return «-,a,c:() => ${call}»; }»\n`;
  const routes = "app.post('/a', wrap(help));\napp.post('/c', wrap(«c:() => {}»));";
  expect(affectedIn(`${help}${wrap}${routes}${other}`)).toBe(affected);
});

test('removing middleware together with the end of one handler and the start of the next affects everything', () => {
  const removed = "});\napp.use(lock);\napp.post('/c', () => {\n";
  expect(affectedIn(`app.post('/a', «a:() => {\n⟦⟧}»);${other}`, removed)).toBe('everything');
});

test('changing the ends of lines affects nothing', () => {
  expect(affectedIn(`const limit = 2;⟦\r⟧${other}`)).toBe('');
});

test.each([
  ['an interface', `interface Seat { id: number⟦; row: string⟧ }${other}`, ''],
  ['the type of a constant', `const limit⟦: number⟧ = 2;${other}`, ''],
  ['an import of types', `⟦import type { Seat } from './seat';\n⟧${other}`, ''],
  ['an enum', `enum Kind { ⟦Free, ⟧Taken }${other}`, 'everything'],
  [
    'a helper with a typed alias',
    `${help}const first = 1, hold: Step<1> = wrap(help);${rarely('hold()')}`,
    'a,c',
  ],
  ['a decorator', `class Shop {\n⟦  @Guard()\n⟧  @Post()\n  «a:sell() {}»\n}${other}`, 'everything'],
  [
    'a type that a decorator reads',
    `class Shop {\n  @Post()\n  «a:sell(count⟦: number⟧) {}»\n}${other}`,
    'everything',
  ],
  [
    'a decorated method',
    `class Shop {\n  @Post()\n  «a:sell() { ⟦x();⟧ }»\n  @Get()\n  «c:list() { key; }»\n}${other}`,
    'a',
  ],
  [
    'a new method with a call in its decorator',
    `class Shop {\n  @Get()\n  «c:list() {}»\n⟦  @Guard(role('staff'))\n  «a:sell() {}»\n⟧}${other}`,
    'a',
  ],
  [
    'a decorator of a method whose namesake in another class is new',
    `class A {\n  @Get()\n  list() {}\n⟦  @Lock()\n  «c:create() {}»\n}\nclass B {\n  «a:create() {}»\n⟧}${other}`,
    'everything',
    '  create() {}\n}\nclass B {\n',
  ],
  [
    'a new method of a decorated class',
    `@Controller()\nexport class Shop {\n  @Get()\n  list() {}\n⟦  @Post()\n  «a:sell() {}»\n⟧}${other}`,
    'a',
  ],
  [
    'a new method with an assignment in its decorator',
    `class Shop {\n  @Get()\n  «c:list() {}»\n⟦  @Cap((limit = 5))\n  «a:sell() {}»\n⟧}${other}`,
    'everything',
  ],
])('in TypeScript, an edit of %s', (...[, marked, affected, removed]) =>
  expect(affectedIn(marked, removed, 'f.ts')).toBe(affected),
);

test('the line of a change to shared code is named', () => {
  expect(resultOf(`go();\n\nconst limit = ⟦2⟧;${other}`, '1')).toEqual({
    everything: { file: 'f.js', line: 3 },
  });
});

test.each([
  ['cannot be parsed', `go(«a:() => { ⟦x();⟧ ) }»);`, ''],
  ['could not be parsed before', `go(«a:() => { ⟦x();⟧ }»);`, ')'],
  ['lacks a function of the trace', `go(«a:() => { ⟦x();⟧ }»); «c:stop()»;`, ''],
])('a file that %s affects everything', (_, marked, removed) => {
  expect(resultOf(marked, removed)).toEqual({ everything: { file: 'f.js', isUnreadable: true } });
});

describe('an edit of a scenario', () => {
  const before = 'workload: { keys: 2, variables: { n: [1] }, requests: { a: PUT /a, b: PUT /b } }';
  test.each([
    ['b: PUT /b', 'b: PUT /c, d: PUT /d', ['b', 'd']],
    ['n: [1]', 'n: [1], m: [2]', []],
    ['n: [1]', 'n: [2]', undefined],
    ['keys: 2', 'keys: 3', undefined],
    [', b: PUT /b', '', undefined],
  ])('from "%s" to "%s" selects %j', (old, now, entries) => {
    expect(changedEntries({ before: () => before, after: () => before.replace(old, now) })).toEqual(entries);
  });
});
