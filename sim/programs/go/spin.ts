/** Explains a Go program that has been stopped in the middle of an event. */
import { isInWebAssembly } from '../../sandbox/guards/endless-loop.ts';
import type { Refusal } from '../../sandbox/guards/unsupported.ts';

/** The roots of the standard library. In the names of WebAssembly, an underscore stands for a slash. */
const standard =
  /^(bufio|bytes|cmp|compress|container|context|crypto|encoding|errors|fmt|hash|internal|io|iter|log|maps|math|mime|net|os|path|reflect|regexp|runtime|slices|sort|strconv|strings|sync|syscall|time|unicode|vendor)[._]/;

/** Go's routines in assembly belong to no package, and so have no dot in their names. */
const isOfProgram = (name: string): boolean => name.includes('.') && !standard.test(name);

/**
 * The function outside the standard library that most of the stacks have, and of several the innermost. Those that it calls come and go.
 * @param stacks those of the thread, with empty lines between them
 */
export function loopingFunctionIn(stacks = ''): string | undefined {
  const names = stacks.split('\n\n').flatMap((stack) => {
    const frames = [...stack.matchAll(/^\s*at \$?(\S+) \(wasm:\/\//gm)];
    return [...new Set(frames.map(([, name]) => name!).filter(isOfProgram))];
  });
  const [commonest] = [...Map.groupBy(names, String).values()].sort(
    (left, right) => right.length - left.length,
  );
  return commonest?.[0]?.replace(/\.__(\w+)_\./, '.(*$1).');
}

/**
 * Goroutines only switch where they synchronise. A loop that never does may be waiting for another goroutine, which natively would run.
 * @param stacks those of the thread. Undefined is returned unless it is in WebAssembly.
 */
export function spinIn(stacks = ''): Refusal | undefined {
  if (!isInWebAssembly(stacks)) return undefined;
  const name = loopingFunctionIn(stacks);
  return {
    capability: `the pre-emption of a goroutine that spins${name === undefined ? '' : ` in ${name}`}`,
    instead:
      'let the loop end, sleep or use a channel, and wait forever with select {}; if it only computes for that long, raise the limit with --budget event=30s',
  };
}
