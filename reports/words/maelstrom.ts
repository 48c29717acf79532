/** The figures by which solutions for Maelstrom are graded. */
import type { Outcome } from '../../sim/engine/index.ts';

const sum = (outcomes: readonly Outcome[], of: (outcome: Outcome) => number): number =>
  outcomes.reduce((total, outcome) => total + of(outcome), 0);

/** The requests of clients and the replies to them. After a poll, a client commits its offsets with another request. */
const clientMessages = ({ operations: { invoked, ok, fail }, figures }: Outcome): number =>
  invoked + ok + fail + 2 * (figures?.['polls with events'] ?? 0);

const milliseconds = (us: number): string => `${Math.round(us / 1000)} ms`;

/** Messages per operation and, if elements are spread, their stable latencies. */
export function gradingText(outcomes: readonly Outcome[]): string {
  const operations = Math.max(
    1,
    sum(outcomes, (outcome) => outcome.operations.invoked),
  );
  const sent = sum(outcomes, ({ messages }) => messages.sent);
  const betweenServers = Math.max(0, sent - sum(outcomes, clientMessages));
  const parts = [`messages per operation: ${(betweenServers / operations).toFixed(1)} between servers`];
  const sorted = (name: string) =>
    outcomes.flatMap(({ figures }) => figures?.[name] ?? []).sort((left, right) => left - right);
  const [medians, maxima] = [sorted('stableLatencyUsP50'), sorted('stableLatencyUsMax')];
  if (medians.length > 0) {
    const median = milliseconds(medians[medians.length >> 1]!);
    parts.push(`stable latency: median ${median}, maximum ${milliseconds(maxima.at(-1)!)}`);
  }
  return parts.join('; ');
}
