/** The steps that explain an end state: the requests, the faults, and the changes and calls of the work. */

import { distinctBy } from '../../sim/check/collections.ts';
import {
  type Candidate,
  eventStep,
  isAboutFault,
  operationStep,
} from '../../sim/engine/explain/candidates.ts';
import type { TraceEvent } from '../../sim/engine/world/events.ts';
import type { EndStateEvidence } from '../end-states.ts';
import { stepFaultEvent } from '../end-states.ts';

/** If there are more statements than this, only those nearest to the first fault and those with a `role` are shown. */
const statementsMax = 24;
const errorsMax = 2;
/** Servers also use stderr to log the requests that succeed, and to draw rules around their errors. */
const isNoError = /^\W*$| HTTP\/[\d.]+" [23]\d\d\b/;

/** The faults that a search for end states has injected. */
export const stepFaultsIn = (trace: readonly TraceEvent[]): Candidate[] =>
  trace.flatMap((event) => (event.type === 'log' && event.name === stepFaultEvent ? eventStep(event) : []));

/** @param usual the steps that the general explanation of a violation has chosen. Only those about faults are kept. */
export function endStateSteps(
  { operations, steps }: EndStateEvidence,
  trace: readonly TraceEvent[],
  usual: readonly Candidate[],
): Candidate[] {
  const faults = stepFaultsIn(trace);
  const byMoment = new Map(steps.map((step) => [`${step.atUs} ${step.host}`, step]));
  const statements = trace.flatMap((event) => {
    const step =
      event.type === 'statement' && event.stage === 'done' && byMoment.get(`${event.atUs} ${event.client}`);
    return step ? { event, role: step.role } : [];
  });
  // SQLite statements take no simulated time, so many may share the moment of a fault. Only mark the last of them as hit.
  for (const [at, statement] of statements.entries())
    if (statement.role === 'hit' && statements[at + 1]?.event.atUs === statement.event.atUs)
      statement.role = undefined;
  const middle = statements.findIndex(({ event }) => event.seq > (faults[0]?.seq ?? 0));
  const first = Math.min(
    Math.max(0, (middle < 0 ? statements.length : middle) - statementsMax / 2),
    Math.max(0, statements.length - statementsMax),
  );
  const printed = trace
    .filter((event) => event.type === 'log')
    .filter(({ name, atUs }) => name === 'stderr' && atUs >= (faults[0]?.step.atUs ?? operations[0]!.callUs!))
    .filter(({ fields }) => !isNoError.test(String(fields.line)));
  return [
    ...usual.filter(isAboutFault),
    ...statements.flatMap(({ event, role }, at) =>
      role || (at >= first && at < first + statementsMax) ? eventStep(event, role) : [],
    ),
    ...distinctBy(printed, ({ host }) => host)
      .slice(0, errorsMax)
      .map((event) => eventStep(event)),
    ...operations.map((operation) => operationStep(operation, trace.length)),
  ];
}
