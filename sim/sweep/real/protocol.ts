/** Protocols and their options as command-line arguments. */

import { spelledAsKnown } from '../../check/names/letter-case.ts';
import {
  type Catalogue,
  hintFor,
  type OptionTable,
  type OptionValues,
  type Protocol,
} from '../../engine/index.ts';
import { shortForm, systemName, unnamed } from '../../engine/scenario/machines/spec.ts';
import { systemOf } from '../../engine/scenario/machines/system.ts';
import { readOptions } from '../../engine/scenario/notation/options.ts';
import { ModuleError } from '../../sandbox/modules/module-error.ts';
import { loadCatalogue } from '../load/catalogue.ts';
import { loadScenario } from '../load/load.ts';

/** A protocol, with the catalogue that includes its module. */
export interface Chosen {
  /** The name as the user gave it. */
  readonly name: string;
  readonly protocol: Protocol;
  readonly catalogue: Catalogue;
}

/** What is wrong with an argument, and how to fix it. */
export interface Wrong {
  readonly ok: false;
  readonly message: string;
  readonly hint?: string;
}

/**
 * Finds a built-in protocol by name, or a module by its path from the working directory. A scenario file stands for all
 * the protocols under its `machines`.
 * @throws ModuleError there is no such module, or it cannot be loaded
 */
export async function chooseProtocol(
  written: string,
): Promise<{ readonly ok: true; readonly chosen: Chosen } | Wrong> {
  if (/\.(ya?ml|json)$/.test(written)) return chooseSystem(written);
  const { catalogue } = await loadCatalogue([], { machines: shortForm(written) });
  const name = spelledAsKnown(written, catalogue.protocols.keys());
  const protocol = catalogue.protocols.get(name);
  if (protocol !== undefined) return { ok: true, chosen: { name, protocol, catalogue } };
  const hint = hintFor(name, [...catalogue.protocols.keys()]);
  return { ok: false, message: `there is no protocol "${name}"`, ...(hint !== undefined && { hint }) };
}

async function chooseSystem(file: string): ReturnType<typeof chooseProtocol> {
  const loading = await loadScenario([], file);
  if (!loading.ok) throw new ModuleError(loading.problems);
  const { catalogue, scenario } = loading.loaded;
  if (unnamed in scenario.machines) {
    return {
      ok: false,
      message: `${file} has a single protocol`,
      hint: `specify the protocol instead: ${systemName(scenario.machines)}`,
    };
  }
  const other = Object.entries(scenario.machines).find(([, { kind }]) => kind !== 'protocol');
  if (other !== undefined) {
    const hint = 'only protocols can be served; start other machines as you would in production';
    return { ok: false, message: `"${other[0]}" in ${file} is not a protocol`, hint };
  }
  return {
    ok: true,
    chosen: { name: file, protocol: systemOf(scenario, catalogue), catalogue },
  };
}

/**
 * Reads options such as `electionTimeout=200ms`. If an option is given twice, the last value counts.
 * @param defaults override those of the table
 */
export function optionValues(
  words: readonly string[],
  table: OptionTable,
  defaults: OptionValues = {},
): { readonly ok: true; readonly values: OptionValues } | Wrong {
  const written: Record<string, unknown> = {};
  for (const word of words) {
    const [, name = '', text = ''] = /^([^=]+)=(.*)$/s.exec(word) ?? [];
    if (name === '') {
      return { ok: false, message: `"${word}" is not a valid option setting`, hint: 'write name=value' };
    }
    const option = Object.hasOwn(table, name) ? table[name] : undefined;
    if (option === undefined) {
      const known = Object.keys(table);
      const hint = hintFor(name, known) ?? 'there are no options here';
      return { ok: false, message: `there is no option "${name}"`, hint };
    }
    written[name] = ['duration', 'share', 'choice'].includes(option.type) ? text : parsed(text);
  }
  const { values, issues } = readOptions(written, table, []);
  const [issue] = issues;
  if (issue !== undefined) {
    const { message, hint, path } = issue;
    const name = String(path[0]);
    const place = `${name}=${String(written[name])}`;
    return { ok: false, message: `${place}: ${message}`, ...(hint !== undefined && { hint }) };
  }
  const known = Object.entries(defaults).filter(([name]) => name in table && !(name in written));
  return { ok: true, values: { ...values, ...Object.fromEntries(known) } };
}

/** Numbers and booleans as YAML would read them; everything else stays text. */
function parsed(text: string): unknown {
  if (/^-?\d{1,15}$/.test(text)) return Number(text);
  return text === 'true' ? true : text === 'false' ? false : text;
}
