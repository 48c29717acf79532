/** The reference of scenario files as Markdown, generated from the schema that checks them. */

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
  readonly exclusiveMinimum?: number;
  readonly maxLength?: number;
  readonly maxItems?: number;
  readonly $ref?: string;
  readonly $defs?: Readonly<Record<string, Schema>>;
}

export interface ReferenceOf {
  readonly schema: Schema;
  /** The names of the kinds of fault. */
  readonly faults: readonly string[];
  /** The limits that the schema cannot express: what is limited, and to how much. */
  readonly limits: readonly (readonly [what: string, limit: string])[];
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
  Check: 'check',
  OptionValue: 'option value',
};

/** The kinds of machine, by a key that only they have. */
const machineTitles = {
  run: 'A program',
  protocol: 'A protocol',
  service: 'A database',
  balancer: 'A load balancer',
  routes: 'A mock',
};

/** Only skerry writes these maps, into failure files and regression tests, so their keys are left out. */
const recorded = ['interrupt', 'expects'];

export function reference({ schema, faults, limits }: ReferenceOf): string {
  const { properties = {}, required = [] } = schema;
  const lines = [
    '# Scenario files',
    '',
    '<!-- Generated from the schema of scenario files by `npm run docs`. -->',
    '',
    'This page lists the keys of a [scenario](../guides/scenarios.md). Only `protocol` or `machines` is required. See [Values](#values) for how to',
    'write durations and probabilities. For completion in your editor, use `node_modules/skerry/schema.json`.',
    '',
    'The guides describe the keys of [requests](../guides/requests.md), [routes of mocks](../guides/machines.md#mock-outside-apis) and',
    '[invariants](../guides/machines.md#state-invariants-about-the-data). For the options of a protocol, a workload or a check, run `skerry list NAME`.',
    '',
    'A scenario gets the default nemesis unless it has `faults`, a script, or `machines` whose functions no client calls.',
    'With a nemesis, each seed [draws the settings that you leave out](../guides/scenarios.md#leave-the-rest-to-the-seeds). The defaults below apply to the rest.',
    '',
    '## Keys',
    '',
  ];
  for (const [key, value] of Object.entries(properties)) {
    lines.push(...entry(key, value, required.includes(key), 0));
  }
  lines.push(
    '',
    '## Machines',
    '',
    'An entry under `machines` is the path of a program, or one of these maps.',
  );
  for (const form of (properties.machines!.additionalProperties as Schema).anyOf!) {
    const [, title] = Object.entries(machineTitles).find(([key]) => form.properties?.[key]) ?? [];
    if (title !== undefined) lines.push('', `### ${title}`, '', ...fields(form, 0));
  }
  const fault = schema.$defs?.TimedFault?.properties ?? {};
  lines.push(
    '',
    '## Faults',
    '',
    'Each entry in `faults` names one kind of fault, and says when it starts. For what a kind does, with examples, run a command such as',
    '`skerry list kill`.',
    '',
  );
  lines.push(
    ...Object.entries(fault).flatMap(([key, value]) =>
      faults.includes(key) ? [] : entry(key, value, false, 0),
    ),
  );
  for (const kind of faults) lines.push('', `### ${kind}`, '', ...fields(fault[kind]!, 0));
  lines.push('', '## Values', '');
  for (const [name, title] of Object.entries(types)) {
    const definition = schema.$defs?.[name];
    if (definition === undefined) continue;
    lines.push(`- *${title}*: ${definition.description ?? ''}`);
    if (name === 'Distribution') lines.push(...fields(definition, 1));
  }
  lines.push(
    '',
    '## Files',
    '',
    'A scenario is YAML, JSON or a module. In a folder, skerry takes `*.yaml`, `*.yml`, `scenario.json`, `*.scenario.json` and `*.scenario.ts` for scenarios.',
    'The name of anything built in may have any letter case: `protocol: Raft`. Keys may not.',
    '',
    'The files that skerry reads are UTF-8, or UTF-16 with a byte-order mark, and their lines may end with LF, CRLF or CR. A `tsconfig.json` must be UTF-8.',
    '',
    '## Limits',
    '',
    'Input beyond a limit is refused as soon as it is read. The limits of single keys are listed with them.',
    '',
    '| what | at most |',
    '|---|---|',
    ...limits.map(([what, limit]) => `| ${what} | ${limit} |`),
  );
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
  const inner = recorded.includes(key) ? [] : fields(schema, depth + 1, above);
  return [`${indent}- \`${key}\` (${parts.join(', ')})${about}`, ...inner];
}

/**
 * The keys of a map. If a value can be one of several maps, the keys of all of them.
 * @param above the keys of the map around it, which are not described again
 */
function fields(schema: Schema, depth: number, above: Schema['properties'] = {}): string[] {
  const { properties, required = [], items, anyOf = [], oneOf = [] } = schema;
  if (properties === undefined) {
    if (items !== undefined) return fields(items, depth, above);
    // A value may be a map or a list of such maps, whose keys are the same.
    const forms = [...anyOf, ...oneOf].map((form) => fields(form, depth, above).join('\n'));
    return [...new Set(forms)].filter((form) => form !== '');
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
  if (items !== undefined)
    return `list${s} of ${schema.maxItems === undefined ? '' : `up to ${schema.maxItems} `}${formatType(items, 's')}`;
  if (properties !== undefined) return `map${s}`;
  if (typeof additionalProperties === 'object') return `map${s} of ${formatType(additionalProperties, 's')}`;
  if (Array.isArray(type)) return oneOfThese(type.map((single: string) => formatType({ type: single }, s)));
  switch (type) {
    case 'string':
      return schema.maxLength === undefined ? 'text' : `text up to ${schema.maxLength} characters`;
    case 'integer':
      return `integer${s}${range(schema)}`;
    case 'number':
      return `number${s}${range(schema)}`;
    case 'boolean':
      return `boolean${s}`;
    default:
      return String(type ?? 'any value');
  }
}

/** `a, b or c`, each once. */
const oneOfThese = (types: readonly string[]): string =>
  [...new Set(types)].join(', ').replace(/, (?=[^,]*$)/, ' or ');

/** The bounds of all integers are left to the section on limits. */
function range({ minimum, exclusiveMinimum, maximum }: Schema): string {
  const [from, to] = [minimum, maximum].map((bound) =>
    bound === undefined || Math.abs(bound) === Number.MAX_SAFE_INTEGER ? undefined : bound,
  );
  if (from !== undefined) return to === undefined ? ` from ${from}` : ` from ${from} to ${to}`;
  return `${exclusiveMinimum === undefined ? '' : ` above ${exclusiveMinimum}`}${to === undefined ? '' : ` up to ${to}`}`;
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
