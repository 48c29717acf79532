/**
 * Programs run on Node's internals, which change from version to version. So a small program that is known to be correct is run once
 * on each version. If it fails there, no failure of a user's program could be trusted.
 */
import { existsSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Host } from '../../../protocols/host.ts';
import type { Role } from '../../../protocols/protocol.ts';
import { readScenario } from '../../engine/scenario/notation/parse.ts';
import type { ProcessHost } from '../../engine/world/programs/process-host.ts';
import { version } from '../../platform/installation.ts';
import { cachedFile, digest } from '../../platform/user-cache.ts';
import { insteadKnownNode } from '../../programs/process/missing-bindings.ts';
import { type LoadedProgram, loadProgram } from '../../programs/process/process.ts';
import { refuse } from '../../sandbox/guards/unsupported.ts';
import { runGuarded } from '../../sandbox/harness/guarded.ts';

const program = `
import { equal } from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const id = randomUUID();
await writeFile('id.txt', id);
const server = createServer(async (_, response) => response.end(await readFile('id.txt')));
await once(server.listen(80), 'listening');
equal(await (await fetch('http://localhost/')).text(), id);
const startMs = Date.now();
await sleep(5000);
equal(Math.round((Date.now() - startMs) / 1000), 5);
console.log('passed');
process.exit();
`;

let trouble: Promise<string | undefined> | undefined;

/** Like `loadProgram`. If this version of Node fails the self-test, every run of the program is unsupported. */
export async function loadOnTestedNode(...args: Parameters<typeof loadProgram>): Promise<LoadedProgram> {
  const loaded = await loadProgram(...args);
  // Skip the test if the program or its result cannot be written to the cache.
  trouble ??= testOnce().catch(() => undefined);
  const found = await trouble;
  if (found === undefined) return loaded;
  const instead = `skerry's self-test fails on it (${found}); ${insteadKnownNode}`;
  return { ...loaded, start: () => refuse({ capability: `Node ${process.versions.node}`, instead }) };
}

/** Only a pass is cached, because a failure may have been the fault of the machine. */
async function testOnce(): Promise<string | undefined> {
  const name = `self-test-${digest(process.version, version(), program)}`;
  const file = cachedFile(`${name}.mjs`, (path) => writeFileSync(path, program));
  if (existsSync(`${file}.passed`)) return undefined;
  const found = await troubleOf(file).catch((error: Error) => error.message);
  if (found === undefined) writeFileSync(`${file}.passed`, '');
  return found?.split('\n', 1)[0];
}

/** What goes wrong when the program runs; undefined if nothing does. */
async function troubleOf(file: string): Promise<string | undefined> {
  const { start } = await loadProgram(file, dirname(file));
  const printed: string[] = [];
  const run = (host: Host<never>) =>
    void start(host as ProcessHost, { argv: [], env: {}, onLine: (line) => printed.push(line) });
  const role: Role = { prefix: 'node', isNamed: true, count: 1, program: () => run };
  const catalogue = {
    ...(await import('../../../scenarios/catalogue.ts')).catalogue,
    roles: new Map([['node', () => role]]),
  };
  const value = { schema: 1, name: 'self-test', machines: { node: file }, duration: '10s' };
  const parsed = readScenario(value, { file, catalogue });
  if (!parsed.ok) return parsed.problems[0]!.message;
  const { unsupported, violations } = await runGuarded(parsed.scenario, '1', catalogue);
  const ending = printed.includes('passed') ? undefined : 'it does not end';
  return unsupported?.capability ?? violations[0]?.message ?? ending;
}
