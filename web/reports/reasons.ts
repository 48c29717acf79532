/** Why a sweep of a web service is inconclusive, and what to do about it. */

import { counted } from '../../reports/numbers.ts';
import type { Result } from '../../reports/result.ts';
import { outdatedTestAdvice, waiver } from '../../reports/terminal/advice.ts';
import { abridged } from '../../reports/words/lists.ts';
import { reasonText } from '../../reports/words/reasons.ts';
import type { SweepReason } from '../../sim/engine/search/sweep-result.ts';
import { previewSeed } from '../races/results.ts';
import type { WebReason } from '../races/unproven.ts';
import { idleFieldsText, varyingAdvice } from './covered.ts';
import { initCommand, untestedAdvice, untestedText } from './routes.ts';

export function webReasonText(reason: WebReason): string {
  switch (reason.type) {
    case 'web/never-worked':
      return reason.writes.length === 0
        ? 'no request changes anything, so no race condition could occur'
        : `no write has worked: ${reason.writes.join(', ')} changed no data, called no mock, and changed no later response`;
    case 'web/never-changed':
      return `no write has changed anything, so no read could be stale: ${idleFieldsText(reason.idleFields)}`;
    case 'web/untested-routes':
      return untestedText(reason.routes);
    case 'web/unfinished-work':
      return `work in the background kept changing ${abridged(reason.places)}, so the results could not be compared. If it takes minutes, say so on its request, as in background: 10m. If it recurs on purpose, list what it changes under ignore`;
    case 'web/locked-out':
      return reason.text;
    case 'web/open-end-states':
      return `after a fault, the work can end in ${counted(reason.count, 'state')} that only you can judge`;
    case 'web/unjudged-loss':
      return `after a fault, ${abridged(reason.routes)} can succeed although its work is lost, and no invariant notices that`;
    case 'web/undecided-suspect':
      return `the search suspects "${reason.name}", but could not check that from a fresh start: ${reason.reasons.map((each) => reasonText(each)).join('; ')}`;
    case 'web/hidden-by-finding':
      return [...Map.groupBy(reason.hidden, ({ by }) => by)]
        .map(
          ([by, all]) =>
            `the accepted finding "${by}" kept experiments with ${abridged(all.map(({ of }) => of))} from being tried`,
        )
        .join('; ');
    case 'web/never-collided':
      return 'no two requests that change something ever overlapped, so no race condition could occur';
    case 'web/lost-premise':
      return `the test has lost its premise: one at a time, ${lostPremiseText(reason)}`;
    case 'web/fails-in-turn':
      return 'the premise of the test cannot be checked, since its requests end in another failure one at a time; skerry run on its scenario should show that';
    case 'web/no-premise':
      return 'all requests of the test succeed one at a time, and it has no premise that says whether they did when it was kept';
    case 'web/kept-apart':
      return 'the requests use transactions, and the embedded engine had to keep them apart, so the race may still be there';
    case 'web/unknown-route':
      return `${reasonText(reason.failure)}, and ${reason.route} is not among the routes of the service`;
  }
}

function lostPremiseText({
  f,
  position,
  change,
  got,
  gets,
}: Extract<WebReason, { type: 'web/lost-premise' }>): string {
  const request = `${['the first', 'the second', 'the third'][position - 1]?.concat(' request') ?? `request ${position}`} ("${f}")`;
  switch (change) {
    case 'succeeds':
    case 'is refused':
      return `${request} now gets ${gets}, but it ${got === undefined || got === gets ? `used to ${change === 'succeeds' ? 'be refused' : 'succeed'}` : `got ${got}`} when the bug was found`;
    case 'is always refused':
      return `${request} now gets ${gets} even if it comes first`;
    case 'changes nothing':
      return `${request} no longer changes any data`;
    case 'adds data':
      return `${request} now adds data, but it changed nothing when the bug was found`;
    case 'answers alike':
      return `${request} now gets the same answer as the one before it`;
  }
}

const advice: Partial<Record<WebReason['type'], string>> = {
  'web/never-worked':
    'Check the login and the bodies of the requests, or add a read that shows what they write. If a response means that a write has worked, say so with its status, as in status: 200.',
  'web/locked-out':
    'Let the service allow more logins under test, so that all clients take part in the collisions.',
  'web/open-end-states':
    'Look at the rows with a question mark. Fix those that are wrong, and accept the others. From then on, any new one fails.',
  'web/unjudged-loss':
    'Add "model: self" to the workload. Each row of lost work then fails with a replay, and you can accept those that are intended.',
  'web/never-collided': `Add a request that writes, and use at least two clients. ${waiver}`,
  'web/lost-premise': outdatedTestAdvice,
  'web/kept-apart':
    "Confirm the fix on a real Postgres: use skerry's container, or run a regression test with SKERRY_ENGINE=installed on Linux.",
};

export function adviceOn(given: SweepReason, { sweep }: Pick<Result, 'sweep'>): string | undefined {
  if (given.type === 'interrupted' && sweep.outcomes.map(({ seed }) => seed).join() === previewSeed)
    return 'The seed "preview" only tries the likeliest races, so it cannot pass by itself. Run all seeds, with enough time for them.';
  const reason = given as WebReason;
  if (reason.type === 'web/untested-routes') return untestedAdvice(reason.routes, sweep);
  if (reason.type === 'web/hidden-by-finding')
    return reason.hidden.every(({ isBlocked }) => isBlocked)
      ? 'skerry cannot get past that bug to look for others. Fix it, or remove the request that runs into it from the scenario, and list its route under leftOut.'
      : 'These seeds ran without skerry-accepted.yaml. Run them again with it, so that skerry goes on after an accepted finding.';
  if (reason.type === 'web/unknown-route')
    return `If a route was renamed or removed, ${initCommand(sweep)} updates the requests that it has learnt. Change your own ones by hand.`;
  if (reason.type === 'web/no-premise') {
    const steps = Array.from(
      { length: reason.requests },
      (_, at) => `{ request: ${at + 1}, succeeds: true }`,
    );
    return `If they did, as with a lost update, add this to the test: premise: [${steps.join(', ')}]. Otherwise, sweep the scenario with skerry run, and keep the finding again.`;
  }
  if (reason.type === 'web/never-worked' && reason.writes.length === 0)
    return `Add a request that writes. ${waiver}`;
  if (reason.type === 'web/never-changed') return varyingAdvice(reason.idleFields);
  return advice[reason.type];
}
