/** Clients that `skerry init` has written, in brief simulations. skerry is not installed in their project. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { exitCodes } from '../../../sim/cli/exit.ts';
import type { ClientProgram } from '../../../sim/init/clients/client-program.ts';
import type { ClientType } from '../../../sim/init/cluster/scenario-text.ts';
import { workplace } from '../../cli/skerry.ts';
import { forRelease } from '../../release.ts';
import { blankClient, canRun, edited, filledIn, isLong, type Owner, owners } from './filled.ts';

const { write, skerry } = workplace();

async function simulate(owner: Owner, type: ClientType, fill: (blank: ClientProgram) => ClientProgram) {
  const { run, files } = fill(await blankClient(owner, type, 'node:7000'));
  const scenario = {
    machines: { node: { run: './server.mjs', args: [type === 'mutex' ? 'tcp' : 'http', '7000'] } },
    workload: { type, run, clients: 2, keys: 2, ...(type === 'txn' && { isolation: 'read-committed' }) },
    duration: '1s',
    recovery: '1s',
  };
  const server = readFileSync(new URL('fixtures/server.mjs', import.meta.url), 'utf8');
  const all = { ...files, 'server.mjs': server, 'skerry.yaml': JSON.stringify(scenario) };
  const folder = `${owner.language}-${type}`;
  for (const [path, text] of Object.entries(all)) write(`${folder}/${path}`, text);
  const { code, out, error } = await skerry('run', `${folder}/skerry.yaml`, '--seed', '1', '--no-shrink');
  return { code, text: out + error };
}

const inconclusiveWith = (text: string) => ({
  code: exitCodes.inconclusive,
  text: expect.stringContaining(text),
});

// `lines.slow.test.ts` drives the client of every language, and `test/programs/go/programs.slow.test.ts` simulates one in Go.
for (const owner of [
  owners.javascript,
  owners.python,
  ...forRelease<Owner>(owners.go, owners.rust, owners.java, owners.cpp),
])
  describe.skipIf(!canRun(owner))(`${owner.name} (needs ${owner.tool})`, () => {
    // Over pipes, every language shows that a blank ends the client.
    if (isLong || owner === owners.javascript || owner === owners.python)
      test('a blank makes the run inconclusive, and shows its task', async () => {
        const ended = await simulate(owner, 'kv', (blank) => filledIn(owner, blank, 'put'));
        expect(ended).toEqual(inconclusiveWith('TODO: write the value'));
      });

    // The tests over pipes cover the other workloads of the languages that use lines.
    const types: ClientType[] =
      isLong || owner === owners.javascript
        ? ['kv', 'mutex', 'txn', ...forRelease<ClientType>('transfer', 'book')]
        : ['kv'];
    test.each(types)('%s passes once it is filled in', async (type) => {
      const { code, text } = await simulate(owner, type, (blank) => filledIn(owner, blank));
      expect(code, text).toBe(exitCodes.ok);
    });
  });

describe('JavaScript', () => {
  const owner = owners.javascript;

  test('blank constants make the run inconclusive', async () => {
    expect(await simulate(owner, 'book', (blank) => blank)).toEqual(
      inconclusiveWith('TODO: fill in the constants'),
    );
  });

  test('a mistake in the client is no finding', async () => {
    const ended = await simulate(owner, 'kv', (blank) =>
      edited(filledIn(owner, blank), (text) => text.replace('words.join', 'wrods.join')),
    );
    expect(ended).toEqual(inconclusiveWith('wrods is not defined'));
  });

  test('the signal of a call is aborted when skerry gives up', async () => {
    const waiting =
      "await new Promise((resolve) => signal.addEventListener('abort', resolve)); throw new TypeError('aborted');";
    const ended = await simulate(owner, 'kv', (blank) =>
      edited(filledIn(owner, blank), (text) => text.replace(owner.bodies.put, waiting)),
    );
    expect(ended.text).toContain('aborted');
  });
});
