/** Places in source code, in words. */
import type { CounterexampleStep, SourceLocation } from '../../sim/engine/index.ts';

/** The path of a file, which begins with the name of its package if it is in one: `better-auth/dist/api.mjs`. */
export const packageRelative = (file: string): string => file.replace(/^(.*[\\/])?node_modules[\\/]/, '');

/** `src/api.ts:12`, `better-auth/dist/api.mjs:12`. */
export const packageRelativeText = ({ file, line }: SourceLocation): string =>
  `${packageRelative(file)}:${line}`;

/** `api.ts:12`, `better-auth/…/api.mjs:12`. */
export function shortLocationText({ file, line }: SourceLocation): string {
  const path = packageRelative(file);
  const short =
    path === file ? file.replace(/.*[\\/]/, '') : path.replace(/^((?:@[^/]+\/)?[^/@]+\/).+\//, '$1…/');
  return `${short}:${line}`;
}

/** The lines of the user's code behind a step of a causal slice. The line that sends a message comes before its handler. */
export function codeLinesOf(step: CounterexampleStep): SourceLocation[] {
  if (step.type === 'event') return step.where === undefined ? [] : [step.where];
  if (step.type !== 'exchange') return [];
  const passages = [...step.requests, ...step.answers];
  const places = [...passages.map(({ caller }) => caller), ...passages.map(({ handler }) => handler)];
  const known = places.filter((place) => place !== undefined);
  return [...new Map(known.map((place) => [packageRelativeText(place), place])).values()];
}

/** `raft.ts:12, 80`: a file is only named again if it is another one. */
const codeLinesText = (places: readonly SourceLocation[]): string =>
  places
    .map((place, at) => (place.file === places[at - 1]?.file ? place.line : shortLocationText(place)))
    .join(', ');

/** `n1 → n2: vote (term 3) [raft.ts:12, 80]`. */
export const withCodeLines = (text: string, places: readonly SourceLocation[]): string =>
  places.length === 0 ? text : `${text} [${codeLinesText(places)}]`;
