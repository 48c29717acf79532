/** `npm run docs`: writes the reference of scenario files, and the built-in names as types. */

import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { reference } from '../reports/reference.ts';
import { catalogue } from '../scenarios/catalogue.ts';
import { faultPages, scenarioJsonSchema } from '../sim/engine/scenario/index.ts';
import { limits } from './limits.ts';
import { namesSource } from './names.ts';

const schema = scenarioJsonSchema(catalogue);
writeFileSync('docs/reference/scenarios.md', reference({ schema, faults: [...faultPages.keys()], limits }));
const names = 'sim/testing/names/generated.ts';
writeFileSync(names, namesSource(catalogue));

const biome = 'node_modules/@biomejs/biome/bin/biome';
execFileSync(process.execPath, [biome, 'format', '--write', names], {
  stdio: 'inherit',
});
