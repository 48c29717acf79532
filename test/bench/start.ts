/** How long the program takes to start, side by side with Node alone. `skerry --version` may take three times as long. */
import { execFileSync } from 'node:child_process';

const commands = [['-e', '0'], ...['--version', '--help', 'list'].map((word) => ['dist/skerry.js', word])];

/** The fastest of several rounds, in which the commands take turns. */
export function startLines(rounds: number): string[] {
  const fastestMs = commands.map(() => Number.POSITIVE_INFINITY);
  for (let round = 0; round < rounds; round += 1) {
    for (const [index, words] of commands.entries()) {
      const startMs = performance.now();
      execFileSync(process.execPath, words, { stdio: 'ignore' });
      fastestMs[index] = Math.min(fastestMs[index]!, performance.now() - startMs);
    }
  }
  const rows = fastestMs.map((ms, index) => {
    const name = `node ${commands[index]!.join(' ')}`.padEnd(32);
    return `  ${name}${ms.toFixed(0).padStart(5)} ms${(ms / fastestMs[0]!).toFixed(1).padStart(6)}×`;
  });
  return ['', 'start-up', ...rows];
}
