/** Decides which parts of a recording may be copied into a scenario: only words that already occur in the program's own code. */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { isObject } from '../../../check/plain.ts';
import { relativePath } from '../../../platform/paths.ts';
import { foldersBelow, textIn } from '../../../programs/commands/files.ts';
import { flattened, type Schema } from '../../../web/routes/json-schema.ts';
import { objectSchema } from '../../../web/routes/schemas.ts';

const codeFile = /\.([cm]?[jt]sx?|prisma|graphql|gql)$/;
/** Files to ignore, because they contain the same accounts and passwords that end up in a recording. */
const dataFile =
  /(\b|_)(tests?|specs?|e2e|cypress|fixtures?|seed\w*|mocks?|factor(y|ies)|env|secrets?)(\b|_)/i;
const privateName =
  /pass|pwd|secret|token|key|auth|session|credential|code|pin|otp|answer|user|login|name|mail|phone|address|street|city|country|zip|birth|^(age|dob|lat|lng|lon)$|gender|sex|relig|ethnic|health|diagnos|card|cvv|ssn/i;

const formats = Object.entries({
  email: /^\S+@\S+\.\w+$/,
  uuid: /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i,
  'date-time': /^\d{4}-\d\d-\d\dT/,
  date: /^\d{4}-\d\d-\d\d$/,
  time: /^\d\d:\d\d$/,
  uri: /^https?:\/\//,
});

const isSource = (file: string): boolean => codeFile.test(file) && !dataFile.test(file);

/** The names and contents of some files of the project. By default, those are its source files, without tests and seed data. */
export const sourceText = (folder: string, isWanted = isSource): string =>
  foldersBelow(folder, 8)
    .flatMap((inner) => readdirSync(inner).map((name) => relativePath(folder, join(inner, name))))
    .filter(isWanted)
    .map((file) => `/${file}\n${textIn(join(folder, file))}`)
    .join('\n');

export class Vocabulary {
  readonly #names: Set<string>;
  readonly #segments: ReadonlySet<string>;
  readonly #constants: ReadonlySet<string>;

  constructor(source: string) {
    // Libraries use these without the program mentioning them.
    const common = 'id _id data items user token name email username password input /api /v1 /graphql';
    const all = (pattern: RegExp) => new Set(`${source} ${common}`.match(pattern));
    this.#names = all(/\b[a-z_]\w*/gi);
    this.#segments = all(/(?<=[/'"`])([a-z][a-z_-]{0,30}\d?)(?![\w@-])/gi);
    this.#constants = all(/(?<=['"`])[a-z][a-z_-]{0,23}(?=['"`])/gi);
  }

  /** Whether the key of an object is safe to copy. Keys may be private data too. */
  hasName(key: string): boolean {
    return /^[\w[\]-]+$/.test(key) && (key.match(/\w+/g) ?? []).every((word) => this.#names.has(word));
  }

  addNames(names: readonly string[]): void {
    for (const name of names) this.#names.add(name);
  }

  hasHeader(name: string): boolean {
    return (
      /^(if-match|idempotency-key)$/.test(name) ||
      [...this.#constants].some((constant) => constant.toLowerCase() === name)
    );
  }

  hasSegment(segment: string): boolean {
    return segment === '' || this.#segments.has(segment) || /^v\d$/.test(segment);
  }

  /** Infers a schema from the recorded values of one field, on top of what the program declares for it. `name` is the nearest key. */
  schemaOf(all: readonly unknown[], declared: Schema = {}, name = ''): Schema {
    const values = all.filter((value) => value !== null && value !== undefined);
    const [first] = values;
    if (first === undefined) return declared;
    const known = flattened(declared);
    if (Array.isArray(first))
      return { ...known, type: 'array', items: this.schemaOf(values.flat(), known.items, name) };
    if (!isObject(first)) return { ...this.#scalarOf(first, name), ...declared };
    const objects = values.filter(isObject);
    const keys = objects.flatMap(Object.keys).filter((key) => this.hasName(key));
    return objectSchema(
      [...new Set([...keys, ...Object.keys(known.properties ?? {})])].map((key) => [
        key,
        this.schemaOf(
          objects.map((object) => object[key]),
          known.properties?.[key],
          privateName.test(name) && name !== 'user' ? name : key,
        ),
        objects.every((object) => (object[key] ?? null) !== null),
      ]),
    );
  }

  #scalarOf(value: unknown, name: string): Schema {
    const type = Number.isInteger(value) ? 'integer' : typeof value;
    const text = String(value);
    const isPlain = /^(\d|10)$/.test(text) || (type === 'string' && this.#constants.has(text));
    if (isPlain && !privateName.test(name) && !isIdName(name)) return { type, example: value };
    const format = formats.find(([, pattern]) => pattern.test(text))?.[0];
    if (format !== undefined) return { type, format };
    const isDigits = type === 'string' && /^\d+$/.test(text) && !/pass/i.test(name);
    return isDigits ? { type, pattern: `^[0-9]{${text.length}}$` } : { type };
  }
}

/** Whether a field identifies something, as `id`, `slug` and `userIds` do. */
export const isIdName = (name: string): boolean => /(^|_|-)(id|uuid|slug)s?\d?$|(Id|ID|Slug)s?$/.test(name);
