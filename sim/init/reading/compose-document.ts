/** Reads one Compose file: its YAML, its variables, and the tags `!reset` and `!override`. */
import { basename, dirname, resolve } from 'node:path';
import { type Document, isMap, parseDocument, visit, YAMLMap } from 'yaml';
import { UsageError } from '../../platform/usage-error.ts';
import { textIn } from '../../programs/commands/files.ts';
import type { Untyped } from '../../sandbox/modules/node-internals.ts';
import { interpolated, type KnownVariables } from './interpolation.ts';

export type KeyPath = readonly string[];

export interface ComposeDocument {
  readonly include?: Untyped;
  readonly services?: Untyped;
  /** Where the tags are. What earlier files and base services have at these places does not count. */
  readonly cleared: readonly KeyPath[];
  /** With the name of the project. */
  readonly known: KnownVariables;
}

/** @throws UsageError the file is no YAML, or a `${` in it begins no variable */
export function readComposeDocument(file: string, given: KnownVariables): ComposeDocument {
  const written = parsed(file);
  const project =
    written.name === undefined ? basename(resolve(dirname(file))) : interpolated(String(written.name), given);
  const COMPOSE_PROJECT_NAME = project.toLowerCase().replace(/[^\w-]/g, '');
  // The folder itself would put a path of this computer into the scenario.
  const known = { ...given, values: { COMPOSE_PROJECT_NAME, ...given.values, PWD: '.' } };
  const cleared: KeyPath[] = [];

  /** Undefined for what is reset. */
  function filled(value: Untyped, path: KeyPath): unknown {
    if (typeof value === 'string')
      return interpolated(value, known, (rest) => {
        throw new UsageError(
          `${file}: ${path.join('.')} has an invalid variable: ${rest.split('\n')[0]}`,
          `Write \${NAME} or \${NAME:-default}, or $$ for a dollar sign.`,
        );
      });
    if (typeof value !== 'object' || value === null) return value;
    if ('!reset' in value || '!override' in value) {
      cleared.push(path);
      return filled(value['!override'], path);
    }
    const entries = Object.entries(value)
      .map(([key, inner]) => [key, filled(inner, [...path, key])] as const)
      .filter(([, inner]) => inner !== undefined);
    return Array.isArray(value) ? entries.map(([, item]) => item) : Object.fromEntries(entries);
  }

  const { include, services } = written;
  return { include: filled(include, ['include']), services: filled(services, ['services']), cleared, known };
}

function parsed(file: string): Untyped {
  try {
    const document = parseDocument(textIn(file), { merge: true, logLevel: 'error' });
    if (document.errors[0] !== undefined) throw document.errors[0];
    readNumbersAsGo(document);
    wrapTagged(document);
    return document.toJS() ?? {};
  } catch (error) {
    throw new UsageError(`${file} could not be read: ${(error as Error).message.split(':\n')[0]}`);
  }
}

/** For Compose's parser, `022` is octal, `1_000` is a number, and a long number keeps its digits. */
function readNumbersAsGo(document: Document): void {
  visit(document, {
    Scalar(key, node) {
      const { source = '', type, tag } = node;
      if (key === 'key' || type !== 'PLAIN' || tag !== undefined) return;
      if (/^0[0-7]+$/.test(source)) node.value = Number.parseInt(source, 8);
      else if (/^[1-9]\d*(_\d+)+$|^[1-9]\d{15,}$/.test(source)) node.value = source.replaceAll('_', '');
    },
  });
}

/** Turns `!reset value` into `{ '!reset': value }`, which survives aliases and the conversion to plain data. */
function wrapTagged(document: Document): void {
  visit(document, {
    Value(_, node) {
      const { tag, anchor } = node;
      if (tag !== '!reset' && tag !== '!override') return undefined;
      const wrapper = new YAMLMap();
      wrapper.set(tag, node);
      delete node.tag;
      // An alias of a map may follow `<<`, which needs its keys.
      if (anchor !== undefined && !isMap(node)) {
        wrapper.anchor = anchor;
        delete node.anchor;
      }
      return wrapper;
    },
  });
}
