/** The steps that explain a crash: the request whose code has failed, those that ran next to it, and the faults. */

import { type Candidate, eventStep, isAboutFault, operationStep } from '../../engine/explain/candidates.ts';
import { deadlockIn } from '../../engine/explain/deadlock.ts';
import type { Scene } from '../../engine/explain/scene.ts';
import { withoutFailedLookups } from '../../engine/explain/statements.ts';
import type { Crash } from '../evidence.ts';
import { involvedSteps, rivalsOf } from './rivals.ts';

/** The most statements shown per request, counting back from its last. */
const statementsMax = 8;
/** The most earlier requests to show. They may have set up the state that caused the crash. */
const earlierMax = 4;

/**
 * Selects the steps to show for a crash. Undefined if the program crashed before any request.
 * @param usual the steps chosen by the generic explanation. Only those about faults are kept
 */
export function crashSteps(
  { host, request, alongside, occasion }: Crash,
  usual: readonly Candidate[],
  { trace, record: { history }, seenUs }: Scene,
): Candidate[] | undefined {
  const sent = withoutFailedLookups(trace.filter((event) => event.type === 'statement'));
  const deadlock = request && deadlockIn(sent, request.operation);
  const rivals = deadlock
    ? alongside.filter(({ operation }) => deadlock.operations.includes(operation))
    : rivalsOf(request?.operation, alongside, sent);
  const involved = [request ?? [], rivals].flat();
  // If no request was involved, show the last one: background work often fails because of what that request left behind.
  const { f: route, id: operation } = history.at(-1) ?? {};
  const shown =
    involved.length > 0 || !route || !operation ? involved : [{ route, operation, isAnswered: true }];
  if (shown.length === 0 || occasion === 'start') return undefined;
  const requests = involvedSteps(shown, alongside, history, trace.length, seenUs);
  const fromUs = Math.min(
    ...requests.map(({ step }) => (step.type === 'operation' && step.operation.callUs) || 0),
  );
  const earlier = history.filter(({ returnUs }) => returnUs != null && returnUs < fromUs);
  const inBackground = sent.filter(
    ({ task, client, atUs }) => !request && task.operation === undefined && client === host && atUs >= fromUs,
  );
  const statements = [
    ...shown.map(({ operation }) => sent.filter(({ task }) => task.operation === operation)),
    inBackground,
  ].flatMap((events) => events.slice(-statementsMax));
  return [
    ...usual.filter(isAboutFault),
    ...earlier.slice(-earlierMax).map((operation) => operationStep(operation, trace.length)),
    ...(deadlock?.steps ?? statements.map((event) => eventStep(event))),
    ...requests,
  ];
}
