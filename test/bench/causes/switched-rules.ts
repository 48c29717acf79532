/** Takes the place of `protocols/building-blocks/replaced-rules.ts` when the benchmarks are built. */
import { isBugOn } from '../protocols/bug-switch.ts';

type Decision = (...given: unknown[]) => unknown;

/** Rules that ask the switch whenever a replaced one is used. */
export function withReplaced<Rules extends object>(sound: Rules, replaced: Partial<Rules> = {}): Rules {
  const rules = { ...sound };
  for (const name of Object.keys(replaced) as (keyof Rules)[]) {
    const current = () => (isBugOn() ? replaced[name] : sound[name]);
    // A protocol may keep a function that it has once taken from its rules.
    const decide: Decision = (...given) => (current() as Decision)(...given);
    const rule = typeof replaced[name] === 'function' ? { value: decide } : { get: current };
    Object.defineProperty(rules, name, { ...rule, enumerable: true });
  }
  return rules;
}
