/** Projects in temporary folders, and what their programs print. */
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { onTestFinished } from 'vitest';
import type { Outcome } from '../../../sim/engine/index.ts';
import { checkBody } from '../../results.ts';

/** Writes files to a folder that lasts as long as the test, and returns it. */
export function projectOf(files: Readonly<Record<string, string | object>>): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'skerry-project-')));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), typeof content === 'string' ? content : JSON.stringify(content));
  }
  return folder;
}

export async function printedByNode(program: string): Promise<string[]> {
  const { stdout } = await promisify(execFile)(process.execPath, [program], { env: {} });
  return stdout.trimEnd().split('\n');
}

interface Simulated {
  /** The standard output of each machine, in each run. */
  readonly printed: string[][];
  readonly outcome: Outcome;
  /** The message of a test that fails. */
  readonly text: string;
}

/** Runs a program for some seconds. */
export async function simulated(run: string, count = 1, seeds = 1): Promise<Simulated> {
  const printed: string[][] = [];
  const options = { machines: { app: { run, count } }, seeds, twice: false };
  const { outcomes, error } = await checkBody(options, async (sim) => {
    for (const node of sim.nodes) printed.push(sim.outputOf(node).stdout);
    await sim.sleep('5s');
  });
  // A run may start again, and its first attempt is then discarded.
  return {
    printed: printed.slice(-count * outcomes.length),
    outcome: outcomes[0]!,
    text: error?.message ?? '',
  };
}

/** @throws Error the run has not passed */
export async function printedBy(program: string): Promise<string[]> {
  const { printed, text } = await simulated(program);
  if (text !== '') throw new Error(text);
  return printed[0]!;
}
