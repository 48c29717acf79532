/** What the runs of executables cost, which decides how many seeds a sweep can afford. */
import { expect, test } from 'vitest';
import type { ScenarioValue } from '../../../sim/main.ts';
import { runGuarded } from '../../../sim/sandbox/harness/guarded.ts';
import { loadInput } from '../../load.ts';
import { canRunExecutables, compileText, withoutExecutables } from './executables.ts';

test.skipIf(!canRunExecutables)(`a run counts its system calls (${withoutExecutables})`, async () => {
  const callsOf = async (count: number) => {
    const source = `#include <unistd.h>\nint main() { for (int i = 0; i < ${count}; i++) access("/", F_OK); pause(); }`;
    const given = { machines: { n: { run: compileText('caller', source) } }, duration: '1s', faults: [] };
    const { scenario, catalogue } = (await loadInput(given as ScenarioValue, {})).loaded;
    return (await runGuarded(scenario, '1', catalogue, {})).systemCalls!;
  };
  expect((await callsOf(600)) - (await callsOf(100))).toBe(500);
});
