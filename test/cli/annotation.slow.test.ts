import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { readOnlyStore, scenario, skerryIn, workplace } from './skerry.ts';

const { folder, write, skerry } = workplace();

test('GitHub annotations point to the code that threw or asserted, or to the scenario', {
  timeout: 60_000,
}, async () => {
  const workload = '{ type: kv, clients: 1, rate: 20, keys: 1, puts: 0, cas: 0, deletes: 0 }';
  const cases = {
    asserts: ["always(false, 'never')", {}],
    expects: ['null', { expect: 'failed' }],
    lies: ['7', { checks: '\n  - assertions # not linearizable\n  - linearizable' }],
    throws: ['null.field', {}],
  } as const;
  for (const [name, [answer, change]] of Object.entries(cases)) {
    write(`${name}.mjs`, `import { always } from 'skerry/assert';${readOnlyStore(answer)}`);
    write(`${name}.yaml`, scenario(`./${name}.mjs`, { workload, ...change }));
  }
  const { out, error } = await skerry(
    'run',
    '.',
    '--seed',
    '1',
    '--jobs',
    '1',
    '--no-shrink',
    '--reporter',
    'github',
  );
  expect(error).toBe('');
  expect(out.match(/^::\w+ file=[^,]+,line=\d+/gm)).toEqual([
    '::error file=asserts.mjs,line=4',
    '::error file=expects.yaml,line=10',
    '::error file=lies.yaml,line=10',
    '::error file=throws.mjs,line=4',
  ]);
});

test.each(['GITHUB_WORKSPACE', '.git'])(
  'in a monorepo, paths count from %s',
  { timeout: 60_000 },
  async (root) => {
    const workload = '{ type: kv, clients: 1, rate: 20, keys: 1, puts: 0, cas: 0, deletes: 0 }';
    const repository = root === '.git' ? 'checkout' : 'workspace';
    if (root === '.git') write('checkout/.git/HEAD', '');
    write(`${repository}/packages/store/throws.mjs`, readOnlyStore('null.field'));
    write(`${repository}/apps/shop/lies.mjs`, readOnlyStore('7'));
    write(`${repository}/apps/shop/lies.yaml`, scenario('./lies.mjs', { workload }));
    write(`${repository}/apps/shop/throws.yaml`, scenario('../../packages/store/throws.mjs', { workload }));
    vi.stubEnv('GITHUB_WORKSPACE', join(folder, root === '.git' ? 'elsewhere' : repository));
    onTestFinished(() => void vi.unstubAllEnvs());
    const { out } = await skerryIn(
      join(folder, repository, 'apps/shop'),
      'run . --seed 1 --jobs 1 --no-shrink --reporter github'.split(' '),
    );
    expect(out.match(/(?<=^::error file=)[^,]+/gm)).toEqual([
      'apps/shop/lies.yaml',
      'packages/store/throws.mjs',
    ]);
  },
);
