/** Shortens messages and changes of state to their most telling parts, so that each fits on a line. */

import { getOrCreate } from '../../../check/collections.ts';
import { isMap, isObject } from '../../../check/plain.ts';
import { epochFields, errorFields } from '../notes.ts';
import type { StateDifference } from '../steps.ts';
import { isBlank, textOf } from '../values.ts';
import { isOnTopic, type Topic } from './topic.ts';
import type { TracedMessage, Turns } from './turns.ts';

/** The room for the differences of one step, in characters. */
const differencesRoom = 64;
/** Up to this many differences of one step may exceed that room. */
const shownFieldsMax = 3;
/** Longer words are mostly random identifiers, of which the ends say enough. */
const wordMax = 20;
/** Larger numbers are hashes, random identifiers or readings of a clock. */
export const readableMax = 1e8;
/** A field that changes more often than this on one machine is bookkeeping. */
const changesMax = 12;

/** How much of a message may be shown. */
export interface GistRoom {
  readonly characters: number;
  /** Whether its numbers, flags and names are all shown, even if they take more. */
  readonly keepsPlainFields: boolean;
}

/** A message with more plain fields than this is a table, such as a snapshot of a store. */
const plainFieldsMax = 12;

/** About as many characters as a report needs for a value. */
export const lengthOf = (value: unknown): number =>
  textOf(value).replaceAll('"', '').replaceAll(',', ', ').length;

type Fields = Readonly<Record<string, unknown>>;

/** Whether a value is a number, a flag, null or a short name. */
const isPlain = (value: unknown): boolean =>
  typeof value === 'string' ? value.length <= wordMax : value !== undefined && !isObject(value);

const count = (counts: Map<string, number>, key: string) => counts.set(key, (counts.get(key) ?? 0) + 1);

export class Gists {
  readonly #topic: Topic;
  /** By kind of message and field, and also by sender: its first value, or undefined once it has had another. */
  readonly #constants = new Map<string, string | undefined>();
  /** How often each machine has sent each kind of message, and how often a field was null. */
  readonly #counts = new Map<string, number>();
  readonly #gists = new Map<string, unknown>();
  /** By machine and path: how often it has changed. */
  readonly #changes = new Map<string, number>();
  readonly #setbacks: ReadonlySet<StateDifference>;
  /** Each field that a running machine has rolled back, with its new value. */
  readonly #rolledBack = new Set<string>();

  constructor(turns: Turns, topic: Topic, setbacks: ReadonlySet<StateDifference>) {
    this.#setbacks = setbacks;
    this.#topic = topic;
    for (const { end } of turns.messages) {
      count(this.#counts, `${end.from} ${end.message}`);
      for (const [field, value] of isMap(end.body) ? Object.entries(end.body) : []) {
        count(this.#counts, `${end.message} ${field} is ${value === null ? 'null' : 'set'}`);
        for (const key of [`${end.message} ${field}`, `${end.from} ${end.message} ${field}`]) {
          if (!this.#constants.has(key)) this.#constants.set(key, textOf(value));
          else if (this.#constants.get(key) !== undefined && this.#constants.get(key) !== textOf(value))
            this.#constants.set(key, undefined);
        }
      }
    }
    for (const { host, differences } of turns.all) {
      for (const path of new Set(differences.map((difference) => `${host} ${difference.path}`)))
        count(this.#changes, path);
      for (const difference of differences)
        if (setbacks.has(difference) && difference.type === 'set')
          this.#rolledBack.add(`${difference.path} ${difference.to}`);
    }
  }

  /** @param known values that the reader sees anyway */
  ofMessage(message: Pick<TracedMessage, 'end'>, known: readonly unknown[], room: GistRoom): unknown {
    const key = `${message.end.seq} ${known.length} ${room.characters} ${room.keepsPlainFields}`;
    return getOrCreate(this.#gists, key, () => this.#gistOf(message, known, room));
  }

  #gistOf(
    { end: { body, message, role, from, content } }: Pick<TracedMessage, 'end'>,
    known: readonly unknown[],
    { characters: room, keepsPlainFields }: GistRoom,
  ): unknown {
    if (role === 'refusal' || role === 'reset') return body;
    const texts = new Set(known.map(textOf));
    if (!isMap(body)) return texts.has(textOf(body)) ? undefined : this.#shortened(body, room);
    // A text that a sender always repeats, such as its address, says no more than the arrow of the message.
    const isHabit = (field: string) =>
      typeof body[field] === 'string' &&
      this.#counts.get(`${from} ${message}`)! > 2 &&
      this.#constants.get(`${from} ${message} ${field}`) !== undefined;
    const isConstant = (field: string) =>
      this.#constants.get(`${message} ${field}`) !== undefined || isHabit(field);
    // Where at least as many messages of its kind have a value, the lack of one is news.
    const countOf = (field: string, state: string) =>
      this.#counts.get(`${message} ${field} is ${state}`) ?? 0;
    const isMissing = (field: string) =>
      body[field] === null && countOf(field, 'null') <= countOf(field, 'set');
    // An answer that says no matters even if all answers of its kind have said so.
    const saysNo = (field: string) =>
      errorFields.includes(field) ? !isBlank(body[field]) : role === 'reply' && body[field] === false;
    const isTelling = (field: string) => isMissing(field) || saysNo(field);
    const all = Object.entries(body);
    const news = all.filter(([, value]) => !texts.has(textOf(value)));
    // By itself, a reading of a clock would look like the point of the message. So would a 0 that stands for the lack of one.
    const isBare =
      news.length > 0 &&
      news.every(([, value]) => value === 0 || (typeof value === 'number' && value > readableMax));
    // The rest of a program's response would look like all that it has said.
    const isPart = role === 'reply' && content !== undefined && news.length > 0;
    const fields = isBare || isPart ? all : news;
    const gist = this.#shortened(Object.fromEntries(fields), room, isConstant, isTelling) as Fields;
    const plain = fields.filter(([field, value]) => isPlain(value) && !isHabit(field));
    if (!keepsPlainFields || plain.length > plainFieldsMax) return gist;
    const shown = { ...gist, ...Object.fromEntries(plain) };
    const entries = fields.flatMap(([field]) => (Object.hasOwn(shown, field) ? [[field, shown[field]]] : []));
    const isWhole = entries.length === fields.filter(([, value]) => value !== undefined).length;
    return { ...Object.fromEntries(entries), ...(!isWhole && { '…': '…' }) };
  }

  /** A fact keeps its fields, but writes long identifiers as messages do. */
  ofFact<T extends object>(fact: T): T {
    const fields = Object.entries(fact).map(([field, value]) => [
      field,
      this.#shortened(value, differencesRoom),
    ]);
    return Object.fromEntries(fields) as T;
  }

  /**
   * How much a change says: 3 if the violation shows its field, 2 if it is about the same thing or rolls back a counter, 1 for a rare change of a plain field,
   * such as a role, and 0 otherwise.
   */
  relevanceOf(difference: StateDifference, host: string): number {
    const bearing = this.#topic.bearingOfDifference(difference);
    if (bearing === 'other') return 0;
    if (this.#topic.shows(difference.path)) return 3;
    const isNumber = difference.type === 'set' && typeof difference.to === 'number';
    const isRare = (this.#changes.get(`${host} ${difference.path}`) ?? 0) <= changesMax;
    if (isNumber && (!Number.isInteger(difference.to) || Math.abs(Number(difference.to)) > readableMax))
      return 0;
    if (isOnTopic(bearing) || this.#setbacks.has(difference)) return 2;
    return isRare && !difference.path.includes('.') ? 1 : 0;
  }

  /** That of the most relevant one. */
  relevanceOfAll(differences: readonly StateDifference[], host: string): number {
    return differences.reduce((most, difference) => Math.max(most, this.relevanceOf(difference, host)), 0);
  }

  /** The most relevant differences that fit. Empty if none is relevant enough. */
  ofDifferences(
    differences: readonly StateDifference[],
    host: string,
    relevanceMin: number,
  ): StateDifference[] {
    const rankOf = (difference: StateDifference) => this.relevanceOf(difference, host);
    const ranked = differences
      .filter((difference) => this.relevanceOf(difference, host) >= relevanceMin)
      .sort((left, right) => rankOf(right) - rankOf(left));
    let room = differencesRoom;
    return ranked.flatMap((whole, index) => {
      const short = (value: unknown) => this.#shortened(value, differencesRoom);
      const difference: StateDifference =
        whole.type === 'set'
          ? { ...whole, ...('from' in whole && { from: short(whole.from) }), to: short(whole.to) }
          : { ...whole, entry: short(whole.entry) };
      const length = lengthOf(Object.values(difference));
      // What the violation shows is worth a longer line.
      if (index > 0 && length > room && (index >= shownFieldsMax || !this.#topic.shows(whole.path)))
        return [];
      room -= length;
      return [difference];
    });
  }

  #shortened(
    value: unknown,
    room: number,
    isConstant = (_field: string) => false,
    isTelling = (_field: string) => false,
  ): unknown {
    // A secret is only masked in a report if it is whole, or looks like a random identifier. So addresses stay as they are.
    if (typeof value === 'string' && !/[\s"@]|:\/\//.test(value) && this.#topic.bearingOf(value) !== 'id') {
      const short = (word: string) =>
        word.length > wordMax ? `${word.slice(0, 6)}…${word.slice(-5)}` : word;
      return value.replace(/[^/?&]+/g, short);
    }
    if (!isObject(value)) return value;
    const isList = Array.isArray(value);
    const rankOf = ([field, part]: readonly [string, unknown]): number => {
      if (isOnTopic(this.#topic.bearingOf({ [field]: part })) || this.#topic.showsValue(field, part))
        return 8;
      if (isList) return 0;
      if (typeof part === 'number' && this.#rolledBack.has(`${field} ${part}`)) return 8;
      if (isTelling(field)) return 7;
      if (isConstant(field)) return isBlank(part) ? 1 : isObject(part) ? 2 : 3;
      if (typeof part === 'boolean' || epochFields.includes(field)) return 6;
      if (typeof part === 'string') return /\d{5}/.test(part) || part.length > wordMax ? 0 : 6;
      return isBlank(part) ? 3 : isObject(part) ? 5 : 4;
    };
    // A structure that is empty in all messages of its kind is not worth any room.
    const isUnused = (field: string, part: unknown) => isMap(part) && isBlank(part) && isConstant(field);
    const present = Object.entries(value).filter(([field, part]) => part !== undefined && field !== '…');
    const used = present.filter(([field, part]) => !isUnused(field, part));
    const parts = used.length > 0 ? used : present;
    const kept = new Map<string, unknown>();
    let left = room;
    for (const [field, part] of parts.toSorted((first, second) => rankOf(second) - rankOf(first))) {
      const label = isList ? 2 : field.length + 3;
      const isNamed = isOnTopic(this.#topic.bearingOf({ [field]: part }));
      // Something nested could use up any room, so it only gets more than half if it then fits in whole.
      const isWhole = label + lengthOf(part) <= left + 2;
      const share = isNamed || parts.length === 1 ? left : Math.min(left, room / 2);
      const short = this.#shortened(part, isWhole ? Number.POSITIVE_INFINITY : share - label - 2);
      const length = label + lengthOf(short);
      // What the violation is about is worth a longer line.
      const isNeeded = kept.size === 0 || (!isList && isNamed && (left > 0 || !isObject(part)));
      if (length > left + 2 && !isNeeded) continue;
      kept.set(field, short);
      left -= length;
    }
    const entries = parts.flatMap(([field]) => (kept.has(field) ? [[field, kept.get(field)] as const] : []));
    if (entries.length < Object.values(value).filter((part) => part !== undefined).length)
      entries.push(['…', '…']);
    return isList ? entries.map(([, part]) => part) : Object.fromEntries(entries);
  }
}
