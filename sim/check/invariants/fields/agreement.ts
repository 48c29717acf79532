/** Fields that are the same on all machines: always, or in the end. */
import { same, show, showUs } from '../../plain.ts';
import { failed, inconclusive, passed, type Verdict } from '../../verdict.ts';
import type { FinalInvariant, Watcher } from '../invariant.ts';
import { fieldsIn, type Sighting, type StateField } from './field.ts';
import { changesOf, Tracker } from './tracker.ts';
import { shownBySightings, watchFields } from './watcher.ts';

/** Once a machine has exposed a value, none ever exposes another one in its place. Null stands for a value that is not known yet. */
export function agrees(check: string, fields: string): Watcher {
  return watchFields(check, fields, (field) => {
    const changesIn = changesOf(field);
    const firsts = new Map<string, Sighting>();
    let hasCompared = false;
    return {
      observe(observation) {
        for (const now of changesIn(observation)) {
          if (now.value === undefined || now.value === null) continue;
          const first = firsts.get(now.subject) ?? now;
          firsts.set(now.subject, first);
          hasCompared ||= first.host !== now.host;
          if (same(first.value, now.value)) continue;
          const [left, right] = [first, now].map(
            ({ value, host, sinceUs }) => `${show(value)} on ${host} at ${showUs(sinceUs)}`,
          );
          return { message: `${now.subject} was ${left}, and ${right}`, ...shownBySightings(first, now) };
        }
        return undefined;
      },
      coverage: () => [`two machines expose ${field.text}`, hasCompared],
    };
  });
}

/** In the end, all healed machines that are up and have the fields have the same values. Null is the same as no value. */
export function converges(check: string, text: string): ReturnType<FinalInvariant['start']> {
  const fields = fieldsIn(text);
  const compared = new Set<StateField>();
  /** A state is live, but it only changes in turns of its machine. */
  const states = new Map<string, unknown>();

  function judgeField(field: StateField, healed: ReadonlySet<string> | undefined, atUs: number): Verdict {
    const copies = [...states.keys()].sort().flatMap((host): Copy[] => {
      const tracker = new Tracker(field, host, 0);
      const sightings = tracker.update({ state: states.get(host), atUs });
      const values = new Map(sightings.map((sighting) => [sighting.subject, sighting]));
      return tracker.isExposed && healed?.has(host) !== false ? [{ host, values }] : [];
    });
    if (copies.length > 1 && field.hasValue) compared.add(field);
    const [pair] = copies.flatMap((copy) => differences(copies[0]!, copy));
    if (pair === undefined) return field.problem === undefined ? passed : inconclusive(field.problem);
    const [left, right] = pair.map(
      ({ host, value }) => `${value === undefined ? 'missing' : show(value)} on ${host}`,
    );
    const message = `in the end, at ${showUs(atUs)}, ${pair[0].subject} is still ${left}, and ${right}`;
    return failed({ check, message, atUs, ...shownBySightings(...pair) });
  }

  return {
    observe({ host, state }) {
      states.set(host, state);
    },
    judge(healed, ending) {
      const verdicts = fields.map((field) => judgeField(field, healed, ending?.nowUs ?? 0));
      const having = (wanted: Verdict['verdict']) => verdicts.find(({ verdict }) => verdict === wanted);
      return having('failed') ?? having('inconclusive') ?? passed;
    },
    coverage: () =>
      fields.map((field) => [`two machines expose ${field.text} in the end`, compared.has(field)]),
  };
}

/** The values of one machine, by subject. */
interface Copy {
  readonly host: string;
  readonly values: ReadonlyMap<string, Sighting>;
}

function differences(left: Copy, right: Copy): (readonly [Sighting, Sighting])[] {
  return [...new Map([...left.values, ...right.values])].flatMap(([subject, any]) => {
    const at = ({ host, values }: Copy): Sighting =>
      values.get(subject) ?? { ...any, host, value: undefined };
    return same(at(left).value, at(right).value) ? [] : [[at(left), at(right)] as const];
  });
}
