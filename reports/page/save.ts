/** Saves a changed run as a failure file, which `skerry replay` repeats. */
import type { Scenario } from '../../sim/index.ts';
import type { PageRun } from './data.ts';

/** The text of the file. `sim/runner/failure-file.ts` describes the format. */
export async function failureText(
  { scenario: name, source }: PageRun,
  version: string,
  scenario: Scenario,
  { run, seed, verdict, violations }: PageRun,
): Promise<string> {
  const bytes = new TextEncoder().encode(JSON.stringify(scenario));
  const digest = new Uint8Array(await crypto.subtle.digest('SHA-256', bytes));
  const hash = [...digest].map((byte) => byte.toString(16).padStart(2, '0')).join('');
  const failure = {
    schema: 1,
    tool: 'skerry',
    version,
    scenario: { name: `${name}-changed`, file: source?.file ?? name, hash, value: scenario },
    seed,
    verdict,
    violations,
    program: { hash: source?.program ?? '', modules: source?.modules ?? [] },
    fingerprint: run?.fingerprint,
    events: (run?.trace.at(-1)?.event ?? 0) + 1,
  };
  return `${JSON.stringify(failure, undefined, 2)}\n`;
}

/** Offers a file to the user, as if it had been downloaded. */
export function offer(name: string, text: string): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([text], { type: 'application/json' }));
  link.download = name;
  link.click();
  URL.revokeObjectURL(link.href);
}
