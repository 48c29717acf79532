/** A process loads modules as Node does. Real Node gives the expected output wherever it can run the program. */
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { printedBy, printedByNode, projectOf, simulated } from './projects.ts';

const codeOf =
  'const codeOf = (load) => { try { return load(); } catch (error) { return error.code ?? error.name; } };';

/** The first file is the program. */
const projects: Readonly<Record<string, Readonly<Record<string, string | object>>>> = {
  CommonJS: {
    'main.cjs': `#!/usr/bin/env node
      ${codeOf}
      const path = require('path');
      console.log(require('./a'), require.main === module, module.id, this === exports, require('./folder'));
      sloppy = 1;
      console.log(globalThis.sloppy, path.relative(__dirname, require.resolve('./folder')), require.resolve('fs'));
      const first = require('./counter.js');
      delete require.cache[require.resolve('./counter')];
      console.log(first, require('./counter'), require('./data'), module.children.length > 2);
      console.log(['./none', 'none', 'node:none', './broken', './fails', './fails'].map((name) => codeOf(() => require(name))).join());
      const Module = require('module');
      const load = Module._load;
      Module._load = (name, ...rest) => (name === 'alias' ? 'hooked' : load(name, ...rest));
      require.extensions['.txt'] = (module, file) => module._compile('module.exports = 7', file);
      console.log(require('alias'), require('./note.txt'), Module.createRequire(__dirname + '/folder/x.js')('./lib'));
      return;`,
    'a.js': 'exports.early = 1; exports.seen = require("./b"); exports.late = 2;',
    'b.js': 'module.exports = Object.keys(require("./a"));',
    'folder/package.json': { main: 'lib' },
    'folder/lib/index.js': 'module.exports = "lib";',
    'counter.js': 'module.exports = globalThis.count = (globalThis.count ?? 0) + 1;',
    'data.json': { list: [1] },
    'broken.js': 'let let;',
    'fails.js': 'throw new RangeError();',
    'note.txt': 'text',
  },
  'folders that a program adds to the search': {
    'main.cjs': `'use strict';
      ${codeOf}
      console.log(codeOf(() => require('models/user')), codeOf(() => require('log')));
      process.env.NODE_PATH = __dirname + '/src';
      require('module')._initPaths();
      module.paths.push(__dirname + '/lib');
      process.mainModule = module;
      console.log(require('models/user'), require('log'), codeOf(() => require('none')));`,
    'src/models/user.js': 'module.exports = "user of " + require("settings");',
    'src/settings/index.js': 'module.exports = "settings";',
    'lib/log.js': 'module.exports = "log";',
  },
  'live bindings and cycles': {
    'main.mjs': `import { count, add, "odd name" as odd } from './all.mjs';
      import * as all from './all.mjs';
      import unnamed, { early } from './cycle.mjs';
      ${codeOf}
      console.log(count, add(), count, all.count, odd, Object.keys(all).join(), all.inner.default.name, this);
      console.log(unnamed.name, early, codeOf(() => { undeclared = 1; }), codeOf(() => { add = 1; }), codeOf(() => { count = 1; }));
      console.log(typeof require, typeof __dirname, String(all[Symbol.toStringTag]), ((count) => count)(9));
      export function hoisted() { return 'hoisted'; }
      export const late = 1;`,
    'all.mjs': `export * from './counter.mjs'; export * as inner from './counter.mjs'
      import { count as own } from './counter.mjs'
      export { own as "odd name" }`,
    'counter.mjs': `export let count = 0, { a, b: [c] } = { a: 1, b: [2] };
      export const add = () => ++count
      export default class {}
      [1].forEach(add)`,
    'cycle.mjs': `import { hoisted, late } from './main.mjs';
      ${codeOf}
      export const early = [hoisted(), codeOf(() => late)];
      export default async function* () {}`,
  },
  'top-level await and dynamic imports': {
    'main.mjs': `import './slow.mjs';
      import './fast.mjs';
      import legacy, { named } from './legacy.cjs';
      import data from './data.json' with { type: 'json' };
      const { url, dirname, filename } = import.meta;
      console.log(legacy.default, named, data, url.endsWith('/main.mjs'), filename === dirname.replace(/\\/?$/, '/main.mjs'));
      const name = './' + 'fast.mjs';
      console.log((await import(name)) === (await import(import.meta.resolve(name))), await legacy.load(), await legacy.hidden());
      await import(name + '?again');
      for await (const name of ['./none.mjs', './wrong.mjs', './throws.mjs', './throws.mjs'])
        await import(name).catch((error) => console.log(error instanceof Error, error.code ?? error.name));
      console.log((await import('data:text/javascript,export default 5')).default, import('node:os') instanceof Promise);`,
    'slow.mjs':
      'console.log("slow starts"); await new Promise((go) => setTimeout(go, 5)); console.log("slow ends");',
    'fast.mjs': 'console.log("fast"); export const value = 3;',
    'legacy.cjs': `exports.__esModule = true; exports.default = 1; exports.named = 2;
      exports.load = async () => (await import('./fast.mjs')).value + { import() { return ' import() '; } }.import();
      exports.hidden = async () => typeof (await new Function('name', 'return import(name)')('node:path')).join;`,
    'wrong.mjs': 'import { none } from "./fast.mjs";',
    'throws.mjs': 'console.log("once"); throw new RangeError();',
    'data.json': [1],
  },
  'require of ES modules': {
    'main.cjs': `${codeOf}
      console.log({ ...require('./plain.mjs') }, require('./detected.js').value, require('./whole.mjs'), codeOf(() => require('./waits.mjs')));`,
    'plain.mjs': 'export default 1; export const two = 2;',
    'detected.js': 'export const value = 3;',
    'whole.mjs': 'const all = [4]; export { all as "module.exports" };',
    'waits.mjs': 'await 0;',
  },
  'exports and imports of packages': {
    'main.js': `import { createRequire } from 'node:module';
      import dual from 'dual';
      import own from '#lib/own';
      import itself from 'app/lib';
      const require = createRequire(import.meta.url);
      ${codeOf}
      console.log(dual, own, itself, require('#dual'), require('@scope/outer'));
      console.log(['dual', 'dual/parts/a', 'dual/parts/private/b', 'dual/cjs.cjs', '#none'].map((name) => codeOf(() => require(name))).join());`,
    'package.json': {
      name: 'app',
      type: 'module',
      exports: { './lib': './lib/own.js' },
      imports: { '#lib/*': './lib/*.js', '#dual': 'dual' },
    },
    'lib/own.js': 'export default "own";',
    'node_modules/dual/package.json': {
      exports: {
        '.': { browser: './none.js', node: { import: './esm.mjs', require: ['./cjs.cjs'] } },
        './parts/*': './parts/*.js',
        './parts/private/*': null,
      },
    },
    'node_modules/dual/esm.mjs': 'export default "imported";',
    'node_modules/dual/cjs.cjs': 'module.exports = "required";',
    'node_modules/dual/parts/a.js': 'module.exports = "a";',
    'node_modules/dual/parts/private/b.js': '',
    'node_modules/@scope/outer/index.js': 'module.exports = require("dual");',
    'node_modules/@scope/outer/node_modules/dual/index.js': 'module.exports = "nested";',
  },
  'values of Node’s modules': {
    'main.cjs': `const assert = require('node:assert'), fs = require('node:fs'), util = require('node:util'), vm = require('node:vm');
      const thrown = (task) => { try { task(); } catch (error) { return error; } };
      const parsed = require('node:path').parse('/a/b.c'), names = fs.readdirSync(__dirname + '/folder'), invalid = thrown(() => Buffer.from(1));
      class Own extends Error {}
      console.log(thrown(() => fs.readFileSync('/no/such')) instanceof Error, invalid instanceof TypeError, invalid instanceof RangeError);
      console.log(invalid instanceof Own, invalid.constructor === TypeError, Buffer.alloc(1) instanceof Uint8Array, Buffer.alloc(1).buffer instanceof ArrayBuffer);
      console.log(fs.promises.stat(__dirname) instanceof Promise, names instanceof Array, parsed instanceof Object, fs.stat instanceof Function);
      console.log(fs.statSync(__dirname).mtime instanceof Date, Object.getPrototypeOf(parsed) === Object.prototype, parsed.constructor === Object);
      console.log(structuredClone([new Map()]).constructor === Array, Object.create(null) instanceof Object, new Uint8Array(1) instanceof Buffer);
      assert.deepStrictEqual({ names, parsed }, { names: ['file'], parsed: { root: '/', dir: '/a', base: 'b.c', ext: '.c', name: 'b' } });
      assert.throws(() => Buffer.from(1), TypeError);
      console.log(util.isDeepStrictEqual(new Set([names]), new Set([['file']])), util.isDeepStrictEqual(names, { 0: 'file' }));
      const error = new Own('mine');
      console.log(thrown(() => new (require('node:events'))().emit('error', error)) === error, thrown(() => assert.ok(1 > 2)).code);
      console.log(util.inspect({ parsed: [parsed].length, set: new Set(names) }), util.inspect(parsed).length, String(globalThis), typeof Symbol.dispose);
      globalThis.mine = 1;
      const sandbox = {};
      console.log(Function('return this')() === globalThis, Buffer.constructor('return this')() === globalThis, (0, eval)('process') === process, vm.runInThisContext('mine'), vm.compileFunction('return mine')());
      console.log(vm.runInNewContext('a = typeof process; Date.now() > 0', sandbox), sandbox, require('node:tty').isatty(1), require('node:cluster').isPrimary);`,
    'folder/file': '',
  },
};

test.each(Object.entries(projects))('%s', async (_, files) => {
  const program = join(projectOf(files), Object.keys(files)[0]!);
  const [expected, actual] = await Promise.all([printedByNode(program), printedBy(program)]);
  expect(actual).toEqual(expected);
});

test('packages read their own files, wherever they are installed', async () => {
  const reader = 'module.exports = require("fs").readFileSync(__dirname + "/data.txt", "utf8");';
  const folder = projectOf({
    'apps/api/package.json': {},
    'apps/api/main.js': 'console.log(require("linked"), require("above"), require("../../shared"));',
    ...Object.fromEntries(
      ['store/node_modules/linked', 'node_modules/above', 'shared'].flatMap((place) => [
        [`${place}/index.js`, reader],
        [`${place}/data.txt`, place.split('/').at(-1)!],
      ]),
    ),
  });
  symlinkSync(join(folder, 'store/node_modules'), join(folder, 'apps/api/node_modules'));
  expect(await printedBy(join(folder, 'apps/api/main.js'))).toEqual(['linked above shared']);
});

test('an installed program runs in the project that has installed it', async () => {
  const folder = projectOf({
    'package.json': {},
    'db.json': 'of the project',
    'node_modules/tool/package.json': {},
    'node_modules/tool/db.json': 'of the tool',
    'node_modules/tool/bin.js': `const { readFileSync } = require('fs');
      console.log(readFileSync('db.json', 'utf8'), readFileSync(__dirname + '/db.json', 'utf8'), __filename);`,
  });
  expect(await printedBy(join(folder, 'node_modules/tool/bin.js'))).toEqual([
    'of the project of the tool /node_modules/tool/bin.js',
  ]);
});

test('a program has a home folder and a PATH', async () => {
  const main = `const { HOME, PATH } = process.env;
    require('fs').mkdirSync(HOME + '/.tool');
    require('fs').writeFileSync(HOME + '/.tool/index.js', 'module.exports = 5');
    console.log(require(require('os').homedir() + '/.tool'), PATH.split(':').includes('/usr/bin'));`;
  expect(await printedBy(join(projectOf({ 'main.js': main }), 'main.js'))).toEqual(['5 true']);
});

test('a program loads a module that it has written', async () => {
  const main =
    'require("fs").writeFileSync("made.js", "module.exports = 5"); console.log(require("./made"));';
  expect(await printedBy(join(projectOf({ 'main.js': main }), 'main.js'))).toEqual(['5']);
});

describe('TypeScript', () => {
  test('has the paths and conventions of its tsconfig.json', async () => {
    const folder = projectOf({
      'base.json':
        '{ /* shared */ "compilerOptions": { "baseUrl": ".", "paths": { "@app/*": ["src/*"], }, } }',
      'tsconfig.json': { extends: './base' },
      'package.json': {},
      'src/main.ts': `import { Color, Shape } from '@app/kinds';
        import compiled from './compiled.js';
        import * as callable from 'src/callable';
        import * as process from 'process';
        process.on('warning', () => {});
        const shape: Shape = { sides: 3 };
        console.log(Color[1], shape, compiled, callable(), require.main === module, __dirname, \`a
        \${shape.sides}\`.length);`,
      'src/kinds/index.ts': "export { Shape } from './shape.js'; export enum Color { Red, Green }",
      'src/kinds/shape.ts': 'export interface Shape { sides: number }',
      'src/compiled.js': 'exports.__esModule = true; exports.default = "default";',
      'src/callable.ts': 'export = Object.assign(() => "called", { default: "a format" });',
    });
    expect(await printedBy(join(folder, 'src/main.ts'))).toEqual([
      'Green { sides: 3 } default called true /src 11',
    ]);
  });

  test('has paths that a shared tsconfig.json places in the folder of the project', async () => {
    const folder = projectOf({
      'shared/base.json': { compilerOptions: { paths: { '@/*': [`\${configDir}/src/*`] } } },
      'tsconfig.json': { extends: './shared/base.json' },
      'main.ts': "import '@/greet';",
      'src/greet.ts': "console.log('hello');",
    });
    expect(await printedBy(join(folder, 'main.ts'))).toEqual(['hello']);
  });

  test.each([
    ['{ "extends": "@tsconfig/absent" }', /tsconfig\.json.*@tsconfig\/absent/],
    ['{\n"files": [] "include": [] }', /tsconfig\.json.*2:12/],
  ])('needs a valid tsconfig.json instead of %j, but JavaScript does not', async (tsconfig, message) => {
    const folder = projectOf({
      'tsconfig.json': tsconfig,
      'main.ts': '',
      'main.js': "require('greet');",
      'node_modules/greet/index.js': "console.log('hello');",
    });
    expect(await printedBy(join(folder, 'main.js'))).toEqual(['hello']);
    await expect(printedBy(join(folder, 'main.ts'))).rejects.toThrow(message);
  });

  test('has its own lines and columns in stack traces', async () => {
    const lines = [
      'interface Gone {',
      '  a: number;',
      '}',
      'class Box {',
      '  constructor(private readonly size: number) {}',
      '  open<T>(_: T): never {',
      '    return (',
      '      null as any',
      '    ).lid;',
      '  }',
      '}',
      'try { new Box(1).open<Gone>({ a: 1 }); } catch (error: any) { console.log(error.stack); }',
    ];
    const program = join(projectOf({ 'main.ts': lines.join('\n') }), 'main.ts');
    const [, inner, outer] = await printedBy(program);
    expect([inner, outer]).toEqual([
      expect.stringContaining(`${program}:9:7`),
      expect.stringContaining(`${program}:12:18`),
    ]);
  });
});

test('an ES module is strict', async () => {
  const { outcome } = await simulated(join(projectOf({ 'main.mjs': 'totl = 1;' }), 'main.mjs'));
  expect(outcome.violations).toMatchObject([
    { check: 'no-uncaught-error', evidence: { name: 'ReferenceError' } },
  ]);
});

test('nothing that a process changes reaches another machine, a later seed or the test', async () => {
  const places = [
    ...[
      'globalThis',
      'Array.prototype',
      'Object.prototype',
      'Promise',
      'Error',
      'Math',
      'JSON',
      'process.env',
      'console',
    ],
    ...[
      'Buffer',
      'Buffer.prototype',
      'URL.prototype',
      'EventTarget.prototype',
      'Object.getPrototypeOf(Buffer.alloc(1))',
    ],
    ...['fs', 'util', 'os', 'url', 'crypto', 'events', 'assert', 'module', 'zlib'].map(
      (name) => `require('${name}')`,
    ),
    ...[
      "require('events').prototype",
      "require('http').Server.prototype",
      "require('stream').Readable.prototype",
    ],
    ...[
      "require('http').STATUS_CODES",
      "require('util').types",
      "require('fs').promises",
      "require('os').constants.errno",
    ],
  ];
  const main = `const events = require('events'), stream = require('stream'), channels = require('diagnostics_channel');
    const places = { ${places.map((place) => `${JSON.stringify(place)}: ${place}`)} };
    const changed = () => [
      ...Object.keys(places).filter((name) => Object.hasOwn(places[name], 'mark')),
      ...Object.entries({
        listeners: events.defaultMaxListeners === 50,
        buffers: stream.getDefaultHighWaterMark(true) === 3,
        depth: require('util').inspect.defaultOptions.depth === 9,
        subscribers: channels.hasSubscribers('orders'),
        stacks: new Error().stack === 'mine',
        replaced: events.prototype.setMaxListeners.name === 'mine',
        permanent: 'fixed' in events.prototype,
      }).flatMap(([name, isChanged]) => (isChanged ? name : [])),
    ];
    // The second machine looks after the first has changed everything.
    setTimeout(() => {
      console.log('before:', changed().join());
      for (const name of Object.keys(places)) Reflect.set(places[name], 'mark', undefined);
      events.defaultMaxListeners = 50;
      stream.setDefaultHighWaterMark(true, 3);
      require('util').inspect.defaultOptions.depth = 9;
      channels.subscribe('orders', () => {});
      Error.prepareStackTrace = () => 'mine';
      events.prototype.setMaxListeners = function mine() {};
      Object.defineProperty(events.prototype, 'fixed', { value: 1 });
      setTimeout(() => console.log('after:', changed().length), 2000);
    }, require('os').hostname() === 'app1' ? 100 : 1000);`;
  const { printed, text } = await simulated(join(projectOf({ 'main.cjs': main }), 'main.cjs'), 2, 2);
  expect(text).toBe('');
  expect(printed).toEqual(Array(4).fill(['before: ', `after: ${places.length + 7}`]));
  expect([Buffer, Buffer.prototype, URL.prototype, process, {}].filter((place) => 'mark' in place)).toEqual(
    [],
  );
  expect({}.constructor).toBe(Object);
});

test('a program sees the source of its functions as it was written', async () => {
  const folder = projectOf({
    'lazy.mjs': 'export default async function* () { yield import.meta.url; }',
    'main.mjs': `import lazy from './lazy.mjs';
      for (const shown of [() => import('./lazy.mjs'), lazy, lazy.toString]) console.log(String(shown));`,
  });
  expect(await printedBy(join(folder, 'main.mjs'))).toEqual(await printedByNode(join(folder, 'main.mjs')));
});

test.each([
  ['main.mts', 'await using'],
  ['main.mjs', 'await using'],
  ['main.cts', 'using'],
  ['main.cjs', 'using'],
])('%s may begin with %s', async (file, keyword) => {
  const main = `${keyword} resource = { [Symbol.dispose]: () => console.log('disposed') };
    console.log('body');
    if (typeof resource !== 'object') import('node:os');`;
  expect(await printedBy(join(projectOf({ [file]: main }), file))).toEqual(['body', 'disposed']);
});
