/** Exit codes. */
import type { Status } from '../../reports/index.ts';

export const exitCodes = {
  /** Every scenario met its `expect`. */
  ok: 0,
  /** A violation, or an expected failure that did not happen. */
  violation: 1,
  /** A checker reached its limit, or nothing was proved. */
  inconclusive: 2,
  nondeterminism: 3,
  /** A program needs something that is not simulated. */
  unsupported: 4,
  /** Bad arguments or a bad scenario file. */
  usage: 64,
  /** A bug in skerry itself. This is the only case that prints a stack trace. */
  internal: 70,
  interrupted: 130,
} as const;

export type ExitCode = (typeof exitCodes)[keyof typeof exitCodes];

/** If several apply, the first one wins. */
const precedence: readonly ExitCode[] = [70, 64, 130, 3, 1, 4, 2, 0];

/** The code for several results; 0 if there are none. */
export function worst(codes: readonly ExitCode[]): ExitCode {
  return precedence.find((code) => codes.includes(code)) ?? exitCodes.ok;
}

export function codeOf(status: Status): ExitCode {
  switch (status) {
    case 'passed':
    case 'found':
      return exitCodes.ok;
    case 'failed':
      return exitCodes.violation;
    case 'inconclusive':
      return exitCodes.inconclusive;
    case 'nondeterministic':
      return exitCodes.nondeterminism;
    case 'unsupported':
      return exitCodes.unsupported;
  }
}

/** The code for a checked history. */
export const codeOfVerdict = (verdict: 'passed' | 'failed' | 'inconclusive'): ExitCode =>
  ({ passed: exitCodes.ok, failed: exitCodes.violation, inconclusive: exitCodes.inconclusive })[verdict];

/** The exit codes as text, for `--help`. */
export const exitCodesHelp = `Exit codes: 0 passed, 1 failed, 2 inconclusive, 3 not deterministic, \
4 unsupported, 64 bad arguments or scenario, 70 internal error, 130 interrupted.`;
