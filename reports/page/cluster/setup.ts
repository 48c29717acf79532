/** What a page needs to simulate a run, and to offer what can be done to it. */
import type { Scenario } from '../../../sim/engine/index.ts';

export interface PageSetup {
  readonly name: string;
  readonly scenario: Scenario;
  readonly seed: string;
  /** The virtual time at which a live run opens. Default: its start. */
  readonly opensAtUs?: number;
  /** What the protocol is, in a sentence. */
  readonly system: string;
  /** The roles of servers, by machine, as far as they tell the servers apart. */
  readonly roles: Readonly<Record<string, string>>;
  /** The functions that clients can be asked to perform. */
  readonly operations: readonly string[];
  /** What the checks guarantee, by their names. Sometimes assertions guarantee nothing. */
  readonly guarantees: Readonly<Record<string, Guarantee>>;
}

export interface Guarantee {
  readonly about: string;
  /**
   * `each turn`: a violation is noticed at once. `in hindsight`: the finished history is judged, and shows when a violation became
   * evident. `at the end`: it says nothing about earlier times.
   */
  readonly judged: 'each turn' | 'in hindsight' | 'at the end';
}
