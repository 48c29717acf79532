/** The reference of scenario files as Markdown, generated from the schema that checks them. */
import type { FaultPage } from '../sim/engine/index.ts';

/** The parts of JSON Schema that scenarios use. */
interface Schema {
  readonly description?: string;
  readonly default?: unknown;
  readonly type?: string | readonly string[];
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly items?: Schema;
  readonly prefixItems?: readonly Schema[];
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly additionalProperties?: Schema | boolean;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly $ref?: string;
  readonly $defs?: Readonly<Record<string, Schema>>;
}

export interface ReferenceOf {
  readonly schema: Schema;
  readonly faults: ReadonlyMap<string, FaultPage>;
}

/** Types with a section of their own at the end of the page. */
const types: Readonly<Record<string, string>> = {
  Duration: 'duration',
  SignedDuration: 'signed duration',
  Distribution: 'distribution',
  Odds: 'probability',
  Size: 'size',
  Rate: 'rate',
  Ppm: 'clock rate',
  Targets: 'targets',
  FaultKind: 'fault kind',
  Host: 'machine',
  Move: 'move',
  Check: 'check',
  OptionValue: 'option value',
};

export function reference({ schema, faults }: ReferenceOf): string {
  const { properties = {}, required = [] } = schema;
  const lines = [
    '# Scenario files',
    '',
    '<!-- Generated from the schema of scenario files by `npm run docs`. -->',
    '',
    'This page lists every key that you can use in a YAML scenario file. Only `schema`, `name` and `protocol` are required.',
    'See [Values](#values) for how to write durations, probabilities and other types. To validate a file and see the line of',
    'each problem, use `skerry run --dry-run`. For completion in your editor, use the JSON Schema in the package, `schema.json`.',
    '',
    '```yaml',
    'schema: 1',
    'name: a leader is isolated',
    'protocol: raft',
    'faults:',
    '  - { at: 2s, for: 3s, partition: { isolate: leader } }',
    '```',
    '',
    'A scenario with no `nemesis`, `faults`, `machines` or script gets the default nemesis, which injects random faults. Set `faults: []` to turn it off.',
    'With a nemesis, each seed [chooses random values](searching.md#what-a-seed-draws) for settings that you leave out. The defaults below apply to the rest.',
    '',
    '## Extending a scenario',
    '',
    'Use `extends` to build on another scenario and list only what differs. Its value is a path, such as `./base.yaml`, or the',
    'name of a built-in scenario. The base scenario can itself extend another one.',
    '',
    '```yaml',
    'extends: raft/churn',
    'nodes: 7',
    'network: { loss: 5% } # the latency is inherited',
    'vary: null # removes the inherited key',
    '```',
    '',
    '- Maps are merged key by key. Lists, single values and distributions with `dist` replace the inherited value.',
    '- `null` removes an inherited key, so that its default applies.',
    '- `seeds`, `expect`, `regression` and `premise` are not inherited. A regression test with a script or an experiment only inherits the machines, the invariants and the requests.',
    '- Paths in `extends`, `protocol` and `run` are relative to the file that contains them.',
    '- `--set` and `vary` apply to the merged scenario.',
    '',
    '## Keys',
    '',
  ];
  for (const [key, value] of Object.entries(properties)) {
    lines.push(...entry(key, value, required.includes(key), 0));
  }
  const fault = schema.$defs?.TimedFault?.properties ?? {};
  lines.push(
    '',
    '## Faults',
    '',
    'Each entry in `faults` names one of the kinds below and says when the fault starts: at a fixed time (`at`), repeatedly',
    '(`every`), or after an event (`when`). A nemesis chooses from the same kinds.',
    '',
  );
  lines.push(
    ...Object.entries(fault).flatMap(([key, value]) => (faults.has(key) ? [] : entry(key, value, false, 0))),
  );
  for (const [kind, { about, text, examples }] of faults) {
    lines.push('', `### ${kind}`, '', `*${about[0]!.toUpperCase()}${about.slice(1)}.* ${text}`, '');
    lines.push('```yaml', 'faults:', ...examples.map((example) => `  - ${example}`), '```', '');
    const ofKind = fault[kind];
    if (ofKind !== undefined) lines.push(...fields(ofKind, 0));
  }
  lines.push('', '## Values', '');
  for (const [name, title] of Object.entries(types)) {
    const definition = schema.$defs?.[name];
    if (definition === undefined) continue;
    lines.push(`- *${title}*: ${definition.description ?? ''}`);
    if (name === 'Distribution' || name === 'Move') lines.push(...fields(definition, 1));
  }
  return `${lines.join('\n').replace(/\n{3,}/g, '\n\n')}\n`;
}

function entry(
  key: string,
  schema: Schema,
  isRequired: boolean,
  depth: number,
  above?: Schema['properties'],
): string[] {
  const parts = [formatType(schema)];
  if (isRequired && schema.default === undefined) parts.push('required');
  const fallback = schema.default;
  if (fallback !== undefined && !isEmpty(fallback)) parts.push(`default ${written(fallback)}`);
  const about = schema.description === undefined ? '' : `: ${schema.description}`;
  const indent = '  '.repeat(depth);
  return [`${indent}- \`${key}\` (${parts.join(', ')})${about}`, ...fields(schema, depth + 1, above)];
}

/**
 * The keys of a map. If a value can be one of several maps, the keys of all of them.
 * @param above the keys of the map around it, which are not described again
 */
function fields(schema: Schema, depth: number, above: Schema['properties'] = {}): string[] {
  const { properties, required = [], items, anyOf = [], oneOf = [] } = schema;
  if (properties === undefined) {
    if (items !== undefined) return fields(items, depth, above);
    return [...anyOf, ...oneOf].flatMap((form) => fields(form, depth, above));
  }
  const indent = '  '.repeat(depth);
  if (properties.dist?.const !== undefined) return [`${indent}- ${formatShape(properties, required)}`];
  const isKnown = ([key, { description }]: [string, Schema]) =>
    description !== undefined && description === above[key]?.description;
  const entries = Object.entries(properties).filter(([, value]) => !isPlaceholder(value));
  const known = entries.filter(isKnown).map(([key]) => `\`${key}\``);
  return [
    ...entries
      .filter((property) => !isKnown(property))
      .flatMap(([key, value]) => entry(key, value, required.includes(key), depth, properties)),
    ...(known.length > 0 ? [`${indent}- ${known.join(', ')}: as above`] : []),
  ];
}

/** `{ dist: uniform, min, max }`; optional keys have a question mark. */
function formatShape(properties: Readonly<Record<string, Schema>>, required: readonly string[]): string {
  const parts = Object.entries(properties).map(([key, value]) => {
    if (value.const !== undefined) return `${key}: ${String(value.const)}`;
    return required.includes(key) ? key : `${key}?`;
  });
  return `\`{ ${parts.join(', ')} }\``;
}

/** @param s the ending of nouns, for the entries of lists */
function formatType(schema: Schema, s: '' | 's' = ''): string {
  const { $ref, type, items, prefixItems, anyOf, oneOf, properties, additionalProperties } = schema;
  if ($ref !== undefined) {
    const name = $ref.split('/').at(-1)!;
    const noun = name === 'TimedFault' ? 'fault' : (types[name] ?? 'any value');
    return noun.endsWith('s') ? noun : `${noun}${s}`;
  }
  if (schema.const !== undefined) return `\`${String(schema.const)}\``;
  if (schema.enum !== undefined) return oneOfThese(schema.enum.map((value) => `\`${String(value)}\``));
  const forms = anyOf ?? oneOf;
  if (forms !== undefined && properties === undefined)
    return oneOfThese(forms.map((form) => formatType(form, s)));
  if (prefixItems !== undefined) return `list of ${prefixItems.length} names`;
  if (items !== undefined) return `list${s} of ${formatType(items, 's')}`;
  if (properties !== undefined) return `map${s}`;
  if (typeof additionalProperties === 'object')
    return `map${s} from names to ${formatType(additionalProperties, 's')}`;
  if (Array.isArray(type)) return oneOfThese(type.map((single: string) => formatType({ type: single }, s)));
  switch (type) {
    case 'string':
      return 'text';
    case 'integer':
      return `whole number${s}${range(schema)}`;
    case 'number':
      return `number${s}`;
    case 'boolean':
      return '`true` or `false`';
    default:
      return String(type ?? 'any value');
  }
}

/** `a, b or c`, each once. */
const oneOfThese = (types: readonly string[]): string =>
  [...new Set(types)].join(', ').replace(/, (?=[^,]*$)/, ' or ');

/** Limits from a million on only protect against typing errors. */
function range({ minimum, maximum = Number.POSITIVE_INFINITY }: Schema): string {
  if (minimum === undefined) return '';
  return maximum < 1_000_000 ? ` from ${minimum} to ${maximum}` : ` from ${minimum}`;
}

/** `{}` in `oneOf`, where only the names of the keys matter. */
const isPlaceholder = (schema: Schema): boolean => Object.keys(schema).length === 0;

const isEmpty = (value: unknown): boolean =>
  value === '' || (typeof value === 'object' && value !== null && Object.keys(value).length === 0);

/** A default value as YAML. */
function written(value: unknown): string {
  if (Array.isArray(value)) return `\`[${value.map(bare).join(', ')}]\``;
  return `\`${bare(value)}\``;
}

function bare(value: unknown): string {
  if (typeof value !== 'object' || value === null) return String(value);
  const entries = Object.entries(value).map(([key, inner]) => `${key}: ${bare(inner)}`);
  return `{ ${entries.join(', ')} }`;
}
