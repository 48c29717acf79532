/** The violations that programs report themselves: through `skerry/assert`, or by throwing. */
import { type MonitorCall, monitorKey } from '../../../../protocols/building-blocks/monitor.ts';
import type { Cause, Violation } from '../../../check/index.ts';
import type { Pump } from '../../kernel/loop.ts';
import { parseStack } from '../../source-location.ts';
import { endingText, processEndName } from '../../verdict/fatal-errors.ts';
import type { World } from '../../world/world.ts';

export class Assertions {
  /** Whether each `sometimes` was true, by name. */
  readonly sometimes: Record<string, boolean> = {};
  /** Whether a program has asserted anything. */
  hasAsserted = false;
  readonly #world: World;
  readonly #violated: (violation: Violation) => void;

  constructor(world: World, violated: (violation: Violation) => void) {
    this.#world = world;
    this.#violated = violated;
  }

  /** A pump that checks assertions in its quanta. Several runs may take turns in one process. */
  watching(pump: Pump): Pump {
    const place = globalThis as { [monitorKey]?: unknown };
    let outer: unknown;
    return {
      ...pump,
      enter: (onUnhandled: (reason: unknown) => void) => {
        outer = place[monitorKey];
        place[monitorKey] = this.#check;
        pump.enter(onUnhandled);
      },
      leave: () => {
        pump.leave();
        place[monitorKey] = outer;
      },
    };
  }

  readonly #check = (...call: MonitorCall): void => {
    const host = this.#world.runningHost();
    // The code of a killed program may keep running for a moment. Ignore its assertions.
    if (host === undefined) return;
    const { incarnation, files } = this.#world.machine(host);
    if (incarnation === undefined) return;
    if (call[0] === 'expose') incarnation.exposeProgram(call[1]);
    if (call[0] === 'log') incarnation.log(call[1], call[2]);
    if (call[0] === 'report') incarnation.reports.add(call[1], call[2], '', 3);
    if (call[0] === 'expose' || call[0] === 'log' || call[0] === 'report') return;
    const [kind, isTrue, name] = call;
    this.hasAsserted = true;
    if (kind === 'sometimes') {
      this.sometimes[name] = isTrue || this.sometimes[name] === true;
      if (isTrue) this.#world.observers.reach(name, this.#world.indexOf(host));
    } else if (!isTrue) {
      const message = `"${name}" was false on ${host}`;
      // Include the machines that share this one's disk, since they may be the cause.
      const others = this.#world.machines.filter((machine) => machine.id !== host && machine.files === files);
      const hosts = [host, ...others.map(({ id }) => id)];
      // Skip three frames to reach the caller: this function, and two in skerry/assert.
      const where = parseStack(new Error().stack ?? '')[3];
      const evidence = { type: 'assertion', ...(where !== undefined && { where }) } as const;
      const cause = {
        name: `assertion "${name}"`,
        identity: { kind: 'assertion', details: [name] },
        severity: 'data',
      } as const;
      this.#violated({
        check: 'assertions',
        message,
        cause,
        about: { hosts },
        evidence,
        atUs: this.#world.nowUs,
      });
    }
  };
}

export function uncaughtViolation(host: string, error: unknown, atUs: number): Violation {
  const { text, evidence } = thrown(error);
  const message = `${host} ${endingText(text)}`;
  return {
    check: 'no-uncaught-error',
    message,
    ...(evidence && { evidence }),
    about: { hosts: [host] },
    atUs,
    cause: { ...nameOfUncaught(error), severity: 'error' },
  };
}

const wordsLengthMax = 100;
/**
 * `withoutValues` masks single letters, because they are often keys. After one of these words, as in "is not a function", `a` is an article
 * and is kept.
 */
const beforeArticle =
  /\b(is|was|be|not|as|such|expected|expects?|receive[ds]?|got|needs?|requires?|without) $/i;

/** The beginning of a message, with `*` for whatever may differ from one run to the next. */
function withoutValues(message: string): string {
  const isArticle = (at: number) =>
    beforeArticle.test(message.slice(0, at)) && /^a [a-z]{3}/.test(message.slice(at));
  const words = message.replace(
    /"[^"]*"|(?<!reading )'[^']*'|`[^`]*`|\S*\d\S*|\b[a-z]\b/g,
    (value, at: number) => (isArticle(at) ? value : '*'),
  );
  return words.length > wordsLengthMax
    ? `${words.slice(0, wordsLengthMax + 1).replace(/ \S*$|.$/, '')}…`
    : words;
}

/** A stable name for an error: its class, the user's file that threw it, and its message with the values masked. */
function nameOfUncaught(error: unknown): Pick<Cause, 'name' | 'identity'> {
  const {
    name = typeof error,
    message = '',
    stack = '',
    code = '',
  } = (error ?? {}) as Record<string, unknown>;
  const frame = parseStack(String(stack)).find(({ file }) => !/^node:|node_modules/.test(file));
  const file = frame?.file.replace(/.*[/\\]/, '');
  // Client libraries report a broken connection in many different ways.
  const isDisconnect =
    /^(ECONN|EPIPE|ETIMEDOUT|EHOST|57P0)/.test(String(code)) ||
    /connection.*(terminated|closed)|socket (closed|hang up)/i.test(String(message));
  const kind = 'uncaught error';
  if (isDisconnect)
    return { name: 'uncaught error of a connection', identity: { kind, details: ['connection'] } };
  const words = withoutValues(String(message).split('\n')[0]!);
  return {
    name:
      name === processEndName
        ? words
        : `uncaught ${name}${file === undefined ? '' : ` in ${file}`}${words && `: ${words}`}`,
    identity: {
      kind,
      details: [String(name), ...(words ? [words] : [])],
      ...(frame && { thrownAt: frame }),
    },
  };
}

/** Formats a thrown value, which can be anything, even an object with a cycle or without `toString`. */
export function formatThrown(value: unknown): string {
  if (typeof value !== 'object' || value === null) return String(value);
  try {
    return 'stack' in value ? String(value) : JSON.stringify(value);
  } catch {
    return `{ ${Object.keys(value).join(', ')} }`;
  }
}

/** Errors of simulated processes belong to other realms. */
const isError = (value: unknown): value is Error =>
  value instanceof Error || typeof (value as Error | undefined)?.message === 'string';

/** `RangeError: out of range`, `a thrown string: oops`. */
export function errorText(error: unknown): string {
  if (!isError(error)) return `a thrown ${typeof error}: ${formatThrown(error)}`;
  const { name, message: given, cause, errors } = error as AggregateError;
  // If all addresses of a host refuse a connection, only the inner errors of the `AggregateError` have a message.
  const message =
    given === '' && Array.isArray(errors) ? errors.map((part) => part?.message).join('; ') : given;
  // Include the cause, because the error from `fetch` says only that it failed.
  return `${name}: ${message}${cause instanceof Error ? `: ${cause.message}` : ''}`;
}

/** Describes a thrown value: `RangeError: out of range (at read (store.ts:12:7))`. */
function thrown(error: unknown): Pick<Violation, 'evidence'> & { readonly text: string } {
  if (!isError(error)) return { text: errorText(error), evidence: { type: 'error', name: typeof error } };
  const { name, stack } = error;
  const frame = stack
    ?.split('\n')
    .find((line) => parseStack(line).length > 0 && !/node:|skerry[\\/]dist/.test(line));
  if (frame === undefined) return { text: errorText(error), evidence: { type: 'error', name } };
  const evidence = { type: 'error', name, where: parseStack(frame)[0]! } as const;
  return { text: `${errorText(error)} (${frame.trim().replace(/^at /, '')})`, evidence };
}
