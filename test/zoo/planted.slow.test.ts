/** `tools/plant.mjs` takes minutes. This only makes sure that its bugs still fit the code. */

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { systemName } from '../../sim/engine/scenario/machines/spec.ts';
import { root } from '../determinism/runs.ts';
import { correct } from './zoo.ts';

interface PlantedBug {
  readonly name: string;
  readonly protocols: readonly string[];
  readonly edits: readonly { readonly file: string; readonly replace: string }[];
}

const read = (file: string) => readFileSync(root + file, 'utf8');
const bugs: PlantedBug[] = parse(read('tools/planted-bugs.yaml'));

test.each(bugs)('$name can be planted, and its protocols have scenarios', ({ edits, protocols }) => {
  for (const { file, replace } of edits) {
    expect(read(file).split(replace).length - 1, `occurrences in ${file} of: ${replace}`).toBe(1);
  }
  expect(correct.map(({ scenario }) => systemName(scenario.machines))).toEqual(
    expect.arrayContaining([...protocols]),
  );
});
