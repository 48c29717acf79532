/** A test that ends before its search does is red. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { linkedSkerry, userProject } from '../user-project.ts';

const tests = `import * as fc from 'fast-check';
import { assertHolds } from 'skerry';
import { simulate } from 'skerry/sim';
import 'skerry/vitest';
import { expect, test } from 'vitest';
const run = () => simulate({ faults: [], seeds: 1 }, () => {});
const raft = { protocol: 'raft', duration: '1s', faults: [] };
test('a property that is out of time', () =>
  fc.assert(fc.asyncProperty(fc.nat(), run), { numRuns: 1e9, plugins: [fc.interruptAfterTimeLimit(3000)] }));
test('simulate', () => void run());
test('assertHolds', () => void assertHolds(raft, { seeds: 1, jobs: 0 }));
test('toHold', () => void expect(raft).toHold(undefined, { seeds: 1, jobs: 0 }));
test('fc.assert', () => void fc.assert(fc.asyncProperty(fc.nat(), run), { numRuns: 2 }));
test('a call in a property', () => fc.assert(fc.property(fc.nat(), () => void run()), { numRuns: 2 }));`;

test('only a property may abandon a call, once it has seen one through', () => {
  const cwd = userProject({
    'vitest.config.mjs': `export default { test: { testTimeout: 60_000, ${linkedSkerry} } };`,
    'a.test.mjs': tests,
  });
  const words = ['node_modules/vitest/vitest.mjs', 'run', '--reporter=json', '--outputFile=results.json'];
  spawnSync(process.execPath, words, { cwd, env: { ...process.env, VITEST: undefined } });
  const [{ assertionResults }] = JSON.parse(readFileSync(join(cwd, 'results.json'), 'utf8')).testResults;
  const red = { failureMessages: [expect.stringContaining('the test has ended before')] };
  expect(assertionResults).toMatchObject([{ status: 'passed' }, red, red, red, red, red]);
});
