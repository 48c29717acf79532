/** Checks that apply to any HTTP program: requests get answered, and shutdowns are graceful. */

import { duration } from '../../protocols/options.ts';
import { atTheEnd, failed, passed, type Violation } from '../check/index.ts';
import { failedForGood } from '../check/verdict.ts';
import { throughout } from '../engine/scenario/catalogue/check-timing.ts';
import type { Check, FinishedRun } from '../engine/scenario/catalogue/content.ts';
import { withOptions } from '../engine/scenario/catalogue/with-options.ts';
import { isClient } from '../engine/scenario/hosts.ts';
import { type OpenRequests, openRequestsView } from '../programs/open-requests.ts';
import { afterSignal, gracefulShutdown, judgeDeployments, meetsDeployment } from './deployments.ts';

const requestsIn = (state: unknown) =>
  openRequestsView.of((state as { readonly http?: unknown } | undefined)?.http);

/** An open request of a machine. */
interface Open {
  /** What the machine has not done yet. It changes whenever the response makes progress. */
  readonly what: string;
  /** When it last made progress. */
  readonly sinceUs: number;
}

/** The open requests of a machine, each with what it has not done yet. */
function openIn(state: unknown): (readonly [request: string, what: string])[] {
  const { waiting = [], unanswered = [], unfinished = [] } = requestsIn(state) ?? {};
  return [
    ...unanswered.map((request) => [request, `has not answered a request: ${request}`] as const),
    ...unfinished.map(
      ({ request, bytes }) =>
        [request, `has not finished a response: ${request}, after ${bytes} bytes on its connection`] as const,
    ),
    ...waiting.map((request) => [request, `is still waiting for a response: ${request}`] as const),
  ];
}

/**
 * A long grace period for `requests-answered`: longer than TCP's keep-alive takes to notice a dead peer, but shorter than the five minutes
 * after which `fetch` gives up.
 */
export const patientAnswers = { 'requests-answered': { grace: 180_000 } };

export const answersRequests = withOptions(
  {
    within: duration(3000, 'The maximum time to wait for a response, or between two parts of a response.'),
    grace: duration(
      0,
      'How long the run waits for requests that are still open when its recovery phase ends, if that is longer. Ordinary programs get three minutes, unless you set options on the check.',
    ),
  },
  ({ within, grace: graceMs }) =>
    atTheEnd(
      'requests-answered',
      'Once faults are over, every HTTP request gets a complete response, unless the caller disconnects.',
      () => {
        const hosts = new Map<string, ReadonlyMap<string, Open>>();

        return {
          observe({ host, atUs, state }) {
            if (isClient(host)) return;
            const before = hosts.get(host);
            const open = openIn(state).map(([request, what]): [string, Open] => {
              const known = before?.get(request);
              return [request, known?.what === what ? known : { what, sinceUs: atUs }];
            });
            if (open.length > 0 || before !== undefined) hosts.set(host, new Map(open));
          },
          judge(_, healed, { nowUs, plannedEndUs }) {
            // Later requests are ignored, or a run with long requests would never end.
            const isDue = ({ sinceUs }: Open) => sinceUs <= plannedEndUs;
            const violations = [...hosts].flatMap(([host, open]): Violation[] => {
              const { what, sinceUs } = [...open.values()].find(isDue) ?? {};
              if (sinceUs === undefined || healed?.has(host) === false) return [];
              const message = `after ${((nowUs - sinceUs) / 1_000_000).toFixed(1)} s, ${host} ${what}`;
              return [{ check: 'requests-answered', message, about: { hosts: [host], sinceUs: [sinceUs] } }];
            });
            if (violations.length === 0) return passed;
            const late = violations.filter(
              ({ about }) => graceMs === 0 && about.sinceUs![0]! < nowUs - within * 1000,
            );
            return late.length > 0 ? failedForGood(...late) : failed(...violations);
          },
        };
      },
    ),
  ({ within, grace }) => ({
    class: 'liveness',
    due: ['quiet'],
    timeoutMs: Math.max(Number(within), Number(grace)),
  }),
);

type Shutdown = NonNullable<FinishedRun['shutdowns']>[number];

/** A shutdown disturbed by a fault may drop requests once it has waited this long, since the fault may have delayed them. */
const timeoutUs = 1_000_000;

/** The requests that a program had accepted, and whose callers still waited when it closed their connections. */
function cutOffBy({ before, after, wasKilled }: Shutdown): string[] {
  const [first, last] = [requestsIn(before), requestsIn(after)];
  const open = ({ unanswered = [], unfinished = [] }: Partial<OpenRequests> = {}) => [
    ...unanswered,
    ...unfinished.map(({ request }) => request),
  ];
  // If the program was killed, ignore requests that arrived after the shutdown began, since they have not had the whole grace period.
  const left = open(last).filter((request) => !wasKilled || open(first).includes(request));
  const dropped = (last?.dropped ?? []).filter((request) => !first?.dropped?.includes(request));
  return [...dropped, ...left];
}

export const shutsDownGracefully: Check = {
  name: gracefulShutdown,
  about:
    'A program finishes the HTTP requests that it has accepted before it exits, and a deployment behind a load balancer fails no request.',
  kind: 'history',
  timing: throughout,
  hasSubject: ({ shutdowns = [], forwarded = [] }) => shutdowns.length > 0 || forwarded.some(meetsDeployment),
  judge({ shutdowns = [], forwarded = [], history }) {
    const seenByClients = judgeDeployments(forwarded, history);
    if (seenByClients.verdict === 'failed') return seenByClients;
    for (const shutdown of shutdowns) {
      const { host, fromUs, toUs, wasKilled, isDisturbed } = shutdown;
      const [request, ...others] = cutOffBy(shutdown);
      if (request === undefined || (isDisturbed && toUs - fromUs >= timeoutUs)) continue;
      const more = others.length === 0 ? '' : ` and ${others.length} more`;
      return failed({
        check: gracefulShutdown,
        message: `${host} ${wasKilled ? 'was killed' : 'exited'} ${afterSignal(toUs - fromUs)}, without finishing ${request}${more}`,
        about: { hosts: [host], sinceUs: [fromUs] },
        atUs: toUs,
        evidence: { type: 'deployment', mistake: wasKilled ? 'slow shutdown' : 'unfinished request' },
      });
    }
    return seenByClients;
  },
};
