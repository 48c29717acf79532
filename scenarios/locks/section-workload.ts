import { sectionClients } from '../../protocols/locks/main.ts';
import { duration, integer } from '../../protocols/options.ts';
import { defineWorkload } from '../../sim/engine/scenario/catalogue/workload.ts';
import { repeatedly } from '../general/workload.ts';

export const sections = defineWorkload({
  name: 'sections',
  about: 'critical sections that need one or several keys',
  needs: sectionClients,
  calls: ['enter'],
  options: {
    takes: duration(10, 'Mean duration of a section for each of its keys.'),
    together: integer(2, 'The maximum number of keys in one critical section.'),
  },
  operations: ['enter'],
  checks: ['sections-exclusive', 'progress'],
  probedKeys: (_, { keys }) => keys,
  probe: ({ attempt }, key, { keys, options }) =>
    attempt({ f: 'enter', value: [[...new Set([key, ...keys])].slice(0, options.together), 1] }),
  handlers: ({ client, operate }) => ({
    enter: ({ f, value }) => {
      const [keys, ms] = value as [readonly string[], number];
      return operate({ f, value }, async () => ({ value: await client.enter(keys, ms) }));
    },
  }),
  generate: repeatedly(({ random, keys, options, anyKey }) => {
    const wanted = new Set<string>();
    const count = 1 + random.below(Math.min(keys.length, options.together), 'keys of a section');
    while (wanted.size < count) wanted.add(anyKey());
    const ms = 1 + random.below(2 * options.takes, 'time of a section');
    return { f: 'enter', value: [[...wanted], ms] };
  }),
});
