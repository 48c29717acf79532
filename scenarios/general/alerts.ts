/** Thresholds for numbers that servers expose, such as a monitoring system has. */
import {
  type FinalInvariant,
  failed,
  inconclusive,
  passed,
  shownByStates,
  type Violation,
} from '../../sim/check/index.ts';
import type { Check, OptionValues } from '../../sim/engine/index.ts';

const name = 'alerts';
const unitsUs: Readonly<Record<string, number>> = { ms: 1_000, s: 1_000_000, m: 60_000_000 };
const threshold =
  '^(above|below) (-?[0-9]+(?:[.][0-9]+)?)(?: for ([0-9]+(?:[.][0-9]+)?) ?(?:(ms)|(s)(?:ecs?|econds?)?|(m)(?:ins?|inutes?)?))?$';

interface Rule {
  /** The path of the number in the exposed state; `*` stands for any name. */
  readonly number: string;
  readonly path: readonly string[];
  readonly text: string;
  readonly isAlarming: (value: number) => boolean;
  readonly forUs: number;
}

/** A number that is beyond its threshold on one machine. */
interface Excess {
  readonly rule: Rule;
  readonly host: string;
  readonly sinceUs: number;
  number: readonly [name: string, value: number];
  hasFired: boolean;
}

function parseRule([number, text]: readonly [string, unknown]): Rule {
  const [, side, limit, time = 0, ...units] = new RegExp(threshold).exec(String(text))!;
  const unit = units.find((found) => found !== undefined) ?? 's';
  const isAlarming = (value: number) => (side === 'above' ? value > Number(limit) : value < Number(limit));
  return {
    number,
    path: number.split('.'),
    text: String(text),
    isAlarming,
    forUs: Math.round(Number(time) * unitsUs[unit]!),
  };
}

/** All numbers at a path, with their names; true is 1, and lists and maps count as their length. */
function* numbersAt(
  state: unknown,
  [name, ...rest]: readonly string[],
  parents = '',
): Generator<readonly [name: string, value: number]> {
  const path = parents.slice(1);
  if (name === undefined) {
    if (typeof state === 'number' || typeof state === 'boolean') yield [path, Number(state)];
    else if (Array.isArray(state)) yield [path, state.length];
    else if (state instanceof Map || state instanceof Set) yield [path, state.size];
    return;
  }
  if (typeof state !== 'object' || state === null) return;
  const isMap = state instanceof Map;
  const anyKey = () => (isMap ? state.keys() : Object.keys(state));
  for (const key of name === '*' ? anyKey() : [name]) {
    yield* numbersAt(isMap ? state.get(key) : Reflect.get(state, key), rest, `${parents}.${key}`);
  }
}

function watch(options: OptionValues): ReturnType<FinalInvariant['start']> {
  const rules = Object.entries(options).map(parseRule);
  const unseen = new Set(rules);
  const excesses = new Map<string, Excess>();
  const violations: Violation[] = [];

  function fire(excess: Excess, atUs: number): void {
    const {
      rule,
      host,
      sinceUs,
      number: [number, value],
    } = excess;
    excess.hasFired = true;
    const message = `${number} is ${value} on ${host}; the alert is "${rule.text}"`;
    const shown = shownByStates([{ host, sinceUs, shows: { [number]: value } }]);
    violations.push({ check: name, message, atUs, ...shown });
  }

  return {
    observe({ host, up, state, atUs }) {
      for (const [index, rule] of rules.entries()) {
        const numbers = up ? [...numbersAt(state, rule.path)] : [];
        if (numbers.length > 0) unseen.delete(rule);
        const number = numbers.find(([, value]) => rule.isAlarming(value));
        const id = `${index} ${host}`;
        const excess = excesses.get(id);
        if (number === undefined) excesses.delete(id);
        else if (excess === undefined)
          excesses.set(id, { rule, host, sinceUs: atUs, number, hasFired: false });
        else excess.number = number;
      }
      for (const excess of excesses.values()) {
        if (!excess.hasFired && atUs - excess.sinceUs >= excess.rule.forUs) fire(excess, atUs);
      }
    },
    judge() {
      if (violations.length > 0) return failed(...violations);
      const [rule] = unseen;
      if (rule !== undefined) return inconclusive(`no server exposes a number "${rule.number}"`);
      return rules.length > 0 ? passed : inconclusive('it has no thresholds');
    },
  };
}

export const alerts = {
  name,
  about: 'No number that a server exposes stays beyond its threshold.',
  kind: 'finally',
  anyOption: {
    type: 'text',
    default: '',
    pattern: threshold,
    example: 'above 500 for 2s',
    about:
      'The threshold of the number with this name, such as `secondaries.*.lagMs: above 500 for 2s`; `*` stands for any name.',
  },
  start: watch,
} satisfies Check;
