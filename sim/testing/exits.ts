/** The ways in which text leaves skerry in a test: as an error, as the message of a matcher, or on the console. Each masks secrets. */
import { dirname } from 'node:path';
import { inspect, types } from 'node:util';
import { masked, noteProject } from '../programs/secrets/secrets.ts';
import { isDiscard } from './calling-property.ts';
import { callingLocation, type TestLocation } from './location.ts';

/** Does the work of a function that tests call. Whatever that throws or rejects with is masked. */
export function calledByTest<Result>(work: (location: TestLocation) => Result): Result {
  const location = callingLocation();
  // A test may have read any env file of its project, or of its own package if the runner was started elsewhere.
  noteProject('.');
  noteProject(dirname(location.file ?? '.'));
  const rethrow = (thrown: unknown): never => {
    // Nobody sees a discard, and a property may have thousands.
    throw isDiscard(thrown) ? thrown : maskedThrown(thrown);
  };
  try {
    const result = work(location);
    return result instanceof Promise ? (result.catch(rethrow) as Result) : result;
  } catch (thrown) {
    return rethrow(thrown);
  }
}

/** Runners print all properties of an error, and those of its causes. The error keeps its identity. */
function maskedThrown(thrown: unknown, seen = new Set<unknown>()): unknown {
  if (seen.has(thrown)) return thrown;
  if (!Error.isError(thrown)) {
    const data = masked(thrown);
    // `masked` does not look into bytes, maps and instances of classes, but runners do.
    const text = types.isUint8Array(data)
      ? Buffer.from(data).toString()
      : inspect(data, { depth: 20, maxArrayLength: null, maxStringLength: null, breakLength: 100 });
    return masked(text) === text ? data : masked(text);
  }
  seen.add(thrown);
  for (const key of Object.getOwnPropertyNames(thrown))
    Reflect.set(thrown, key, maskedThrown(Reflect.get(thrown, key), seen));
  return thrown;
}

/** The result of a matcher, as Vitest and jest expect it. */
export interface MatcherResult {
  readonly pass: boolean;
  message(): string;
}

export const matcherResult = (pass: boolean, message: () => string): MatcherResult => ({
  pass,
  message: () => masked(message()),
});

export const print = (text: string): void => console.log(masked(text));

const warned = new Set<string>();

/** A test that passes has no report, so it prints what the user must know, once for each text. */
export function warnOnce(text: string): void {
  if (!warned.has(text)) console.warn(`skerry: ${masked(text)}`);
  warned.add(text);
}
