/**
 * What programs have asked for and this kernel lacks. Most programs try a feature and do without it, so an unsupported call only fails, and
 * is listed in the report. But a program that gives up soon afterwards has found a limit of skerry, not a bug of its own.
 */
import type { ProcessHost } from '../../engine/world/programs/process-host.ts';
import type { Refusal } from '../../sandbox/guards/unsupported.ts';
import { type ErrorName, fail } from './abi/errors.ts';

/** A program that runs on for this long has shown that it can do without a feature. */
const timeoutUs = { starting: 1_000_000, serving: 20_000 };

/** How `strerror` describes the errors that unsupported calls return, unless programs meet them for many other reasons. */
const errorTexts: Partial<Record<ErrorName, RegExp>> = {
  ENOSYS: /function not implemented|ENOSYS/i,
  ENOTSUP: /operation not supported|EOPNOTSUPP|ENOTSUP/i,
  ENOPROTOOPT: /protocol not available|ENOPROTOOPT/i,
  EAFNOSUPPORT: /address family not supported|EAFNOSUPPORT/i,
  EROFS: /read-only file system|EROFS/i,
};
const withoutIt = "switch that feature off in the program's configuration";

interface UnsupportedCall {
  readonly refusal: Refusal;
  readonly code: ErrorName;
  /** When the program first ran into it. */
  readonly sinceUs: number;
}

/** The unsupported calls that the programs of a run have outlived, each as the name of a machine and that of the call. */
class ToleratedCalls extends Set<string> {}

export class UnsupportedCalls {
  readonly #host: ProcessHost;
  readonly #met = new Map<string, UnsupportedCall>();

  constructor(host: ProcessHost) {
    this.#host = host;
  }

  /**
   * Makes a system call fail because something is not simulated.
   * @param name such as `io_uring_setup` or `ioctl 0x5401`
   * @param code the error of a real Linux that lacks it
   */
  reject(name: string, code: ErrorName = 'ENOSYS', instead = withoutIt): never {
    const { id, run } = this.#host;
    if (!this.#met.has(name)) {
      const refusal = { capability: name, instead };
      this.#met.set(name, { refusal, code, sinceUs: run.nowUs });
      run.missingFeatures.note({ kind: 'system-call', name, host: id, refusal });
    }
    return fail(code);
  }

  /** Rejects the flags of a call that are not among the known ones. */
  checkFlags(call: string, flags: number, known: number): void {
    if ((flags & ~known) !== 0)
      this.reject(`${call} with the flags 0x${((flags & ~known) >>> 0).toString(16)}`, 'EINVAL');
  }

  /** Notes an option that is accepted, although it would change what a real Linux does. */
  ignore(name: string): void {
    this.#host.run.missingFeatures.note({ kind: 'option', name, host: this.#host.id });
  }

  /** Remembers, for the next boots of the machine, which unsupported calls its program has outlived. */
  noteTolerated(): void {
    const { id, run, hasListened } = this.#host;
    const limitUs = hasListened ? timeoutUs.serving : timeoutUs.starting;
    for (const [name, { sinceUs }] of this.#met)
      if (run.nowUs >= sinceUs + limitUs) run.shared(ToleratedCalls).add(`${id} ${name}`);
  }

  /** The latest unsupported call whose error a program has printed. */
  mentionedIn(lastWords: string): Refusal | undefined {
    return [...this.#met.values()].findLast(({ code }) => errorTexts[code]?.test(lastWords))?.refusal;
  }

  /** The latest unsupported call that the program has not outlived yet. */
  justMet(): Refusal | undefined {
    const { id, run } = this.#host;
    this.noteTolerated();
    return [...this.#met].findLast(([name]) => !run.shared(ToleratedCalls).has(`${id} ${name}`))?.[1].refusal;
  }
}
