/**
 * Keeps what a user has changed in a scenario when `skerry init` writes it again. The last line of the file has a checksum of each entry
 * as it was generated, so an entry that differs has been edited, and one that is missing has been deleted.
 */
import { createHash } from 'node:crypto';
import { type Document, isMap, isNode, type Pair, parseDocument, visit, type YAMLMap } from 'yaml';
import { variablesIn } from '../../http/template.ts';

const marker = '# skerry init recognises your edits by this line:';
const recordedMark = ' (with --record)';
const markerLine = new RegExp(`^${marker} ?(\\S*).*\\r?\\n?`, 'm');
/** The maps whose entries are compared one by one. */
const sections = /^(|machines(\.[^.]+(\.env)?)?|workload(\.(requests|headers|variables))?)$/;
const digits = { path: 4, value: 3 };

const hash = (text: string, length: number): string =>
  createHash('sha256').update(text).digest('base64url').slice(0, length);

interface Entry {
  readonly path: readonly string[];
  readonly pair: Pair;
  /** The checksum of its path. */
  readonly place: string;
  /** The checksum of its value and comments. */
  readonly content: string;
}

function entriesOf(map: unknown, above: readonly string[] = []): Entry[] {
  return (isMap(map) ? map.items : []).flatMap((pair) => {
    const path = [...above, String(pair.key)];
    if (sections.test(path.join('.')) && isMap(pair.value)) return entriesOf(pair.value, path);
    const comments: unknown[] = [];
    for (const part of [pair.key, pair.value].filter(isNode))
      visit(part, { Node: (_, node) => void comments.push(node.commentBefore, node.comment) });
    const content = hash(JSON.stringify([pair.value, comments.filter(Boolean)]), digits.value);
    return [{ path, pair, place: hash(path.join('.'), digits.path), content }];
  });
}

export class UserEdits {
  /** The whole scenario as it is now. */
  readonly document: Document;
  /** Whether a recording has gone into it. */
  isRecorded: boolean;
  readonly #entries: readonly Entry[];
  readonly #generated: ReadonlyMap<string, string>;

  /** Whether `skerry init` has written a text. */
  static recognises = (text: string): boolean => markerLine.test(text);

  /** @param text empty if there is no scenario yet */
  constructor(text: string) {
    const sums =
      markerLine.exec(text)?.[1]?.match(new RegExp(`\\S{${digits.path + digits.value}}`, 'g')) ?? [];
    this.#generated = new Map(sums.map((sum) => [sum.slice(0, digits.path), sum.slice(digits.path)]));
    this.document = parseDocument(text.replace(markerLine, '').replaceAll('\r\n', '\n'));
    this.#entries = entriesOf(this.document.contents);
    this.isRecorded = text.includes(recordedMark);
  }

  /** The entries at or below a path that the user has added or changed. */
  at(...start: readonly string[]): Entry[] {
    return this.#entries.filter(
      ({ path, place, content }) =>
        this.#generated.get(place) !== content && start.every((key, at) => path[at] === key),
    );
  }

  isDeleted(...path: readonly string[]): boolean {
    return this.#generated.has(hash(path.join('.'), digits.path)) && !this.document.hasIn(path);
  }

  /**
   * A generated text with the user's changes, and with the line of checksums.
   * @param isDraft whether nothing has been learnt yet. The old workload and its mocks then stay, so an interruption loses nothing
   */
  applyTo(text: string, isDraft: boolean): string {
    const result: Document = parseDocument(text);
    const keepsWorkload = isDraft && this.document.has('workload');
    const fresh = entriesOf(result.contents).filter(({ path }) => !(keepsWorkload && path[0] === 'workload'));
    const sums = new Map(this.#generated);
    for (const { path, place, content } of fresh) {
      sums.set(place, content);
      if (this.isDeleted(...path)) this.#delete(result, path);
    }
    // A machine that the user has changed needs its other keys, even if it would no longer be generated.
    const whole = [
      ...(keepsWorkload ? [['workload']] : []),
      ...this.#entries
        .filter(
          ({ path: [section, name, key] }) =>
            section === 'machines' &&
            (this.at(section, name!).length > 0 || key === 'host' || key === 'smtp'),
        )
        .map(({ path }) => path.slice(0, 2))
        .filter((path) => !result.hasIn(path)),
    ];
    for (const path of whole) result.setIn(path, (this.document.getIn(path, true) as YAMLMap).clone());
    // So does a request need its variables.
    const needed = variablesIn(this.at('workload').map(({ pair }) => JSON.stringify(pair.value)));
    for (const { path, pair } of this.#entries)
      if (path[1] === 'variables' && needed.includes(path[2]!) && !result.hasIn(path))
        this.#insert(result, path, pair);
    for (const { path, pair } of this.at()) this.#insert(result, path, pair);
    this.#copyComments(this.document.contents, result.contents, []);
    if (this.document.comment) result.comment = this.document.comment;
    if (this.document.commentBefore) result.commentBefore = this.document.commentBefore;
    // Drop the checksums of entries that are no longer generated, or they would look as if the user had deleted them.
    for (const { path, place } of this.#entries) if (!result.hasIn(path)) sums.delete(place);
    return `${result.toString({ lineWidth: 0, singleQuote: true })}${marker} ${[...sums].flat().join('')}${this.isRecorded ? recordedMark : ''}\n`;
  }

  #delete(result: Document, path: readonly string[]): void {
    const above = path.slice(0, -1);
    result.deleteIn(path);
    if (above.length > 1 && (result.getIn(above) as YAMLMap).items.length === 0) this.#delete(result, above);
  }

  #insert(result: Document, path: readonly string[], pair: Pair): void {
    const above = path.slice(0, -1);
    if (!isMap(result.getIn(above))) result.setIn(above, result.createNode({}));
    const { items } = result.getIn(above) as YAMLMap;
    const at = items.findIndex(({ key }) => String(key) === path.at(-1));
    items[at < 0 ? items.length : at] = pair;
  }

  /** Copies the comments on sections. Generated sections have none of their own, so they are the user's. */
  #copyComments(from: unknown, to: unknown, path: readonly string[]): void {
    if (!isMap(from) || !isMap(to) || !sections.test(path.join('.'))) return;
    Object.assign(to, { comment: from.comment, commentBefore: from.commentBefore });
    for (const { key, value } of from.items) {
      const below = [...path, String(key)];
      const pair = to.items.find((other) => String(other.key) === String(key));
      if (pair === undefined || !sections.test(below.join('.'))) continue;
      pair.key = key;
      this.#copyComments(value, pair.value, below);
    }
  }
}
