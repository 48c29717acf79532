/** The invariants about logical clocks, for given events. */

import { describe, expect, test } from 'vitest';
import type { ClockEvent, ClockView } from '../../protocols/clocks/messages.ts';
import { clockView } from '../../protocols/clocks/messages.ts';
import { clockChecks } from '../../scenarios/clocks/invariants.ts';
import { epochUs } from '../../sim/engine/index.ts';

/** Builds what hosts expose, event by event, and returns the first violation. */
class Shown {
  readonly #fold;
  readonly #views = new Map<string, ClockView & { recent: ClockEvent<unknown>[] }>();
  readonly #clock: string;
  /** The hosts of the first violation. */
  problem: readonly string[] | undefined;

  constructor(check: string, clock: string) {
    const found = clockChecks.find(({ name }) => name === check);
    if (found?.kind !== 'always') throw new Error(`no invariant ${check}`);
    this.#fold = found.start({ ahead: 600, own: 100 });
    this.#clock = clock;
  }

  /** An event of a host, with the message it received, if any. Returns what a message sent by it would contain. */
  event(
    host: string,
    timestamp: unknown,
    cause?: { name: string; timestamp: unknown; from: string },
    life = 1,
  ) {
    const before = this.#views.get(host);
    const past = before?.life === life ? before : undefined;
    const name = `${host}/${life}/${(past?.count ?? 0) + 1}`;
    const view = {
      clock: this.#clock,
      life,
      timestamp,
      physicalUsMax: past?.physicalUsMax ?? before?.physicalUsMax ?? 0,
      count: (past?.count ?? 0) + 1,
      recent: [...(past?.recent ?? []), { name, timestamp, ...(cause && { cause }) }],
      ignored: 0,
    };
    this.#views.set(host, view);
    this.#show(host, view);
    return { name, timestamp, from: host };
  }

  /** Sets the wall clock of a host. */
  reads(host: string, physicalUs: number): void {
    const none = { clock: this.#clock, life: 1, timestamp: null, count: 0, recent: [], ignored: 0 };
    const view = { ...(this.#views.get(host) ?? none), physicalUsMax: epochUs + physicalUs };
    this.#views.set(host, view);
    this.#show(host, view);
  }

  #show(host: string, view: ClockView): void {
    const observation = {
      seq: 1,
      atUs: 1_000_000,
      host,
      incarnation: 1,
      up: true,
      state: clockView.mark(view),
    };
    this.problem ??= this.#fold.observe(observation)?.about.hosts;
  }
}

const hybrid = (physicalUs: number, logical = 0) => ({ physicalUs: epochUs + physicalUs, logical });

describe('clock-condition', () => {
  test('holds if timestamps increase along messages', () => {
    const shown = new Shown('clock-condition', 'lamport');
    const sent = shown.event('n1', 1);
    shown.event('n2', 1);
    shown.event('n2', 2, sent);
    shown.event('n1', 2);
    expect(shown.problem).toBeUndefined();
  });

  test('is violated if a receipt is not later than its sending', () => {
    const shown = new Shown('clock-condition', 'lamport');
    const sent = shown.event('n1', 5);
    shown.event('n2', 5, sent);
    expect(shown.problem).toEqual(['n1', 'n2']);
  });

  test('is violated if a machine goes back after a restart', () => {
    const shown = new Shown('clock-condition', 'lamport');
    shown.event('n1', 5);
    shown.event('n1', 5, undefined, 2);
    expect(shown.problem).toEqual(['n1']);
  });
});

describe('strong-clock-condition', () => {
  /** Two hosts that have not communicated, whatever the timestamps of n2 say. */
  const apart = (claimed: number) => {
    const shown = new Shown('strong-clock-condition', 'vector');
    for (let count = 1; count <= 15; count++) {
      shown.event('n1', { n1: count });
      shown.event('n2', { n2: count, ...(claimed > 0 && { n1: claimed }) });
    }
    return shown.problem;
  };

  test('holds if the timestamps of concurrent events are concurrent, too', () => {
    expect(apart(0)).toBeUndefined();
  });

  test('is violated if a timestamp covers an event that its machine never heard of', () => {
    expect(apart(5)).toEqual(['n1', 'n2']);
  });

  test('is violated if a receipt ignores the timestamp of its message', () => {
    const shown = new Shown('strong-clock-condition', 'vector');
    for (let count = 1; count <= 15; count++) {
      const sent = shown.event('n1', { n1: count });
      shown.event('n2', { n2: count }, sent);
    }
    expect(shown.problem).toEqual(['n1', 'n2']);
  });

  test('a message from an unobserved turn proves nothing', () => {
    const shown = new Shown('strong-clock-condition', 'vector');
    for (let count = 1; count <= 15; count++) shown.event('n1', { n1: count });
    shown.event('n2', { n1: 16, n2: 1 }, { name: 'n1/1/unseen', timestamp: { n1: 16 }, from: 'n1' });
    for (let count = 2; count <= 25; count++) shown.event('n2', { n1: 16, n2: count });
    expect(shown.problem).toBeUndefined();
  });
});

describe('hybrid-clock-sound', () => {
  test('allows 600 ms ahead, and no more', () => {
    const shown = new Shown('hybrid-clock-sound', 'hybrid');
    shown.event('n1', hybrid(1_600_000));
    expect(shown.problem).toBeUndefined();
    shown.event('n1', hybrid(1_600_001));
    expect(shown.problem).toEqual(['n1']);
  });

  test('allows more if the machine’s own wall clock was ahead, but not going back', () => {
    const shown = new Shown('hybrid-clock-sound', 'hybrid');
    shown.reads('n1', 60_000_000);
    shown.event('n1', hybrid(60_000_000));
    expect(shown.problem).toBeUndefined();
    shown.event('n1', hybrid(1_000_000), undefined, 2);
    expect(shown.problem).toEqual(['n1']);
  });

  test('does not allow it for other machines', () => {
    const shown = new Shown('hybrid-clock-sound', 'hybrid');
    shown.reads('n1', 60_000_000);
    const sent = shown.event('n1', hybrid(60_000_000));
    shown.event('n2', hybrid(60_000_000, 1), sent);
    expect(shown.problem).toEqual(['n2']);
  });
});
