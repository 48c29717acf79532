/** Published packages that ask much of the loader. */
import { describe, expect, test } from 'vitest';
import { assertBody } from '../../sim/main.ts';
import { printedBy } from '../process/projects.ts';
import { hasPackages, inPackages, withoutPackages } from './installed.ts';

describe.runIf(hasPackages)(`packages (${withoutPackages})`, { timeout: 300_000 }, () => {
  test('NestJS and TypeORM read the types of a TypeScript program', () =>
    assertBody(
      'nest',
      { machines: { api: inPackages('nest/main.ts') }, seeds: 1, twice: false },
      async (world) => {
        await world.sleep('1s');
        expect(await (await world.fetch('http://api:8080/columns/text')).json()).toEqual({ type: 'String' });
      },
    ));

  test('bcrypt and argon2 hash with salts from the seed, and an optional addon looks absent', async () => {
    const program = inPackages('passwords/main.js');
    const printed = await printedBy(program);
    expect(printed.slice(0, 3)).toEqual(['true false', 'true false', 'false']);
    expect(await printedBy(program)).toEqual(printed);
  });
});
