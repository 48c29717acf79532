/** The source of `sim/testing/names/generated.ts`: the names in the catalogue and their options, as types. */
import type { Option, OptionTable } from '../protocols/options.ts';
import type { Catalogue } from '../sim/engine/index.ts';
import { workloadsForPrograms } from '../sim/programs/functions/workloads.ts';

function typeOf(option: Option): string {
  if (option.type === 'choice') return option.of.map((value) => `'${value}'`).join(' | ');
  return { flag: 'boolean', integer: 'number', share: 'number | string', duration: 'string', text: 'string' }[
    option.type
  ];
}

type Entry = { readonly name: string; readonly options?: OptionTable | undefined };

function interfaceOf(name: string, entries: Iterable<Entry>): string {
  /** By the text of some options: the first entry that has them. */
  const firsts = new Map<string, string>();
  const members = [...entries].map((entry) => {
    const fields = Object.entries(entry.options ?? {}).map(([key, option]) => `'${key}'?: ${typeOf(option)}`);
    // A check of exposed state also takes its fields by themselves.
    const bare = entry.options?.fields === undefined ? '' : ' | string | readonly string[]';
    const text = fields.length === 0 ? 'None' : `{ ${fields.join('; ')} }${bare}`;
    const first = firsts.get(text);
    if (fields.length > 2 && first === undefined) firsts.set(text, entry.name);
    return `'${entry.name}': ${first === undefined ? text : `${name}['${first}']`};`;
  });
  return `export interface ${name} {\n${members.join('\n')}\n}\n`;
}

export const namesSource = ({ protocols, workloads, checks }: Catalogue): string =>
  [
    '/** The built-in names and their options. `npm run docs` generates this file from the catalogue. */\n',
    'type None = Record<string, never>;\n',
    interfaceOf(
      'OptionsByProtocol',
      [...protocols].flatMap(([name, { options }]) => (name.startsWith('zoo/') ? [] : { name, options })),
    ),
    interfaceOf('OptionsByWorkload', workloads.values()).replaceAll(': None;', ': object;'),
    interfaceOf('OptionsByObjectWorkload', workloadsForPrograms(workloads)),
    interfaceOf('OptionsByCheck', checks.values()),
  ].join('\n');
