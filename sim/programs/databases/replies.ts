/**
 * Records what servers answer, and answers from such a record where the server is missing.
 *
 * A server is a function of the calls that it gets. So a *transcript* of calls and effects stands in for it as long as the calls are the same.
 * One failure needs several runs: the original, the shrunk one, and their serial runs. A replay follows all transcripts that match so far.
 */
import { createHash } from 'node:crypto';
import { gunzipSync, gzipSync } from 'node:zlib';
import { DatabaseError, type Instance } from './engine.ts';
import { type Apply, instanceOf, type RemoteCall, remoteOf, type ServerEffect } from './remote.ts';

/** The entries of one instance in order, each as JSON: a call, its effects, each `draw` and `duration` with its result, then the result of the call. */
export type Transcript = readonly string[];

/** The transcripts of each database, by its name. */
export type Transcripts = Record<string, Transcript[]>;

type Result = { readonly type: 'result'; readonly value?: number | null };
type Stored =
  | Result
  | Exclude<ServerEffect, { type: 'received' }>
  | { type: 'received'; connection: number; bytes: string };

interface Recorded {
  readonly service: string;
  readonly transcript: Transcript;
}

/** Where the transcripts of new instances go. */
const collectors = new Set<Recorded[]>();

/** Records the databases of the runs that a task performs in this thread. */
export async function collectingReplies<T>(task: () => Promise<T>): Promise<readonly [T, Transcripts]> {
  const collected: Recorded[] = [];
  collectors.add(collected);
  try {
    const result = await task();
    const transcripts: Transcripts = {};
    for (const { service, transcript } of new Set(collected))
      transcripts[service] = [...(transcripts[service] ?? []), transcript];
    return [result, transcripts];
  } finally {
    collectors.delete(collected);
  }
}

/** Wraps an instance so that its replies are recorded. Returns the instance itself unless replies are being collected. */
export function recorded(name: string, instance: Instance): Instance {
  if (collectors.size === 0) return instance;
  const entries: string[] = [];
  for (const collected of collectors) collected.push({ service: name, transcript: entries });
  return instanceOf((apply) => {
    const remote = remoteOf(instance, (effect) => {
      entries.push(effectEntry(effect));
      const value = apply(effect);
      if (value !== undefined) entries.push(resultEntry(value));
      return value;
    });
    return {
      ...remote,
      call(call, environment) {
        entries.push(callEntry(call));
        const value = remote.call(call, environment);
        entries.push(resultEntry(value));
        return value;
      },
    };
  });
}

/** Requests only have to be recognized, so a digest stands for their bytes. */
const callEntry = (call: RemoteCall): string =>
  JSON.stringify(
    call.type === 'write'
      ? { ...call, bytes: createHash('sha256').update(call.bytes).digest('base64').slice(0, 12) }
      : call,
  );

const effectEntry = (effect: ServerEffect): string =>
  JSON.stringify(
    effect.type === 'received' ? { ...effect, bytes: Buffer.from(effect.bytes).toString('base64') } : effect,
  );

/** Infinity becomes null. */
const resultEntry = (value: number | undefined): string => JSON.stringify({ type: 'result', value });

/** Packs transcripts into a text for a failure file. */
export function packReplies(transcripts: readonly Transcript[]): string {
  const distinct = new Set(transcripts.map((entries) => entries.join('\n')));
  return gzipSync([...distinct].join('\n\n')).toString('base64');
}

/** Packed replies with their text changed. Damaged ones stay as they are. */
export function withRepliesText(packed: string, change: (text: string) => string): string {
  try {
    return gzipSync(change(gunzipSync(Buffer.from(packed, 'base64')).toString())).toString('base64');
  } catch {
    return packed;
  }
}

/**
 * Creates instances that answer from packed replies. They throw a `DatabaseError` at the first call that was not recorded.
 * @param title of the server that was recorded
 * @throws DatabaseError the replies are damaged
 */
export function replaying(packed: string, title: string): () => Instance {
  const transcripts = unpack(packed);
  const departure = () =>
    new DatabaseError(
      'this run no longer matches the replies recorded in the failure file, which can happen when the program has changed',
      `replay it where ${title} is installed, or run the scenario again`,
    );
  return () =>
    instanceOf((apply) => {
      const player = new Player(transcripts, apply);
      return {
        call(call) {
          const result = player.play(call);
          if (result !== undefined) return result.value ?? undefined;
          // These two calls must not throw. Returning a deadline in the past leads to another call, which can.
          if (call.type === 'deadline' || call.type === 'kill') return 0;
          throw departure();
        },
        snapshot() {
          throw departure();
        },
        release() {},
      };
    });
}

function unpack(packed: string): Transcript[] {
  try {
    const text = gunzipSync(Buffer.from(packed, 'base64')).toString();
    return text.split('\n\n').map((entries) => entries.split('\n'));
  } catch {
    throw new DatabaseError('its replies in the failure file were edited or damaged');
  }
}

class Player {
  /** The transcripts that agree with all calls so far. */
  #transcripts: readonly Transcript[];
  #position = 0;
  readonly #apply: Apply;

  constructor(transcripts: readonly Transcript[], apply: Apply) {
    this.#transcripts = transcripts;
    this.#apply = apply;
  }

  /** Undefined if no transcript has this call. */
  play(call: RemoteCall): Result | undefined {
    this.#follow(callEntry(call));
    for (;;) {
      const entry = this.#transcripts.find(({ length }) => length > this.#position)?.[this.#position];
      if (entry === undefined) return undefined;
      this.#follow(entry);
      const next = JSON.parse(entry) as Stored;
      if (next.type === 'result') return next;
      const value = this.#apply(
        next.type === 'received' ? { ...next, bytes: Buffer.from(next.bytes, 'base64') } : next,
      );
      if (value !== undefined) this.#follow(resultEntry(value));
    }
  }

  #follow(entry: string): void {
    this.#transcripts = this.#transcripts.filter((entries) => entries[this.#position] === entry);
    this.#position += 1;
  }
}
