/** Who holds what, and waits for what, in a deadlock or behind a lock. */

import type { CounterexampleStep } from '../../sim/engine/index.ts';
import type { HangEvidence } from '../../sim/http/evidence.ts';
import { counted } from '../numbers.ts';

type EventStep = Extract<CounterexampleStep, { type: 'event' }>;

export interface Side {
  /** The letter of its column, if it has one. */
  readonly name?: string;
  readonly title: string;
  readonly holds?: Claim | undefined;
  readonly waitsFor?: Claim | undefined;
}

interface Claim {
  readonly text: string;
  /** The number of the statement that takes it, or asks for it. */
  readonly mark?: number;
}

/** A marked statement, with the column that it is in. */
export interface MarkedStep {
  readonly step: EventStep;
  readonly mark: number;
  readonly column: { readonly name: string; readonly title: string };
}

/** Empty unless somebody waits for a lock whose holder is known, or for a second connection. */
export function sidesOf(marked: readonly MarkedStep[], hang: HangEvidence | undefined): Side[] {
  if (hang?.waitsFor === 'second connection') return sidesOfPool(marked, hang);
  const locks = marked.filter(({ step }) => step.lock !== undefined);
  const claimOf = (claimant: MarkedStep | undefined): Claim | undefined => {
    if (claimant === undefined) return undefined;
    const { role, lock, event } = claimant.step;
    if (lock === undefined) {
      const isWithin = event.type === 'statement' && event.host === event.client;
      return {
        text: isWithin ? 'something in its own program, such as a mutex' : `a reply from ${event.host}`,
        mark: claimant.mark,
      };
    }
    const holder = locks.find(({ step }) => role === 'waits' && step.event.seq === lock.takenBy)?.column;
    const heldBy =
      holder && `, which ${holder === claimant.column ? 'it holds itself' : `${holder.name} holds`}`;
    return { text: lockText(lock) + (heldBy ?? ''), mark: claimant.mark };
  };
  const columns = [...new Set(locks.map(({ column }) => column))];
  return columns
    .toSorted((left, right) => (left.name < right.name ? -1 : 1))
    .map((column) => {
      const [holds, waitsFor] = ['takes the lock', 'waits'].map((role) =>
        claimOf(marked.find((claimant) => claimant.column === column && claimant.step.role === role)),
      );
      return { name: column.name, title: column.title, holds, waitsFor };
    });
}

/** `a lock on db/account (id = 1)`. */
function lockText({ table, values }: NonNullable<EventStep['lock']>): string {
  const row = values.map(({ column, value }) => (column === undefined ? value : `${column} = ${value}`));
  return `a lock${table === undefined ? '' : ` on ${table}`}${row.length === 0 ? '' : ` (${row.join(', ')})`}`;
}

function sidesOfPool(marked: readonly MarkedStep[], { holders, peer }: HangEvidence): Side[] {
  const [keeps, waits] = ['keeps the connection', 'waits'].map((role) =>
    marked.find(({ step }) => step.role === role),
  );
  if (waits === undefined) return [];
  const others = holders.slice(1).filter(({ operation }) => operation !== undefined).length;
  const share =
    holders.length === 1 ? "the pool's only connection" : `one of the pool's ${holders.length} connections`;
  const first: Side = {
    name: waits.column.name,
    title: waits.column.title,
    holds: { text: `${share} to ${peer}`, ...(keeps && { mark: keeps.mark }) },
    waitsFor: { text: 'a second connection from that pool', mark: waits.mark },
  };
  const rest: Side = {
    title: counted(others, 'other request'),
    holds: {
      text: others + 1 === holders.length ? 'the rest of the pool' : counted(others, 'more connection'),
    },
    waitsFor: { text: 'a second connection too, or a lock' },
  };
  return others > 0 ? [first, rest] : [first];
}
