/** Made-up outcomes, for tests of what a sweep does with them. */
import type { Outcome } from '../../../sim/engine/run/outcome.ts';

export function outcome(seed: number, change: Partial<Outcome> = {}): Outcome {
  return {
    seed: String(seed),
    verdict: 'passed',
    violations: [],
    reasons: [],
    fingerprint: '0'.repeat(16),
    events: 100,
    virtualUs: 1_000_000,
    wallMs: 1,
    faults: { kill: 2, partition: 1 },
    messages: { sent: 0, delivered: 0, lost: 0, duplicated: 0 },
    operations: { invoked: 12, ok: 10, fail: 2, info: 0, overlapping: 4 },
    checks: {},
    sometimes: {},
    ...change,
  };
}

export const broken = (seed: number, ...checks: string[]) =>
  outcome(seed, {
    verdict: 'failed',
    violations: checks.map((check) => ({ check, message: '', about: {} })),
  });
