/**
 * The placeholders with which one entry gives each of its machines other settings: `{machine}`, `{n}`, `{n+3000}`, `{peers}` and `{all}`.
 * They work in `run`, `args` and `env`. Other braces are ordinary text, and so is a placeholder after a backslash or a dollar sign.
 */
import { editDistance } from '../../../check/names/nearest.ts';
import { numbered, sharedNameOf, splitNumber } from '../hosts.ts';
import type { Issue } from '../problem.ts';
import { entriesOf, type Machines, mapVariants, type ProgramSpec, type ProgramVariant } from './spec.ts';
import { writeVariables } from './variables.ts';

/** One of the machines of an entry, or of the entries whose names only differ in their numbers. */
interface Copy {
  /** The names of all of them. */
  readonly names: readonly string[];
  /** Its position among them, from 0. */
  readonly index: number;
}

/** The pattern of a list may contain braces of its own, two levels deep: `{all {"id":{n}}}`. */
const pattern = String.raw`(?:[^{}]|\{(?:[^{}]|\{[^{}]*\})*\})+`;
const placeholder = new RegExp(
  String.raw`([\\$]?)\{(?:(machine)|n ?([+-] ?\d+)?|(peers|all)(?: (${pattern}))?)\}`,
  'g',
);

const numberOf = ({ names, index }: Copy): number => splitNumber(names[index]!).number ?? 1;

function fill(text: string, copy: Copy): string {
  return text.replace(placeholder, (whole, before, machine, offset = '', list, item = '{machine}') => {
    if (before !== '') return whole.replace(/^\\/, '');
    if (machine !== undefined) return copy.names[copy.index]!;
    if (list === undefined) return String(numberOf(copy) + Number(offset.replace(' ', '')));
    // A pattern such as `{n};...` names its own separator.
    const [, each = item, separator = ','] = /^(.+)(.)\.\.\.$/s.exec(item) ?? [];
    return copy.names
      .flatMap((_, index) => (list === 'peers' && index === copy.index ? [] : fill(each, { ...copy, index })))
      .join(separator);
  });
}

/** Escapes the placeholders in a text, so that filling them in gives back the original text. */
export const withoutPlaceholders = (text: string): string =>
  text.replace(placeholder, (whole, before) => (before === '$' ? whole : `\\${whole}`));

/** The `env` that gives every machine of an entry exactly these variables. */
export const literalVariables = (env: ProgramSpec['env']): ProgramSpec['env'] =>
  writeVariables(
    Object.fromEntries(Object.entries(env).map(([name, value]) => [name, withoutPlaceholders(value)])),
  );

const namesOf = (entry: string, { count }: ProgramSpec): string[] =>
  count === 1 ? [entry] : numbered(entry, count);

/** The machines of an entry, and of the entries whose names only differ from its own in their numbers. */
const namesAlongside = (entry: string, spec: ProgramSpec, machines: Machines): string[] =>
  entriesOf(machines, 'program').flatMap(([other, otherSpec]) =>
    other === entry ||
    (spec.count === 1 && otherSpec.count === 1 && sharedNameOf(other) === sharedNameOf(entry))
      ? namesOf(other, otherSpec)
      : [],
  );

/** What each machine of an entry runs, by its name. */
export function copiesOf(entry: string, spec: ProgramSpec, machines: Machines): Map<string, ProgramSpec> {
  const names = namesAlongside(entry, spec, machines);
  return new Map(
    namesOf(entry, spec).map((name) => {
      const filled = (text: string) => fill(text, { names, index: names.indexOf(name) });
      const variantOf = ({ run, args, env }: ProgramVariant): ProgramVariant => ({
        ...(run && { run: filled(run) }),
        ...(args && { args: args.map(filled) }),
        ...(env && {
          env: Object.fromEntries(Object.entries(env).map(([key, value]) => [key, filled(value)])),
        }),
      });
      return [name, { ...spec, ...variantOf(spec), ...mapVariants(spec, variantOf) }];
    }),
  );
}

const leaderPlaceholder = new RegExp(String.raw`(?<![\\$])\{leader(?: (${pattern}))?\}`, 'g');

/**
 * The task of an operator, for each machine that it may concern, and each that may be asked. Besides the usual placeholders, it may have
 * `{leader}`, with a pattern like that of a list.
 */
export function variantsOfTask(task: string, machines: Machines) {
  const copies = entriesOf(machines, 'program').flatMap(([entry, spec]) => {
    const names = namesAlongside(entry, spec, machines);
    return namesOf(entry, spec).map((name) => ({ name, names, index: names.indexOf(name) }));
  });
  return copies.flatMap((leader) => {
    const addressed = task.replace(leaderPlaceholder, (_, item = '{machine}') => fill(item, leader));
    return copies.map((server) => ({
      server: server.name,
      leader: leader.name,
      text: fill(addressed, server),
    }));
  });
}

/** What a name in braces was probably meant to be. Undefined if it resembles no placeholder. */
function placeholderLike(name: string, rest: string): string | undefined {
  if (name === 'n' || name === 'N') return /^ ?([-+*/].*)?$/.test(rest) ? '{n} or {n+3000}' : undefined;
  const meant = ['machine', 'peers', 'all'].find((known) => editDistance(name.toLowerCase(), known) <= 1);
  return meant && `{${meant}}`;
}

/**
 * Finds text in braces that looks like a misspelt placeholder. This only deserves a warning, because the braces may be meant for the
 * program, as in a log format.
 */
export function misspeltPlaceholders(machines: Machines): Issue[] {
  return entriesOf(machines, 'program').flatMap(([entry, { run, args, env }]) =>
    [
      { at: ['run'], text: run },
      ...args.map((text, index) => ({ at: ['args', index], text })),
      ...Object.entries(env).map(([variable, text]) => ({ at: ['env', variable], text })),
    ].flatMap(({ at, text }) =>
      [...text.matchAll(/(?<![\\$])\{(?= ?([a-z]+)([^{}]*)([{}]?))/gi)].flatMap((found): Issue[] => {
        const [, name = '', rest = '', end] = found;
        const meant =
          text.slice(found.index).search(placeholder) === 0 ? undefined : placeholderLike(name, rest);
        if (meant === undefined || /^:/.test(rest)) return [];
        const written = `{${name}${rest}${end === '{' ? '…}' : end}`;
        const message = `${written} is not a placeholder, so the program gets it as it is`;
        return [
          { path: ['machines', entry, ...at], code: 'no-effect', message, hint: `did you mean ${meant}?` },
        ];
      }),
    ),
  );
}
