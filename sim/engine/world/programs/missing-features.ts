/**
 * Things that programs have asked for and the simulation lacks. That alone does no harm, since many programs look for optional
 * features. But if a program fails because of a missing feature, the failure is not a bug in the program.
 */
import { parseStack, type SourceLocation } from '../../source-location.ts';
import type { Task } from './accesses.ts';

/** Something that a program has had to do without. */
export interface MissingFeature {
  /**
   * - `addon`: the package `name` has a native addon, which was not loaded
   * - `command`: the machine lacks the command `name`
   * - `host`: nothing answers for the outside host `name`
   * - `mail`: no mail server listens on the port `name` of localhost
   * - `answer`: a mock has made up its answer to the call `name`
   * - `provider`: a mock has been asked for the keys of the OpenID Connect provider `name`, but has no `issuer`
   * - `power-loss`: the SQLite database at the path `name` never loses what was committed
   * - `step`: the part `name` of a command under `run` was left out
   * - `build`: the program `name` is older than its source
   * - `process`: the child process or optional step `name` has failed, and its machine went on
   * - `system-call`: the system call `name` has returned an error, because it is not simulated
   * - `option`: the flag or option `name` of a system call was accepted, but has no effect
   * - `processor`: the instruction `name` of the real processor could not be hidden from executables
   * - `thread-switches`: the threads of the executable `name` only switch at system calls
   * - `unlocked-memory`: one of them has also been paused at a lock, but none is anywhere else
   * - `disassembler`: the locks of the executable `name` could not be found, because `objdump` is missing
   * - `pre-emption`: the threads of the program `name` only switch where they synchronise
   * - `polling`: the loop in the function `name` never waits, and has been slowed down
   * - `assembly`: the module `name` was built from portable code instead of its assembly
   * - `unseen-steps`: no fault could be aimed between the steps that `name` describes
   */
  readonly kind:
    | 'addon'
    | 'command'
    | 'host'
    | 'mail'
    | 'answer'
    | 'provider'
    | 'power-loss'
    | 'step'
    | 'build'
    | 'process'
    | 'system-call'
    | 'option'
    | 'processor'
    | 'thread-switches'
    | 'unlocked-memory'
    | 'disassembler'
    | 'pre-emption'
    | 'polling'
    | 'assembly'
    | 'unseen-steps';
  readonly name: string;
}

export interface Encounter extends MissingFeature {
  readonly host: string;
  /** What the run reports if the program fails because of it. */
  readonly refusal?: {
    readonly capability: string;
    readonly instead: string;
    readonly where?: SourceLocation;
  };
  /** An error message that contains one of these strings is blamed on this missing feature. */
  readonly signs?: readonly string[];
  /** Recognises an error whose text cannot be known in advance. */
  explains?(text: string): boolean;
  /** The task that ran into it. Absent if it cannot make a request fail. */
  readonly task?: Task;
}

interface OpenRequest {
  readonly host: string;
  readonly task: Task;
  readonly encounters: Set<Encounter>;
}

export class MissingFeatures {
  /** Called when a program has failed because of a missing feature. */
  onFailure: ((encounter: Encounter) => void) | undefined;
  /** Whether tasks reliably identify the request that ran into a missing feature. If not, all open requests on the machine are suspects. */
  trustsTasks = false;
  /** False once requests have other reasons to fail, such as faults. */
  explainsRequests = (): boolean => true;
  /** The names of the missing features that requests have run into. */
  readonly inRequests = new Set<string>();
  /** The paths of the addons that were made to look absent. */
  readonly hiddenAddons = new Set<string>();
  readonly #encounters = new Map<string, Encounter>();
  readonly #open = new Set<OpenRequest>();
  /** Pairs of a kind of request and a missing feature that it is known to tolerate. */
  readonly #tolerated = new Set<string>();
  readonly #successfulKinds = new Set<string>();

  /** Each missing feature once. */
  list(): MissingFeature[] {
    const all = [...this.#encounters.values()];
    return [...new Map(all.map(({ kind, name }) => [`${kind} ${name}`, { kind, name }])).values()];
  }

  note(encounter: Encounter): void {
    const { host, kind, name, task } = encounter;
    const key = `${host} ${kind} ${name}`;
    this.#encounters.set(key, { ...this.#encounters.get(key), ...encounter });
    if (task === undefined) return;
    for (const request of this.#open) {
      if (request.host !== host || (this.trustsTasks && request.task !== task)) continue;
      request.encounters.add(encounter);
      this.inRequests.add(name);
    }
  }

  /**
   * Returns a function to call when the request has ended. If the caller has left, it counts as failed.
   * @param kind is equal for requests that run the same code
   */
  watchRequest(host: string, task: Task, kind: string): (end: 'succeeded' | 'rejected' | 'failed') => void {
    const request: OpenRequest = { host, task, encounters: new Set() };
    this.#open.add(request);
    return (end) => {
      if (!this.#open.delete(request)) return;
      if (end === 'succeeded') this.#successfulKinds.add(kind);
      for (const encounter of request.encounters) {
        const pair = `${kind} ${encounter.name}`;
        // If such a request succeeds at other times, a mocked call in a failing request is probably an error report rather than the cause.
        if (end !== 'failed' || (encounter.kind === 'answer' && this.#successfulKinds.has(kind)))
          this.#tolerated.add(pair);
        else if (!this.#tolerated.has(pair) && this.explainsRequests()) this.onFailure?.(encounter);
      }
    };
  }

  /** A program has ended with an error that it did not catch. */
  crashed(host: string, error: unknown): void {
    const encounters = this.#on(host);
    if (encounters.length === 0) return;
    const text = messagesOf(error).join('\n');
    const cause = encounters.findLast(
      (encounter) => isMentioned(encounter, text) || lacksOutput(encounter, error),
    );
    if (cause !== undefined) this.onFailure?.(cause);
  }

  /** A program has chosen to exit with an error. Only its last message counts, because it may have recovered from earlier ones. */
  gaveUp(host: string, streams: readonly (readonly string[])[]): void {
    const text = streams.flatMap(lastMessageOf).join('\n');
    const cause = this.#on(host).findLast((encounter) => isMentioned(encounter, text));
    if (cause !== undefined) this.onFailure?.(cause);
  }

  /** The commands and servers that the programs of a machine have not found, each with how to supply it. */
  missedOn(host: string): { capability: string; instead: string }[] {
    return this.#on(host).flatMap(({ kind, refusal }) =>
      refusal && ['command', 'host', 'mail', 'system-call'].includes(kind)
        ? [{ capability: refusal.capability, instead: refusal.instead }]
        : [],
    );
  }

  #on(host: string): Encounter[] {
    return [...this.#encounters.values()].filter((encounter) => encounter.host === host);
  }
}

/** The last message of an output, which starts at the last unindented line. A final "exiting" belongs to the message before it. */
const lastMessageOf = (lines: readonly string[]): string[] =>
  lines.slice(
    lines.findLastIndex(
      (line) => /^[^\s}]/.test(line) && !/^\W*(exiting|aborting|shutting down)\W*$/i.test(line),
    ),
  );

const spaced = (text: string): string => ` ${text.toLowerCase().replace(/\W+/g, ' ').trim()} `;

const isMentioned = ({ signs = [], explains }: Encounter, text: string): boolean =>
  explains?.(text) || signs.some((sign) => spaced(text).includes(spaced(sign)));

const causesMax = 4;

function messagesOf(error: unknown, depth = 0): string[] {
  if (typeof error === 'string') return [error];
  if (typeof error !== 'object' || error === null || depth > causesMax) return [];
  const { message, cause, errors } = error as Partial<AggregateError>;
  return [message, cause, errors].flat().flatMap((part) => messagesOf(part, depth + 1));
}

/** Whether the error comes from using the output of a missing command right after the call, as in `spawnSync(…).stdout.trim()`. */
function lacksOutput({ kind, refusal }: Encounter, error: unknown): boolean {
  const { name, stack } = (error ?? {}) as Partial<Error>;
  const [thrown] = parseStack(String(stack).split('\n')[1] ?? '');
  if (kind !== 'command' || name !== 'TypeError' || !thrown || !refusal?.where) return false;
  const { file, line } = refusal.where;
  return thrown.file.endsWith(file.split('/').at(-1)!) && [0, 1, 2].includes(thrown.line - line);
}
