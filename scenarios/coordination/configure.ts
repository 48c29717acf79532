/** Clients that change a configuration, and look at their copies of it. */

import { configurationClients } from '../../protocols/coordination/main.ts';
import { failed, inconclusive, type Operation, passed, shownByOperations } from '../../sim/check/index.ts';
import type { Check, Workload } from '../../sim/engine/index.ts';
import { defineWorkload } from '../../sim/engine/scenario/catalogue/workload.ts';
import { repeatedly } from '../general/workload.ts';

/** The answer to a `look`: the copy of a client, and the time since it was certainly the latest configuration. */
interface Look {
  readonly revision: number;
  readonly ageUs: number;
  readonly values: readonly (readonly [name: string, value: string | number])[];
}

export const configure = defineWorkload({
  name: 'configure',
  about:
    'setting most keys to the same value and removing the others, sometimes only if nothing has changed since the ' +
    'client took its copy; rolling back; and reading the copy',
  needs: configurationClients,
  calls: ['current', 'change', 'rollBack'],
  operations: ['change', 'replace', 'roll-back', 'look'],
  checks: ['configuration-whole', 'configuration-age', 'configuration-based', 'progress'],
  async readBack({ ask }, { fresh }) {
    // A copy knows nothing of the servers until they have something to tell it.
    await ask({ f: 'change', value: fresh() });
    await ask({ f: 'look' });
  },
  handlers({ client: configuration, operate, keys }) {
    const settingsOf = (change: number) => {
      const removed = change % (keys.length + 1);
      return Object.fromEntries(keys.map((key, at) => [key, at === removed ? null : change]));
    };
    return {
      change: ({ f, value }) => {
        const values = settingsOf(value as number);
        return operate({ f, value }, async () => ({ value: await configuration.change(values) }));
      },
      replace: ({ f, value }) => {
        const values = settingsOf(value as number);
        const { revision } = configuration.current();
        return operate({ f, value: revision }, async () => ({
          value: await configuration.change(values, revision),
        }));
      },
      'roll-back': ({ f }) => {
        const { revision } = configuration.current();
        return operate({ f, value: revision }, async () => ({
          value: await configuration.rollBack(revision),
        }));
      },
      look: ({ f }) =>
        operate({ f }, async () => {
          const { revision, ageMs, values } = configuration.current();
          const ageUs = Number.isFinite(ageMs) ? Math.ceil(ageMs * 1000) : Number.MAX_SAFE_INTEGER;
          return { value: { revision, ageUs, values: [...values] } satisfies Look };
        }),
    };
  },
  generate: repeatedly(({ choose, fresh }) => {
    const f = choose({ 'roll-back': 1, replace: 1, change: 1, look: 5 });
    return f === 'change' || f === 'replace' ? { f, value: fresh() } : { f };
  }),
});

const looksIn = (history: readonly Operation[]) =>
  history.flatMap((operation) =>
    operation.f === 'look' && operation.type === 'ok' ? [{ operation, look: operation.output as Look }] : [],
  );

const fits = ({ name }: Workload): boolean => name === 'configure';

const whole: Check = {
  name: 'configuration-whole',
  about: 'No client ever sees a partial change.',
  kind: 'history',
  fits,
  judge({ history }) {
    const looks = looksIn(history);
    if (looks.every(({ look }) => look.values.length === 0))
      return inconclusive('no client saw a configuration');
    /** By the value of a change: the first look that shows it. */
    const first = new Map<string | number, (typeof looks)[number]>();
    const keysOf = ({ values }: Look) => JSON.stringify(values.map(([key]) => key).sort());
    for (const entry of looks) {
      const { operation, look } = entry;
      const values = new Set(look.values.map(([, value]) => value));
      const seen = `at revision ${look.revision}, ${operation.client} saw`;
      if (values.size > 1) {
        const message = `${seen} parts of ${values.size} changes: ${JSON.stringify(look.values)}`;
        return failed({ check: whole.name, message, ...shownByOperations([operation]) });
      }
      const [value] = values;
      if (value === undefined) continue;
      const other = first.get(value) ?? entry;
      first.set(value, other);
      if (keysOf(other.look) === keysOf(look)) continue;
      const message = `${seen} ${value} at ${keysOf(look)}, and ${other.operation.client} saw it at ${keysOf(other.look)}`;
      return failed({ check: whole.name, message, ...shownByOperations([other.operation, operation]) });
    }
    return passed;
  },
};

const age: Check = {
  name: 'configuration-age',
  about: 'A copy of the configuration is never older than it says.',
  kind: 'history',
  fits,
  judge({ history }) {
    const changes = history.filter(({ f, type }) => f !== 'look' && type === 'ok');
    if (changes.length === 0) return inconclusive('no configuration was changed');
    for (const { operation, look } of looksIn(history)) {
      const sinceUs = operation.callUs! - look.ageUs;
      const missed = changes.find(
        ({ output, returnUs }) => returnUs! < sinceUs && (output as number) > look.revision,
      );
      if (missed === undefined) continue;
      const message =
        `${operation.client} had revision ${look.revision} and said that it was at most ${look.ageUs / 1000} ms old, ` +
        `but revision ${missed.output} had been there for longer`;
      return failed({ check: age.name, message, ...shownByOperations([missed, operation]) });
    }
    return passed;
  },
};

const based: Check = {
  name: 'configuration-based',
  about: 'A change that is based on a revision takes effect only if the settings have not changed since.',
  kind: 'history',
  fits,
  judge({ history }) {
    const done = history.filter(({ type }) => type === 'ok');
    const replacements = done.filter(({ f }) => f === 'replace');
    if (replacements.length === 0) return inconclusive('no change based on a revision took effect');
    const changes = done.filter(({ f }) => f === 'change' || f === 'replace');
    for (const replacement of replacements) {
      const [basis, revision] = [replacement.value as number, replacement.output as number];
      const missed = changes.find(
        ({ output }) => (output as number) > basis && (output as number) < revision,
      );
      if (missed === undefined) continue;
      const message = `${replacement.client} replaced revision ${basis} at revision ${revision}, after the change at revision ${missed.output}`;
      return failed({ check: based.name, message, ...shownByOperations([missed, replacement]) });
    }
    return passed;
  },
};

export const configurationChecks: readonly Check[] = [whole, age, based];
