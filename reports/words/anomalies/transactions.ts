/** The anomalies of transactions, event logs and sets by their usual names (Berenson et al., SIGMOD 1995; Adya 1999). */
import type { Anomaly, Dependency, ElementEvidence, EventAnomaly } from '../../../sim/check/evidence.ts';
import type { AnomalyName } from '../../../sim/check/transactions/levels.ts';
import { formatCaller } from '../../../sim/check/wording.ts';
import { listed } from '../faults.ts';
import { valueText } from '../values.ts';
import type { Headline } from './headline.ts';

type Unsuffixed = Exclude<AnomalyName, `${string}-process` | `${string}-realtime`>;

const names: Readonly<Record<Unsuffixed, string>> = {
  G0: 'Write cycle',
  G1a: 'Aborted read',
  G1b: 'Intermediate read',
  G1c: 'Circular information flow',
  'G-single': 'Read skew',
  'G-nonadjacent': 'Long fork',
  'G2-item': 'Write skew',
  internal: 'Inconsistent transaction',
  'future-read': 'Read from the future',
  'dirty-update': 'Dirty update',
  'lost-update': 'Lost update',
  'duplicate-elements': 'Duplicate write',
  'incompatible-order': 'Diverged replicas',
  'cyclic-versions': 'Write cycle',
  'garbage-read': 'Read of an unwritten value',
  'no-schedule': 'Isolation anomaly',
};

export function transactionHeadline({ name, message, transactions, cycle }: Anomaly): Headline {
  const usual = names[name.replace(/-(process|realtime)$/, '') as Unsuffixed];
  // Adya's names tell which isolation levels an anomaly rules out.
  const code = name.startsWith('G') ? ` (${name})` : '';
  if (cycle === undefined) return { name: usual + code, sentence: message };
  const clients = transactions.map(formatCaller);
  const nameOf = (at: number) =>
    new Set(clients).size === clients.length ? clients[at]! : `T${at + 1} (${clients[at]})`;
  const facts = cycle.map((edge) => dependencyText(edge, nameOf(edge.from), nameOf(edge.to)));
  const kinds = cycle.map(({ kind }) => kind);
  const isStale =
    kinds.length === 2 && kinds.includes('rw') && (kinds.includes('process') || kinds.includes('realtime'));
  return {
    name: (isStale ? 'Stale read' : usual) + code,
    sentence: `these ${cycle.length} transactions fit no order: ${listed(facts)}`,
  };
}

function dependencyText({ kind, key }: Dependency, first: string, second: string): string {
  switch (kind) {
    case 'ww':
      return `${first} wrote to ${valueText(key)} before ${second} did`;
    case 'wr':
      return `${second} saw the write of ${first} to ${valueText(key)}`;
    case 'rw':
      return `${first} missed the write of ${second} to ${valueText(key)}`;
    case 'process':
      return `${first} came before ${second} in one session`;
    case 'realtime':
      return `${first} finished before ${second} began`;
  }
}

export const eventAnomalyNames: Readonly<Record<EventAnomaly, string>> = {
  'inconsistent-offset': 'Two events at one offset',
  duplicate: 'Duplicate event',
  'never-sent': 'Event that was never sent',
  lost: 'Lost event',
  skipped: 'Skipped event',
  'polled-backwards': 'Events out of order',
  'sent-backwards': 'Events out of order',
};

export const elementAnomalyNames: Readonly<Record<ElementEvidence['fate'], string>> = {
  lost: 'Lost write',
  stale: 'Stale read',
  unexpected: 'Read of an unwritten value',
  duplicated: 'Duplicate write',
};
