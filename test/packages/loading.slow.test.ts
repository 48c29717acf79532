/** Published packages that ask much of the loader. */
import { describe, expect, test } from 'vitest';
import { runFully } from '../../sim/sweep/runner/one-run.ts';
import { callingThread } from '../../sim/sweep/runner/perform.ts';
import { loadInput } from '../load.ts';
import { printedBy } from '../programs/process/projects.ts';
import { assertBody } from '../results.ts';
import { hasPackages, inPackages, withoutPackages } from './installed.ts';

describe.runIf(hasPackages)(`packages (${withoutPackages})`, { timeout: 300_000 }, () => {
  test('NestJS and TypeORM read the types of a TypeScript program', () =>
    assertBody({ machines: { api: inPackages('nest/main.ts') }, seeds: 1, twice: false }, async (sim) => {
      await sim.sleep('1s');
      expect(await (await sim.fetch('http://api:8080/columns/text')).json()).toEqual({ type: 'String' });
    }));

  test('bcrypt and argon2 hash with salts from the seed, and an optional addon looks absent', async () => {
    const program = inPackages('passwords/main.js');
    const printed = await printedBy(program);
    expect(printed.slice(0, 3)).toEqual(['true false', 'true false', 'false']);
    expect(printed.at(-1)).toMatch(/^true false \$argon2/);
    expect(await printedBy(program)).toEqual(printed);
  });

  test('bcrypt and bcryptjs hash for real during the set-up, and cheaply with new salts after it', async () => {
    const workload = {
      clients: 1,
      login: ['POST http://api/login'],
      requests: { signUp: 'POST http://api/' },
    };
    const machines = { api: inPackages('passwords/costly.js') };
    const { loaded } = await loadInput({ machines, workload, duration: '200ms', recovery: '0s' }, {});
    const fingerprint = async () => (await runFully(loaded, '1', { pool: callingThread })).fingerprint;
    expect(await fingerprint(), 'with and without remembered hashes').toBe(await fingerprint());
    const linesOf = async (seed: string) =>
      (await runFully(loaded, seed, { pool: callingThread })).record!.trace.flatMap((event) =>
        event.type === 'log' && event.name === 'stdout' ? [String(event.fields?.line)] : [],
      );
    const [first, second] = [await linesOf('1'), await linesOf('2')];
    for (const line of first) expect(line).toMatch(/^\$2b\$(05|11|31)\$.{53} true true false false$/);
    expect(first.slice(0, 5).map((line, at) => line === second[at])).toEqual([
      true,
      true,
      true,
      false,
      false,
    ]);
    expect(first.slice(0, 3).join()).not.toContain('skerry');
  });

  test('the salts of the set-up are the same for all seeds, unlike its tokens and later salts', async () => {
    const signUp = 'POST http://api/';
    const workload = { clients: 2, login: [signUp], requests: { signUp } };
    const machines = { api: inPackages('passwords/sign-up.js') };
    const { loaded } = await loadInput({ machines, workload, duration: '500ms', recovery: '0s' }, {});
    const wordsOf = async (seed: string) =>
      (await runFully(loaded, seed, { pool: callingThread }))
        .record!.trace.flatMap((event) =>
          event.type === 'log' && event.name === 'stdout' ? String(event.fields?.line).split(' ') : [],
        )
        .slice(0, 9);
    const [first, second] = [await wordsOf('1'), await wordsOf('2')];
    expect(new Set(first).size).toBe(9);
    expect(first.flatMap((word, place) => (word === second[place] ? place : []))).toEqual([0, 1, 3, 4]);
  });
});
