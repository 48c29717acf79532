/** Go's standard library behaves in a simulation as it does natively. */

import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import type { Host } from '../../../protocols/host.ts';
import type { Role } from '../../../protocols/protocol.ts';
import { catalogue as builtIn } from '../../../scenarios/catalogue.ts';
import { readScenario } from '../../../sim/engine/scenario/notation/parse.ts';
import type { ProcessHost } from '../../../sim/engine/world/programs/process-host.ts';
import { goLaunchAt } from '../../../sim/programs/commands/go.ts';
import { loadGoProgram } from '../../../sim/programs/go/load.ts';
import { runGuarded } from '../../../sim/sandbox/harness/guarded.ts';
import { assertBody } from '../../results.ts';
import { projectOf } from '../process/projects.ts';
import { goFixture, goRun, hasGo, withoutGo } from './installed.ts';

const [argv, env, input] = [
  ['one', 'two words'],
  { GREETING: 'hello', TZ: 'Europe/Paris' },
  ['short', 'long'.repeat(5000), 'end'],
];

async function simulatedOutputs(folder: string, seeds: readonly string[]): Promise<string[]> {
  const { start } = await loadGoProgram(goLaunchAt('.', folder));
  let printed: string[] = [];
  const boot = (host: Host<never>) => {
    const writeLine = start(host as ProcessHost, { argv, env, onLine: (line) => printed.push(line) });
    for (const line of input) writeLine(line);
  };
  const role: Role = { prefix: 'a', isNamed: true, count: 1, program: () => boot };
  const catalogue = { ...builtIn, roles: new Map([['a', () => role]]) };
  const parsed = readScenario(
    { machines: { a: folder }, duration: '5s', recovery: '0s', faults: [] },
    { file: 'a.yaml', catalogue },
  );
  if (!parsed.ok) throw new Error(parsed.problems[0]!.message);
  const outputs: string[] = [];
  for (const seed of seeds) {
    printed = [];
    const { violations, unsupported } = await runGuarded(parsed.scenario, seed, catalogue);
    expect([violations, unsupported]).toEqual([[], undefined]);
    outputs.push(printed.slice(0, printed.indexOf('done') + 1 || undefined).join('\n'));
  }
  return outputs;
}

const nativeOutput = (folder: string): string =>
  execFileSync('sh', ['-c', `${goRun} . "$@"`, 'sh', ...argv], {
    cwd: folder,
    env: { ...process.env, ...env },
    input: `${input.join('\n')}\n`,
    encoding: 'utf8',
  });

test.skipIf(!hasGo)(
  `sockets, files, clocks, signals and streams work as in a native build (${withoutGo})`,
  async () => {
    const folder = goFixture('library');
    const native = nativeOutput(folder);
    expect(native).toMatch(/HTTP\/2\.0 hello true\ndone$/);
    for (const output of await simulatedOutputs(folder, ['1', '2', '3', '4'])) expect(output).toBe(native);
  },
);

test.skipIf(!hasGo || process.platform !== 'linux')(
  `space is reserved as on Linux (${withoutGo})`,
  async () => {
    const folder = goFixture('space');
    expect(await simulatedOutputs(folder, ['1'])).toEqual([nativeOutput(folder).trim()]);
  },
);

test.skipIf(!hasGo)(
  `only os.ReadDir sorts a directory that Linux leaves unsorted (${withoutGo})`,
  async () => {
    const main = `package main
import ("fmt"; "os"; "slices")
func main() {
	os.Mkdir("data", 0o777)
	for _, name := range "abcdefgh" { os.WriteFile("data/"+string(name), nil, 0o666) }
	folder, _ := os.Open("data")
	names, _ := folder.Readdirnames(0)
	entries, _ := os.ReadDir("data")
	fmt.Println(len(names), slices.IsSorted(names), entries[0].Name())
}`;
    const n = projectOf({ 'go.mod': 'module lister\n\ngo 1.27\n', 'main.go': main });
    await assertBody(
      { machines: { n }, linux: { unsortedDirectories: true }, seeds: ['1'], twice: false },
      async (sim) => {
        await sim.sleep('1s');
        expect(sim.outputOf('n').stdout).toEqual(['8 false a']);
      },
    );
  },
);
