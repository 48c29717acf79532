/** The guilty turns of the frozen failures. Finding them takes several runs each, so they are saved. */
import { readFileSync, writeFileSync } from 'node:fs';
import { parse, stringify } from 'yaml';
import type { DeedKind, Deviation } from './deeds.ts';

const file = 'test/bench/causes/guilty-turns.yaml';

export interface GuiltMark {
  readonly host: string;
  readonly atUs: number;
  /** What the correct code would not have done. Empty if the mistake is an omission. */
  readonly wrong: readonly DeedKind[];
}

export const markOf = ({ turn: { host, atUs }, wrong }: Deviation): GuiltMark => ({
  host,
  atUs,
  wrong: [...new Set(wrong.map(({ kind }) => kind).filter((kind) => kind !== 'files'))],
});

/** By the name of the failure. */
export const readMarks = (): Map<string, GuiltMark> =>
  new Map(Object.entries(parse(readFileSync(file, 'utf8'))));

export function writeMarks(marks: ReadonlyMap<string, GuiltMark>): void {
  const lines = [...marks].map(
    ([name, mark]) => `${name}: ${stringify(mark, { collectionStyle: 'flow', lineWidth: 0 })}`,
  );
  writeFileSync(file, `# Written by npm run bench -- causes --mark\n${lines.join('')}`);
}
