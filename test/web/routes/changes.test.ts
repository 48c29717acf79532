/** Which requests an edit affects, on a trace that is written into the code itself. */
import { describe, expect, test } from 'vitest';
import { changedEntries } from '../../../sim/sweep/runner/limit.ts';
import { affectedBy, type Span, type TracedFunction } from '../../../sim/web/routes/changes/affected.ts';
import { editsIn } from '../../../sim/web/routes/changes/git.ts';

/**
 * `«a,b:…»` is a function that these requests have run, where `-` is the start. `‹…›` is a branch that they have skipped, and
 * `⟦…⟧` is what the edit has put in the place of `removed`.
 */
function affectedIn(marked: string, removed = '') {
  const open: { from: number; users: string[]; skipped: Span[] }[] = [];
  const functions: TracedFunction[] = [];
  let [text, skippedFrom, edit] = ['', 0, { from: 0, to: 0, removed }];
  for (const part of `«-:${marked}»`.split(/(«[^:]*:|[»‹›⟦⟧])/)) {
    const at = text.length;
    if (part.startsWith('«'))
      open.push({ from: at, users: part.slice(1, -1).split(',').filter(Boolean), skipped: [] });
    else if (part === '»') {
      const { from, users, skipped } = open.pop()!;
      const runs = users.map((user) => ({ request: user === '-' ? undefined : user, skipped }));
      functions.push({ from, to: at, name: /^function (\w+)/.exec(text.slice(from))?.[1] ?? '', runs });
    } else if (part === '‹') skippedFrom = at;
    else if (part === '›') open.at(-1)!.skipped.push({ from: skippedFrom, to: at });
    else if (part === '⟦') edit = { ...edit, from: at };
    else if (part === '⟧') edit = { ...edit, to: at };
    else text += part;
  }
  const affected = affectedBy(
    new Map([['f', [edit]]]),
    { requests: [], files: { f: functions } },
    () => text,
  );
  return 'requests' in affected ? affected.requests.toSorted().join() : 'everything';
}

const other = "\napp.post('/b', «b:() => { other(); }»);\n";

test.each([
  ['a handler', `app.post('/a', «a:() => { ⟦x⟧(); }»);${other}`, 'a'],
  ['a shared helper', `«a,c:function help() { ⟦x⟧(); }»${other}`, 'a,c'],
  ['a callback that has never run', `app.post('/a', «a:() => { go(«:() => { ⟦x⟧(); }»); }»);${other}`, 'a'],
  ['a function that nothing has run', `«:function help() { ⟦x⟧(); }»${other}`, 'everything'],
  ['a function that also runs at the start', `«-,a:function help() { ⟦x⟧(); }»${other}`, 'everything'],
  ['a constant', `const limit = ⟦2⟧;${other}`, 'everything'],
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
    `«a:function help() { ⟦x⟧(); }» go(«c:() => { if (rare) ‹help();› }»);${other}`,
    'a,c',
  ],
  [
    'a helper that it would reach through another',
    `const help = wrap(«a:() => { ⟦x⟧(); }»);\n«:function rare() { help(); }»\ngo(«c:() => { ‹rare();› }»);${other}`,
    'a,c',
  ],
  [
    'a helper whose namesake another request calls',
    `«a:function help() { ⟦x⟧(); }» «c:function help() {}» go(«c:() => { mine.help(); }»);`,
    'a',
  ],
  [
    'a loader whose result another request takes from memory',
    `«a:function load() { ⟦x⟧(); }» «a,c:function get() { return cached ??= load(); }»${other}`,
    'a,c',
  ],
  [
    'a callback in a handler, whose variable has a common name',
    `go(«a:() => { const rows = map(«a:() => { ⟦x⟧(); }»); }»); go(«c:() => { rows; }»);`,
    'a',
  ],
  [
    'a named handler',
    `«a:function add() { ⟦x⟧(); }»\napp.post('/a', add);\napp.post('/c', «c:() => { app.db; }»);`,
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
    `«a:function help() { ⟦x⟧(); }»\n${alias}\ngo(«c:() => { ‹hold();› }»);${other}`,
    'a,c',
  ]),
])('an edit of %s', (_, marked, affected) => expect(affectedIn(marked)).toBe(affected));

test.each(['app.use(lock);\n', '// '])('removing %j at the top level affects everything', (removed) => {
  expect(affectedIn(`⟦⟧app.use(auth);${other}`, removed)).toBe('everything');
});

test('the hunks of a diff become edits, without what stays the same in a line', () => {
  const diff =
    '--- a/f\n+++ b/f\n@@ -1 +1 @@\n-go(old);\n+go(new);\n@@ -2,0 +3 @@ two\n+three\n@@ -3 +3,0 @@\n--gone\n';
  expect(editsIn(diff, 'go(new);\ntwo\nthree\nend\n')).toEqual([
    { from: 3, to: 6, removed: 'old' },
    { from: 13, to: 19, removed: '' },
    { from: 19, to: 19, removed: '-gone\n' },
  ]);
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
