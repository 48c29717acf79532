/**
 * Writes the JSON schemas as a step of the build: `schema.json` for scenario files, and `report.schema.json` for the JSON report. They lie at
 * the root of the package, because editors find them by their paths.
 */

import { writeFileSync } from 'node:fs';
import {
  createFormatter,
  createParser,
  createProgram,
  DEFAULT_CONFIG,
  SchemaGenerator,
  ts,
} from 'ts-json-schema-generator';
import { catalogue } from '../scenarios/catalogue.ts';
import { editorJsonSchema } from '../sim/engine/scenario/index.ts';
import { plugins } from '../sim/plugins.ts';
import { withPlugins } from '../sim/sweep/load/plugins.ts';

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

write('schema.json', editorJsonSchema(await withPlugins(plugins, catalogue)));
write('report.schema.json', reportSchema);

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
