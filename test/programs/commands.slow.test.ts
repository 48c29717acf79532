/** `run` takes the commands that projects start their programs with. */
import { join, relative } from 'node:path';
import { describe, expect, test } from 'vitest';
import { withRunPath } from '../../sim/engine/scenario/machines/command.ts';
import { isGoLaunch, launchesOf } from '../../sim/programs/commands/launches.ts';
import { printedBy, projectOf, simulated } from './process/projects.ts';

const workspace = {
  'package.json': {
    main: 'a.js',
    scripts: { prestart: 'node b', start: 'npm run serve -- -x', serve: 'node .', loop: 'yarn loop' },
  },
  'pnpm-workspace.yaml': '',
  'apps/api/package.json': { name: '@shop/api', scripts: { start: 'node main.js' } },
  'entry.sh': 'node $1; exec node "$@"',
  'url.sh': `node a.js "--url=$1" '$1' \${2:-prod}`,
  'cmd/kv/a.go': 'func main() {}',
  'steps.sh': 'node b.js\nnode a.js',
  'start.sh': '#!/bin/sh\nset -e\nnode b.js\nexec node a.js',
  'node_modules/.bin/tool': '#!/bin/sh\nexec node  "$basedir/../tool/cli.js" "$@"',
  ...Object.fromEntries(
    [
      'a.js',
      'b.js',
      'src/main.ts',
      'dist/main.js',
      'apps/api/main.js',
      'node_modules/tool/cli.js',
      'cmd/kv/b.go',
    ].map((file) => [file, '']),
  ),
};

test.each([
  ['npm start', 'b.js; a.js -x'],
  ['./cmd/kv', 'go:cmd/kv:.'],
  ['go run -race -tags x ./cmd/kv -id 1', 'go:cmd/kv:. -id 1'],
  ['cd cmd/kv && go run a.go b.go c', 'go:cmd/kv:a.go,b.go c'],
  ['go mod tidy && go build -o bin/store ./cmd/kv && bin/store -v', 'go:cmd/kv:. -v'],
  ['go run -C cmd/kv .', 'go:cmd/kv:.'],
  ['go build -o bin/ ./... && bin/kv', 'go:cmd/kv:.'],
  ['go run example.com/kv', 'go::example.com/kv'],
  ['node --enable-source-maps dist/main "a && b" 2>&1 | pino-pretty', 'dist/main.js a && b'],
  ['node a.js --color=#fff > "my app.log" # && node b.js', 'a.js --color=#fff'],
  ['rimraf dist && tsc && node dist/main.js', 'src/main.ts'],
  ['cross-env A=1 npx tsx watch --tsconfig x.json src/main.ts', 'src/main.ts'],
  ['nodemon --watch src --exec ts-node src/main.ts', 'src/main.ts'],
  ['nest start --watch', 'src/main.ts'],
  [`export A=1; node a.js $A \${B:-2}`, 'a.js 1 2'],
  ['dotenv -e .env.test -- pnpm tool up --dir x', 'node_modules/tool/cli.js up --dir x'],
  ['pnpm --filter api start', 'apps/api/main.js'],
  ['npm run start -w apps/api', 'apps/api/main.js'],
  ['yarn workspace @shop/api start', 'apps/api/main.js'],
  ['./entry.sh a.js -x', 'a.js; a.js -x'],
  [`sh -ec 'A="-r ./b.js"; node $A $B a.js'`, 'a.js'],
  ['./start.sh', 'b.js; a.js'],
  ['./url.sh postgres://db test', 'a.js --url=postgres://db $1 test'],
  ['node a.js; rm -f a.pid', 'a.js'],
])('%s runs %s', (command, expected) => {
  const folder = projectOf(workspace);
  const programs = launchesOf(command, folder).map((launch) =>
    [
      isGoLaunch(launch)
        ? `go:${relative(folder, launch.target.folder)}:${launch.target.packages}`
        : relative(folder, launch.file),
      ...(launch.args ?? []),
    ].join(' '),
  );
  expect(programs.join('; ')).toBe(expected);
});

test.each([
  ['npm run strat', 'no script "strat"'],
  ['npm run loop', 'calls itself'],
  ['bun run a.js', 'only Node'],
  ['node a.js & node b.js', '"&"'],
  ['node a.js &', '"&"'],
  ['node a.js < input', '"<"'],
  ['(node a.js)', '"("'],
  ['node a.js `date`', 'real shell'],
  ['node --loader ./b.js a.js', '--loader'],
  ['pnpm -r start', 'several packages'],
  ['psql -f a.sql && node a.js', '"psql"'],
  ['prisma db push', 'native engine'],
  ['next start', 'not installed'],
  ['node a.js | node b.js', 'pipe'],
  ['pm2-runtime start a.js -i 4', 'several processes'],
  ['if true; then node a.js; fi', 'real shell'],
  ['echo done', 'does not start a program in JavaScript or Go'],
])('%s is refused', (command, reason) => {
  expect(() => launchesOf(command, projectOf(workspace))).toThrow(reason);
});

test.each([
  ['sh steps.sh', 1],
  ['sh -e steps.sh', undefined],
  ['node b.js &&\n  node a.js', undefined],
  ['set -x -e; node b.js; node a.js', undefined],
  ['node b.js || false && node a.js', undefined],
])('%j treats a failure as a shell does', (command, steps) => {
  expect(launchesOf(command, projectOf(workspace))[0]!.stepsAfterFailure).toBe(steps);
});

test('a command keeps its folder when its scenario is extended or saved elsewhere', () => {
  const moved = withRunPath('npm start', (path) => join('../my api', path));
  expect(moved).toBe('cd "../my api/" && npm start');
  expect(withRunPath(moved, () => './')).toBe('npm start');
});

describe('in a simulation', { timeout: 60_000 }, () => {
  test('the programs of a script run in order, with its variables, preloads and folder', async () => {
    const folder = projectOf({
      'package.json': { workspaces: ['api'] },
      '.env': 'A=file\nB=file',
      'api/package.json': {
        scripts: {
          start:
            'node first.js && A=script node --env-file=../.env --import ./late.mjs -r ./early.js main.js',
        },
      },
      'api/first.js': `require('fs').writeFileSync('../note', 'written'); require('net').createServer().listen(80, () => process.exit());`,
      'api/early.js': `console.log('early');`,
      'api/late.mjs': `console.log(await 'late');`,
      'api/main.js': `require('net').createServer().listen(80);
        console.log(process.env.A, process.env.B, process.cwd(), require('fs').readFileSync('../note', 'utf8'));`,
    });
    expect(await printedBy(`cd ${folder} && npm start -w api`)).toEqual([
      'early',
      'late',
      'script file /api written',
    ]);
  });

  test('a program that fails ends its command', async () => {
    const { printed, outcome } = await simulated('node -e "process.exit(3)" && node -p 1');
    expect([printed.flat(), outcome.unhealthy?.[0]?.exitStatus]).toEqual([[], 3]);
  });

  test('a command goes on after a failure where a shell would, and the report lists what was left out', async () => {
    const folder = projectOf({
      'bad.js': 'null.x',
      lock: '',
      'main.js': `console.log(require('fs').readdirSync('.').join())`,
    });
    const { printed, outcome } = await simulated(
      `cd ${folder} && tsc && node bad.js && node -p 1 || true && node bad.js; rm lock && mkdir -p data && node main.js`,
    );
    expect(printed.flat()).toEqual(['bad.js,data,main.js,tmp']);
    expect(outcome).toMatchObject({
      verdict: 'passed',
      missingFeatures: [
        { kind: 'step', name: 'tsc' },
        { kind: 'process', name: '/bad.js' },
      ],
    });
  });

  test('the crash of a server is a failure, although its command would go on', async () => {
    const folder = projectOf({ 'main.js': `require('net').createServer().listen(80, () => null.x);` });
    expect((await simulated(`cd ${folder} && node main.js; node -p 1`)).outcome.violations).toMatchObject([
      { check: 'no-uncaught-error' },
    ]);
  });

  test('an option that is not simulated is also refused in NODE_OPTIONS', async () => {
    expect((await simulated('NODE_OPTIONS=--conditions=a node -p 1')).outcome.unsupported).toBeDefined();
  });

  test('a crash of a child is a failure, although its parent goes on', async () => {
    const folder = projectOf({ 'main.js': `require('child_process').fork('job.js');`, 'job.js': 'null.x;' });
    expect((await simulated(join(folder, 'main.js'))).outcome.violations).toMatchObject([
      { check: 'no-uncaught-error' },
    ]);
  });

  test('workers that keep failing take ever longer to start', async () => {
    const main = `const cluster = require('cluster');
      if (cluster.isWorker) process.exit(1);
      cluster.on('exit', () => console.log(cluster.fork().id)).fork();`;
    expect(await printedBy(join(projectOf({ 'main.js': main }), 'main.js'))).toHaveLength(7);
  });

  test('tools can load TypeScript through ts-node and esbuild', async () => {
    const folder = projectOf({
      'node_modules/ts-node/index.js': `throw new Error('the real one');`,
      'node_modules/esbuild/lib/main.js': `throw new Error('the real one');`,
      'main.js': `require('ts-node').register();
        require('node:module').register('ts-node/esm');
        console.log('.ts' in require.extensions, eval(require('esbuild/lib/main').transformSync('1 as number', { loader: 'ts' }).code));`,
    });
    expect(await printedBy(join(folder, 'main.js'))).toEqual(['true 1']);
  });

  test('a required file without an extension is CommonJS, as in yargs', async () => {
    const folder = projectOf({
      'package.json': { type: 'module' },
      'main.cjs': `console.log(require('./cli'));`,
      cli: 'module.exports = 1;',
    });
    expect(await printedBy(join(folder, 'main.cjs'))).toEqual(['1']);
  });

  test('next start hands the stored configuration of the build to the server', async () => {
    const folder = projectOf({
      '.next/required-server-files.json': { config: { basePath: '/shop' } },
      'node_modules/next/index.js': '',
      'node_modules/next/dist/server/lib/start-server.js':
        'exports.startServer = ({ port }) => console.log(port, process.env.__NEXT_PRIVATE_STANDALONE_CONFIG);',
    });
    expect(await printedBy(`cd ${folder} && next start -p 81`)).toEqual(['81 {"basePath":"/shop"}']);
  });
});
