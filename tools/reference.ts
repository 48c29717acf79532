/**
 * `npm run docs`: writes the generated reference. schema.json and docs/scenarios.md describe scenario files,
 * report.schema.json describes the JSON report, docs/protocols the built-in protocols, docs/api the TypeScript API.
 */

import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { createGenerator } from 'ts-json-schema-generator';
import { reference } from '../reports/reference.ts';
import { catalogue } from '../scenarios/catalogue.ts';
import { editorJsonSchema, faultPages, scenarioJsonSchema } from '../sim/engine/scenario/index.ts';
import { families, familyPage } from './family-pages.ts';

const schema = scenarioJsonSchema(catalogue);
const closedSchema = createGenerator({
  path: 'reports/formats/json.ts',
  tsconfig: 'tsconfig.json',
  type: 'JsonReport',
  topRef: false,
  skipTypeCheck: true,
}).createSchema('JsonReport');
// Later versions add fields. With the generator's own option for that, `Omit` and `Pick` would lose the types of inherited fields.
const reportSchema = JSON.parse(JSON.stringify(closedSchema), (key, value) =>
  key === 'additionalProperties' && value === false ? undefined : value,
);

const write = (file: string, value: unknown) => writeFileSync(file, `${JSON.stringify(value, null, 2)}\n`);
write('schema.json', editorJsonSchema(catalogue));
write('report.schema.json', reportSchema);
writeFileSync('docs/scenarios.md', reference({ schema, faults: faultPages }));
for (const family of families) writeFileSync(`docs/protocols/${family}.md`, await familyPage(family));

const run = (module: string, ...words: string[]) =>
  execFileSync(process.execPath, [`node_modules/${module}`, ...words], { stdio: 'inherit' });
run('@biomejs/biome/bin/biome', 'format', '--write', 'schema.json', 'report.schema.json');
run('typedoc/bin/typedoc');
