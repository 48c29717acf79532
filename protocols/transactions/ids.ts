/** Transaction ids, and which transactions are finished. */

import { count, list, object, text } from '../building-blocks/shape.ts';
import type { HostId } from '../host.ts';

/** A position in the order in which one machine assigns transaction ids. */
export interface Position {
  /** Incarnations of the machine, and transactions of one incarnation, are numbered from 1. */
  readonly incarnation: number;
  readonly number: number;
}

export interface TransactionId extends Position {
  /** The machine that assigned the id and coordinates the transaction. */
  readonly origin: HostId;
}

/** Before all transactions. */
export const start: Position = { incarnation: 0, number: 0 };

export const formatId = ({ origin, incarnation, number }: TransactionId): string =>
  `${origin}-${incarnation}-${number}`;

const pattern = /^(.+)-(\d+)-(\d+)$/;

/** Null if the text is not a transaction id. */
export function parseId(text: string): TransactionId | null {
  const match = pattern.exec(text);
  if (match === null) return null;
  return { origin: match[1]!, incarnation: Number(match[2]), number: Number(match[3]) };
}

export const isAfter = (left: Position, right: Position): boolean =>
  left.incarnation === right.incarnation ? left.number > right.number : left.incarnation > right.incarnation;

/**
 * All transactions of one machine up to this position are finished, except those in `open`: nothing will be done for
 * them any more, and no participant is in doubt about one that took effect. Participants may therefore forget them,
 * provided that they ignore messages about them that arrive later. (In RIFL, clients likewise report their first
 * unanswered request: Lee et al., *Implementing Linearizability at Large Scale and Low Latency*, SOSP 2015.)
 */
export type Horizon = Position & { readonly open: readonly string[] };

export const horizonShape = object({ incarnation: count, number: count, open: list(text) });

/** The latest horizon of each machine, as far as a participant knows. */
export class Horizons {
  readonly #byOrigin = new Map<HostId, Horizon>();

  get all(): ReadonlyMap<HostId, Horizon> {
    return this.#byOrigin;
  }

  /** Takes the horizon that came with a message about this transaction. */
  learn(transaction: string, horizon: Horizon): void {
    const origin = parseId(transaction)?.origin;
    if (origin !== undefined) this.set(origin, horizon);
  }

  /** Keeps the later of the known and the given horizon, because messages may be reordered. */
  set(origin: HostId, horizon: Horizon): void {
    const known = this.#byOrigin.get(origin);
    const isLater =
      known === undefined ||
      isAfter(horizon, known) ||
      // At the same position, transactions only ever leave `open`.
      (!isAfter(known, horizon) && horizon.open.length < known.open.length);
    if (isLater) this.#byOrigin.set(origin, horizon);
  }

  isFinished(transaction: string): boolean {
    const id = parseId(transaction);
    const horizon = id === null ? undefined : this.#byOrigin.get(id.origin);
    if (id === null || horizon === undefined) return false;
    return !isAfter(id, horizon) && !horizon.open.includes(transaction);
  }
}
