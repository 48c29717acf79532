/** Checks that one line of a scenario applies to fields of the exposed state: `never-decreases: term`. */
import { flag, type Option } from '../../protocols/options.ts';
import {
  agrees,
  converges,
  durable,
  fieldsPattern,
  neverDecreases,
  type Watcher,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { settlingOptions, settlingTiming } from '../contracts/settling.ts';

const fields: Option = {
  type: 'text',
  default: '',
  pattern: fieldsPattern,
  example: 'term, slots.*.promised, leader per term',
  about:
    'Paths in what `host.expose` returns. `*` stands for every key of an object or a map, and every index of a list. With `leader per term`, only values with the same `term` next to them are compared.',
};

const always = (name: string, about: string, watch: (name: string, fields: string) => Watcher): Check => ({
  name,
  about,
  kind: 'always',
  reads: () => true,
  options: { fields },
  shorthand: 'fields',
  start: (options) => watch(name, String(options.fields)),
});

export const fieldChecks: readonly Check[] = [
  always(
    'never-decreases',
    'These exposed fields never decrease on any machine, not even across a restart.',
    (name, text) => neverDecreases(name, text, 'count'),
  ),
  always(
    'never-decreases-while-up',
    'These exposed fields never decrease on any machine, except across a restart.',
    (name, text) => neverDecreases(name, text, 'start afresh'),
  ),
  always(
    'durable',
    'Once a machine has sent a value of these exposed fields, no crash takes it back.',
    durable,
  ),
  always('agrees', 'No two machines ever expose different values of these fields, except for null.', agrees),
  {
    name: 'converges',
    about:
      'Once faults are over and clients have stopped, all machines expose the same values of these fields, and lack no acknowledged put or add of a key that clients never delete.',
    kind: 'finally',
    timing: (options) => ({ ...settlingTiming(options), mayBeVolatile: true }),
    options: {
      fields,
      ...settlingOptions({ settleMs: 100_000, afterReads: false }),
      lossy: flag(false, 'The copies may drop data, as a cache does, so they only have to agree.'),
      endsWith: {
        type: 'text',
        default: '',
        about:
          'It is a warning if all copies have dropped one of these paths, such as `cursors.n1, cursors.n2`. Default: those that fault-free runs end with, up to 100 for each field.',
      },
    },
    learns: 'endsWith',
    shorthand: 'fields',
    start: (options) =>
      converges('converges', String(options.fields), {
        isLossy: options.lossy === true,
        endsWith: options.endsWith ? String(options.endsWith).split(', ') : [],
      }),
  },
];
