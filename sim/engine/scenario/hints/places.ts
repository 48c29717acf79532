/** The values inside of examples, by their paths, and how they are shown. */
import { distances, nameDistance } from '../../../check/names/nearest.ts';
import { isMap } from '../../../check/plain.ts';
import type { SourceData } from '../notation/source.ts';
import { readYaml } from '../notation/yaml.ts';
import type { Path } from '../problem.ts';

/** A value in an example. */
export interface ExamplePlace {
  readonly path: Path;
  readonly value: SourceData;
  /** The map or list that contains it. Undefined at the top level. */
  readonly parent: ExamplePlace | undefined;
  /** The YAML comment of the example that contains this value. Only set for values in the example's two outermost levels. */
  readonly remark: string | undefined;
}

/** The language in which a scenario is written. */
export type Syntax = 'yaml' | 'javascript';

export const placesIn = (examples: readonly string[]): ExamplePlace[] => examples.flatMap(readExample);

function readExample(example: string): ExamplePlace[] {
  const [, remark] = example.split(' # ');
  const below = (outer: SourceData, parent?: ExamplePlace): ExamplePlace[] =>
    entriesOf(outer).flatMap(([step, value]) => {
      const place = {
        path: [...(parent?.path ?? []), step],
        value,
        parent,
        remark: parent?.parent ? undefined : remark,
      };
      return [place, ...below(value, place)];
    });
  return below(readYaml(example, '').source.root);
}

const entriesOf = (value: SourceData): [string | number, SourceData][] =>
  Array.isArray(value) ? [...value.entries()] : isMap(value) ? Object.entries(value) : [];

const isAnyName = (step: string): boolean => step.startsWith('<');

/** The number of steps that a path shares with a place, from the top. All entries of a list are alike. */
export function sharedSteps({ path: steps }: ExamplePlace, path: Path): number {
  const fits = (step: string | number, other: unknown) =>
    typeof step === typeof other && (typeof step === 'number' || step === other || isAnyName(step));
  const different = steps.findIndex((step, depth) => !fits(step, path[depth]));
  return different < 0 ? steps.length : different;
}

export const placesAt = (places: readonly ExamplePlace[], path: Path): ExamplePlace[] =>
  places.filter((place) => place.path.length === path.length && sharedSteps(place, path) === path.length);

/**
 * Penalties that are added to the spelling distance of a key that is valid elsewhere, by how far it would have to move. They are chosen so
 * that the same key at another level counts as likelier than a misspelling.
 */
const detours = { intoSibling: 0.5, otherLevel: 1.5, deepDown: 2.6, otherSection: 3.5 };
const distanceMax = distances.related + 2;

/** The name of a value in an example: its key, or the value itself if it is a string in a list. */
export const nameAt = ({ path, value }: ExamplePlace): string | undefined =>
  [path.at(-1), value].find((name) => typeof name === 'string');

/**
 * Finds the place in the examples where a key belongs that is not allowed in the map at `path`. The returned distance can be compared with
 * those of `nameDistance`.
 * @param siblings the other keys that are written in that map
 */
export function homeOf(
  key: string,
  path: Path,
  siblings: readonly unknown[],
  places: readonly ExamplePlace[],
): { readonly place: ExamplePlace; readonly distance: number } | undefined {
  const homes = places.flatMap((place) => {
    const name = nameAt(place);
    const shared = sharedSteps(place, path);
    const [up, down] = [path.length - shared, place.path.length - 1 - shared];
    if (name === undefined || isAnyName(name) || down < 0 || up + down === 0) return [];
    let detour = down > 2 ? detours.deepDown : detours.otherLevel;
    // A key that would have to move to another section, or that only resembles a key further up, is a weak match.
    if (up > 0 && (down > 0 || name !== key)) detour = detours.otherSection;
    else if (down === 1 && siblings.includes(place.path[shared])) detour = detours.intoSibling;
    // Of two equal names, the one that is fewer levels away wins. An entry of a list is one level further than a key.
    const levels = up + down + Number(name !== place.path.at(-1));
    return [{ place, distance: nameDistance(key, name) + detour + levels / 1000 }];
  });
  return homes
    .filter(({ distance }) => distance < distanceMax)
    .sort((left, right) => left.distance - right.distance)[0];
}

/** Formats a value of an example with its key, as in `kill: [n1]`. An entry of a list is shown with its whole list. */
export function placeText({ path, value, parent }: ExamplePlace, syntax: Syntax): string {
  const key = path.at(-1)!;
  return typeof key === 'number' ? placeText(parent!, syntax) : entryText(key, value, syntax);
}

function entryText(key: string, value: SourceData, syntax: Syntax): string {
  const name = isAnyName(key) ? key.slice(1, -1) : key;
  return `${syntax === 'yaml' || /^\w+$/.test(name) ? name : `'${name}'`}: ${valueText(value, syntax)}`;
}

export function valueText(value: SourceData, syntax: Syntax): string {
  if (Array.isArray(value)) return `[${value.map((entry) => valueText(entry, syntax)).join(', ')}]`;
  if (isMap(value))
    return `{ ${Object.entries(value)
      .map(([key, part]) => entryText(key, part, syntax))
      .join(', ')} }`;
  if (typeof value !== 'string') return String(value);
  const isPlain = syntax === 'yaml' && /^[\w./-][\w./%*< -]*$/.test(value) && Number.isNaN(Number(value));
  return isPlain ? value : /['\\]/.test(value) ? JSON.stringify(value) : `'${value}'`;
}
