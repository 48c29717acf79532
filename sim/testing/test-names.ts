/** Gives each test a name of its own, under which its failures are saved. */
import { existsSync } from 'node:fs';
import { readTextSync } from '../platform/text.ts';
import { framesOf, whereIn } from '../sandbox/guards/nondeterminism.ts';
import { isCalledByProperty } from './calling-property.ts';

/** What a runner tells of the test that is calling. */
export interface ToldName {
  /** With those of its suites. */
  readonly name: string;
  /** Tells it from other tests of that name. */
  readonly identity: unknown;
}

export interface TestNames {
  /** With those of its suites, if the runner tells them. A further test of that name, or a call from a further line, gets a number. */
  readonly name: string;
  /** The name under which release 0.1.0 saved its failures. Several tests may have had the same. */
  readonly formerName: string;
  /** Whether its name comes from the source. The tests of one line then only differ by the order of their calls, which may change. */
  readonly isFromSource: boolean;
}

interface Caller {
  readonly test: unknown;
  readonly line: string | undefined;
}

/** For each file and each name of a test: who has called under that name, in order. */
type Callers = Map<string, Map<string, Caller[]>>;
const [byName, byFormerName]: [Callers, Callers] = [new Map(), new Map()];

/** The present and former names of the tests of a file that have called so far, without their numbers. */
export const namesCalledIn = (file: string): string[] =>
  [byName, byFormerName].flatMap((callers) => [...(callers.get(file)?.keys() ?? [])]);

/** The name that a test has if none can be found. */
export const namelessTest = 'a test';

export const withoutNumber = (name: string): string => name.replace(/ \(\d+\)$/, '');

/** `test.prop` of fast-check adds its random seed to the title, which would make it another test in each run. */
export const withoutSeed = (name: string): string => name.replace(/ \(with seed=-?\d+\)(?=( \(\d+\))?$)/, '');

/**
 * @param frames the stack of the call
 * @param formerlyTold the name that `expect` tells, which is all that release 0.1.0 asked a runner for
 */
export function namesOf(
  file: string,
  frames: readonly string[],
  told: ToldName | undefined,
  formerlyTold: string | undefined,
): TestNames {
  // The outermost line in the file is that of the test, even if it calls through a helper.
  const outermost = frames.findLast((frame) => whereIn(framesOf(frame))?.file === file) ?? frames[0];
  const name = withoutSeed(told?.name ?? titleBefore(outermost, titleOfTestOrTable));
  const caller = { test: told?.identity ?? (isCalledByProperty() ? outermost : {}), line: frames[0] };
  const formerName = withoutSeed(formerlyTold ?? titleBefore(frames[0], titleOfTest));
  const callers = callersOf(byName, file, name, caller);
  const formerLines = [...new Set(callersOf(byFormerName, file, formerName, caller).map(({ line }) => line))];
  return {
    name: numbered(
      name,
      callers.findIndex((each) => isSame(each, caller)),
    ),
    formerName: numbered(formerName, formerLines.indexOf(caller.line)),
    isFromSource: told === undefined,
  };
}

const numbered = (name: string, index: number): string => (index === 0 ? name : `${name} (${index + 1})`);

const isSame = (left: Caller, right: Caller): boolean => left.test === right.test && left.line === right.line;

/** Those who have called under a name, including this caller. */
function callersOf(all: Callers, file: string, name: string, caller: Caller): readonly Caller[] {
  const callers = all.getOrInsert(file, new Map()).getOrInsert(name, []);
  if (!callers.some((each) => isSame(each, caller))) callers.push(caller);
  return callers;
}

const titleOfTest = /\b(?:test|it)(?:\.\w+)*\(\s*(['"`])(.*?)\1/g;
/** Also finds the title that follows a table, as in `test.each(rows)('a title', …)`. */
const titleOfTestOrTable = /\b(?:test|it)(?:\.\w+)*?(?:\.(?:each|for)\b[\s\S]*?[)`])?\(\s*(['"`])(.*?)\1/g;

/** The last title that begins before the line of a frame. Unlike a line, it survives edits of the file. */
function titleBefore(frame = '', pattern: RegExp): string {
  const where = whereIn(framesOf(frame));
  if (where === undefined || !existsSync(where.file)) return namelessTest;
  const before = readTextSync(where.file).split('\n').slice(0, where.line).join('\n');
  return [...before.matchAll(pattern)].at(-1)?.[2] ?? namelessTest;
}

/** The names that the tests of a file get if their runner does not tell them. */
export const titlesIn = (file: string): string[] =>
  existsSync(file)
    ? Array.from(readTextSync(file).matchAll(titleOfTestOrTable), ([, , title]) => title!)
    : [];
