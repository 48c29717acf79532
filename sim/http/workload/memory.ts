/** What the clients of one run have learned from responses. It outlasts their restarts, as a browser's storage does. */
import type { HostId } from '../../../protocols/host.ts';
import type { Reply } from '../../engine/scenario/catalogue/session.ts';
import type { CookieJar } from '../client/cookies.ts';
import type { Outgoing, Received } from '../messages.ts';
import { findAgain, likenessAt } from '../responses/captures.ts';
import type { OperationTraits } from '../serial-support.ts';
import type { Values } from '../template.ts';
import { Identity } from './identity.ts';

/**
 * A part of an earlier response. Operations contain references in place of captured values, so that they can be repeated in a run
 * in which the application hands out other ids.
 */
export interface Reference {
  /** The label of the operation. */
  readonly from: string;
  /** The query that finds the value in its response. */
  readonly at: string;
  /** If the value is in a list: what its element looks like, so that it is found even if the list has another order. */
  readonly like?: string;
}

export const isReference = (value: unknown): value is Reference =>
  typeof value === 'object' && value !== null && /^at,from(,like)?$/.test(Object.keys(value).sort().join());

/** The values of variables, or references to them. */
export type Bindings = Readonly<Record<string, unknown>>;

/** A request that was sent. */
export interface Sent {
  readonly label: string;
  /** Its variables, and those that it has captured. */
  readonly bindings: Bindings;
  /** Absent if there was none in time. */
  readonly response?: Received;
  readonly error?: unknown;
  /** Absent unless the operation was recorded as `ok`. */
  readonly reply?: Reply | undefined;
}

/** What has become of an operation. */
export interface Note extends Pick<OperationTraits, 'sent' | 'route' | 'idempotence'> {
  readonly url: string;
  readonly isRead: boolean;
  readonly request?: Outgoing;

  /** It belongs to `setup` or `login`. */
  readonly isSetUp?: true;
  /** The cookies that it has sent, and those that it has received. */
  readonly jar?: CookieJar;
  response?: Received;
  /** Set once the operation has ended. */
  result?: Sent;
  wasRepeated?: boolean;
}

export class Memory {
  /** What the set-up has captured, and its cookies. */
  readonly setup = new Identity();
  /** By the label of the operation. */
  readonly notes = new Map<string, Note>();
  /** Whether this run is the trial before a sweep, which looks for mistakes in the scenario. */
  isTrial = false;
  /** By variable: each capture with the bindings that belong to it, the latest last. */
  readonly #captures = new Map<string, Bindings[]>();
  readonly #identities = new Map<HostId, Identity>();

  #values = 0;

  /** Returns a number that is unique within the run. The set-up, the workload and the race finder all take theirs from here. */
  readonly fresh = (): number => {
    this.#values += 1;
    return this.#values;
  };

  get identities(): Identity[] {
    return [...this.#identities.values()];
  }

  identityOf(client: HostId): Identity {
    if (!this.#identities.has(client)) this.#identities.set(client, new Identity());
    return this.#identities.get(client)!;
  }

  /** Returns a function that gives all clients their present cookies and tokens again. */
  saveCredentials(): () => void {
    const saved = this.identities.map((identity) => identity.save());
    return () => {
      for (const restore of saved) restore();
    };
  }

  /** @param from the label of an operation that has a response */
  referenceTo(from: string, at: string): Reference {
    const like = likenessAt(at, this.notes.get(from)!.response!);
    return like === undefined ? { from, at } : { from, at, like };
  }

  /** The cookies of a client if it has only got the responses to these operations. */
  jarAfter({ firstJar, jar: present }: Identity, labels: readonly string[]): CookieJar {
    const jar = (firstJar ?? present).copy();
    for (const label of labels) {
      const other = this.notes.get(label)?.jar;
      if (other !== undefined) jar.adopt(other, label);
    }
    return jar;
  }

  capture(name: string, bindings: Bindings): void {
    const value = JSON.stringify(this.#valueOf(bindings[name]));
    const others = this.capturesOf(name).filter((old) => JSON.stringify(this.#valueOf(old[name])) !== value);
    this.#captures.set(name, [...others, bindings]);
  }

  capturesOf(name: string): readonly Bindings[] {
    return this.#captures.get(name) ?? [];
  }

  /** Undefined if a response that they refer to is missing, or lacks the value. */
  valuesOf(bindings: Bindings): Values | undefined {
    const entries = Object.entries(bindings).map(([name, bound]) => [name, this.#valueOf(bound)] as const);
    return entries.some(([, value]) => value === undefined) ? undefined : Object.fromEntries(entries);
  }

  #valueOf(bound: unknown): unknown {
    if (!isReference(bound)) return bound;
    const response = this.notes.get(bound.from)?.response;
    return response && findAgain(bound.at, bound.like, response);
  }
}

/** For `WorkloadContext.shared`. */
export const createMemory = (): Memory => new Memory();
