/** Describes how each message of a run has arrived, relative to what its receiver had seen before. */
import { getOrCreate } from '../../../check/collections.ts';
import { isMap } from '../../../check/plain.ts';
import type { RunRecord } from '../../run/outcome.ts';
import type { ArrivalOrder } from '../../search/shrink/rare-order.ts';
import { readableMax } from '../slice/gist.ts';
import { type TracedMessage, type Turn, Turns } from '../slice/turns.ts';

export interface Arrival {
  readonly message: string;
  readonly host: string;
  readonly event: number;
  /** The most telling first. Most arrivals have none. */
  readonly orders: readonly ArrivalOrder[];
}

/** Numbers are only compared between messages that agree in these fields. */
const subjectFields = ['key', 'id', 'name', 'transaction'];
/** These fields say what sort of thing a message is, rather than what it is about. */
const tagFields = ['type', 'kind', 'f'];
/** A map with more entries than this holds data, whose keys mean nothing in other runs. */
const fieldsMax = 16;

export type ComparedRecord = Pick<RunRecord, 'trace' | 'states' | 'hosts'>;

export function arrivalsIn({ trace, states, hosts }: ComparedRecord): Arrival[] {
  const turns = new Turns(trace, states);
  const servers = new Set(hosts.flatMap(({ host, isServer }) => (isServer ? host : [])));
  const receivers = new Map<string, Receiver>();
  return turns.all.flatMap((turn): Arrival[] => {
    const { host, event, events, received } = turn;
    const receiver = getOrCreate(receivers, host, () => new Receiver(turns, servers));
    if (events.some(({ type }) => type === 'boot')) receiver.boots += 1;
    if (received === undefined || received.end.role === 'refusal' || received.end.role === 'reset') return [];
    return [{ message: received.end.message, host, event, orders: receiver.take(received, turn) }];
  });
}

/** What one machine has received so far, also before its restarts. */
class Receiver {
  boots = 0;
  readonly #turns: Turns;
  readonly #servers: ReadonlySet<string>;
  /** By kind of message, field and subject. */
  readonly #highest = new Map<string, number>();
  /** By sender and kind of message: the latest event in which one that has arrived was sent. */
  readonly #latest = new Map<string, Map<string, number>>();
  /** By field and value: the last message that had it. */
  readonly #mentions = new Map<string, { readonly message: string; readonly boots: number }>();

  constructor(turns: Turns, servers: ReadonlySet<string>) {
    this.#servers = servers;
    this.#turns = turns;
  }

  take(received: TracedMessage, turn: Turn): ArrivalOrder[] {
    const { message, body, from } = received.end;
    const fields = plainFieldsOf(body);
    // An answer is about whatever its request was about.
    const names = [...fields, ...plainFieldsOf(received.request?.end.body)].filter(
      ([path, value]) =>
        typeof value === 'string' && !tagFields.includes(nameIn(path)) && this.#turns.on(value).length === 0,
    );
    // The numbers of clients are mostly the values of a workload, which rise only by chance.
    const older = this.#servers.has(from) ? this.#olderFields(message, fields, names) : [];
    const outOfOrder: ArrivalOrder[] = [
      ...older.map((field) => ({ type: 'older', message, field }) as const),
      ...this.#overtakers(received).map((by) => ({ type: 'overtaken', message, by }) as const),
      ...(received.isCopy ? [{ type: 'duplicate', message } as const] : []),
      ...(this.#turns.isLate(received) ? [{ type: 'late', message } as const] : []),
    ];
    // Correct protocols get such messages all the time, and ignore them.
    const hasEffect = turn.differences.length + turn.notes.length + turn.continuations.length > 0;
    return [
      ...loweredIn(turn).map((field) => ({ type: 'setback', message, field }) as const),
      ...(hasEffect ? outOfOrder : []),
      ...this.#fieldsFromBeforeRestart(message, names).map(
        (field) => ({ type: 'restart', message, field }) as const,
      ),
    ];
  }

  #olderFields(message: string, fields: readonly Field[], names: readonly Field[]): string[] {
    const subject = names.filter(([path]) => subjectFields.includes(nameIn(path))).join();
    return fields.flatMap(([path, value]) => {
      if (typeof value !== 'number') return [];
      const key = `${message} ${path} ${subject}`;
      if (value < (this.#highest.get(key) ?? value)) return [path];
      this.#highest.set(key, value);
      return [];
    });
  }

  #overtakers({ end: { from, message }, sent }: TracedMessage): string[] {
    const latest = getOrCreate(this.#latest, from, () => new Map<string, number>());
    const kinds = [...latest].flatMap(([kind, event]) => (event > sent.event ? [kind] : []));
    latest.set(message, Math.max(latest.get(message) ?? sent.event, sent.event));
    return kinds;
  }

  #fieldsFromBeforeRestart(message: string, names: readonly Field[]): string[] {
    const fields = names.flatMap(([path, value]) => {
      const key = `${nameIn(path)} ${value}`;
      const last = this.#mentions.get(key);
      this.#mentions.set(key, { message, boots: this.boots });
      return last?.message === message && last.boots < this.boots ? [nameIn(path)] : [];
    });
    return [...new Set(fields)];
  }
}

type Field = readonly [path: string, value: unknown];

const nameIn = (path: string): string => path.slice(path.indexOf('.') + 1);

const entriesOf = (value: unknown): Field[] =>
  isMap(value) ? Object.entries(value).slice(0, fieldsMax) : [];

/** The fields of a message, and those of the maps directly in it. */
const plainFieldsOf = (body: unknown): Field[] =>
  entriesOf(body).flatMap(([name, value]): Field[] =>
    isMap(value) ? entriesOf(value).map(([inner, leaf]) => [`${name}.${inner}`, leaf]) : [[name, value]],
  );

/** The counters that have gone down in a turn, or after the file operations that it has begun. Nested ones are mostly guesses about others. */
function loweredIn(turn: Turn): string[] {
  const turns = [turn];
  for (const { continuations } of turns) turns.push(...continuations);
  const isCount = (value: unknown): value is number =>
    Number.isInteger(value) && Math.abs(Number(value)) <= readableMax;
  const paths = turns
    .flatMap(({ differences }) => differences)
    .filter(
      (change) =>
        change.type === 'set' && isCount(change.from) && isCount(change.to) && change.to < change.from,
    )
    .map(({ path }) => path);
  return [...new Set(paths)].filter((path) => !path.includes('.'));
}
