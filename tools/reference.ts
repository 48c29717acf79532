/**
 * `npm run docs`: writes the generated reference. schema.json and docs/reference/scenarios.md describe scenario files,
 * report.schema.json describes the JSON report, and sim/testing/names/generated.ts has the built-in names as types.
 */

import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import {
  createFormatter,
  createParser,
  createProgram,
  DEFAULT_CONFIG,
  SchemaGenerator,
  ts,
} from 'ts-json-schema-generator';
import { reference } from '../reports/reference.ts';
import { catalogue } from '../scenarios/catalogue.ts';
import { editorJsonSchema, faultPages, scenarioJsonSchema } from '../sim/engine/scenario/index.ts';
import { withPlugins } from '../sim/sweep/load/plugins.ts';
import { limits } from './limits.ts';
import { namesSource } from './names.ts';

const schema = scenarioJsonSchema(catalogue);
const config = {
  ...DEFAULT_CONFIG,
  path: '{reports/formats/json,sim/http/additions}.ts',
  tsconfig: 'tsconfig.json',
  topRef: false,
  skipTypeCheck: true,
};
const program = withMergedInterfaces(createProgram(config));
const generator = new SchemaGenerator(
  program,
  createParser(program, config),
  createFormatter(config),
  config,
);
const closedSchema = generator.createSchema('JsonReport');
// Later versions add fields. With the generator's own option for that, `Omit` and `Pick` would lose the types of inherited fields.
const reportSchema = JSON.parse(JSON.stringify(closedSchema), (key, value) =>
  key === 'additionalProperties' && value === false ? undefined : value,
);

const write = (file: string, value: unknown) => writeFileSync(file, `${JSON.stringify(value, null, 2)}\n`);
write('schema.json', editorJsonSchema(await withPlugins(catalogue)));
write('report.schema.json', reportSchema);
writeFileSync('docs/reference/scenarios.md', reference({ schema, faults: [...faultPages.keys()], limits }));
const names = 'sim/testing/names/generated.ts';
writeFileSync(names, namesSource(catalogue));

const biome = 'node_modules/@biomejs/biome/bin/biome';
execFileSync(process.execPath, [biome, 'format', '--write', 'schema.json', 'report.schema.json', names], {
  stdio: 'inherit',
});

/** The generator only reads the first declaration of an interface. So that one gets what `sim/http/additions.ts` adds to it. */
function withMergedInterfaces(program: ts.Program): ts.Program {
  const checker = program.getTypeChecker();
  const additions = program
    .getSourceFiles()
    .find(({ fileName }) => fileName.endsWith('sim/http/additions.ts'))!;
  const interfaces = additions.statements
    .filter(ts.isModuleDeclaration)
    .flatMap(({ body }) => (body as ts.ModuleBlock).statements.filter(ts.isInterfaceDeclaration));
  for (const { name, members, heritageClauses = [] } of interfaces) {
    const first = checker.getSymbolAtLocation(name)!.declarations![0] as ts.InterfaceDeclaration;
    Object.assign(first, {
      members: [...first.members, ...members],
      heritageClauses: [...(first.heritageClauses ?? []), ...heritageClauses],
    });
  }
  return program;
}
