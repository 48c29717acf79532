/**
 * The programs in the README and the guides of release 0.1.0 keep working. For a release, every command must end as its page said.
 * Otherwise a sweep has one seed, in which it need not find its bug, and the commands that need that bug are left out. Long sweeps of
 * scenarios that bring no code for skerry to call are only validated.
 */
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { quote } from 'shell-quote';
import { describe, expect, test } from 'vitest';
import { skerryIn } from '../cli/skerry.ts';
import { hasPackages } from '../packages/installed.ts';
import { hasServers } from '../programs/databases/servers.ts';
import { isRelease } from '../release.ts';
import { commandsOf, fencesOf, writeFences } from '../reports/fences.ts';
import { argumentsOfRun, install, run, typeErrorsIn, workshop } from '../reports/workshop.ts';

const guides = fileURLToPath(new URL('fixtures/guides', import.meta.url));
const shop = fileURLToPath(new URL('../reports/fixtures', import.meta.url));
const folders = new Map(readdirSync(guides).map((page) => [page, workshop()]));
const needsServers = /^(front-page|machines|requests|programs)\.md$/;
const needsFinding = /failure\.json|regressions\/|skerry keep|--nemesis/;

const onlyValidated = /skerry run( --seeds \d+.*)?$|(tokens|deployment|blocked)\.yaml/;

describe.each([...folders])('%s', (page, folder) => {
  const fences = fencesOf(readFileSync(join(guides, page), 'utf8'));
  const skip = needsServers.test(page) && !(hasPackages && hasServers);
  if (/^(machines|requests)/.test(page)) cpSync(shop, folder, { recursive: true });
  let written = 0;
  const write = (count: number) => {
    writeFences(fences.slice(written, count), folder);
    written = count;
  };

  for (const { line, output, after } of commandsOf(fences)) {
    const [, large] = /^npm install --ignore-scripts (\S+)$/.exec(line) ?? [];
    const needsLarge = large !== undefined || (page === 'programs.md' && line.includes(' raft.yaml'));
    if (!isRelease && (needsFinding.test(line) || needsLarge)) continue;
    const shown = { '✗': 1, '?': 2 }[output] ?? 0;
    const sweep = isRelease || line.includes('--shard') ? undefined : argumentsOfRun(line);
    test(line, { skip }, async () => {
      write(after);
      if (large !== undefined) return install(large, folder);
      if (sweep === undefined) {
        // A command that looks for a failure in its output needs the seeds to find it.
        const { status, stdout, stderr } = run(
          line,
          folder,
          isRelease ? {} : { SKERRY_SEEDS: line.includes('| grep') ? '40' : '3' },
        );
        return expect(status, stdout + stderr).toBe(shown);
      }
      const kept = sweep
        .join('\0')
        .replace(/\0--(seeds|exhaustive)\0\d+|\0--(no-)?shrink/g, '')
        .split('\0');
      if (onlyValidated.test(line)) {
        const { code, out, error } = await skerryIn(folder, [...kept, '--dry-run']);
        return expect(code, out + error).toBe(0);
      }
      const words = [...kept, '--seeds', '1', '--no-shrink'];
      // This module imports much of skerry, whose sources take far longer to load than the built program.
      if (line.includes('room.yaml')) {
        const { status, stdout, stderr } = run(`npx skerry ${quote(words)}`, folder);
        return expect([0, 2, shown], stdout + stderr).toContain(status);
      }
      const { code, out, error } = await skerryIn(folder, words);
      // One seed may prove too little.
      expect([0, 2, shown], out + error).toContain(code);
    });
  }

  test('its files can be written', () => {
    write(fences.length);
    for (const [index, { language, file, body }] of fences.entries())
      if (language === 'ts' && file === undefined) writeFileSync(join(folder, `example-${index}.ts`), body);
    expect(readdirSync(folder).length).toBeGreaterThan(2);
  });
});

test('their TypeScript compiles', () => expect(typeErrorsIn([...folders.values()])).toBe(''));
