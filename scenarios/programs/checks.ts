/** What is guaranteed for all programs, whatever they do. */
import { duration } from '../../protocols/options.ts';
import { atTheEnd, exposing, failed, passed, type Violation } from '../../sim/check/index.ts';
import { withOptions } from '../general/with-options.ts';

/** What programs expose about HTTP requests without a response: those that they have sent, and those that they have received. */
interface Exposed {
  readonly http: { readonly waiting: readonly string[]; readonly unanswered: readonly string[] };
}

const httpUser = exposing<Exposed>('http');

/** What a machine has not done yet, with the time at which each was first seen. */
type Waiting = ReadonlyMap<string, number>;

export const answersRequests = withOptions(
  {
    within: duration(3000, 'The longest time for one response.'),
  },
  ({ within }) =>
    atTheEnd('requests-answered', 'Once faults are over, every HTTP request gets a response.', () => {
      const hosts = new Map<string, Waiting>();

      return {
        observe({ host, atUs, state }) {
          const { waiting: sent = [], unanswered = [] } = httpUser(state)?.http ?? {};
          const waiting = [
            ...sent.map((request) => `still waits for a response: ${request}`),
            ...unanswered.map((request) => `has not answered a request: ${request}`),
          ];
          const before = hosts.get(host);
          if (waiting.length === 0 && before === undefined) return;
          hosts.set(host, new Map(waiting.map((request) => [request, before?.get(request) ?? atUs])));
        },
        judge(nowUs) {
          const violations = [...hosts].flatMap(([host, waiting]) =>
            [...waiting].flatMap(([what, sinceUs]): Violation[] => {
              if (nowUs - sinceUs <= within * 1000) return [];
              const seconds = ((nowUs - sinceUs) / 1_000_000).toFixed(1);
              const message = `after ${seconds} s, ${host} ${what}`;
              return [{ check: 'requests-answered', message, about: { hosts: [host] } }];
            }),
          );
          return violations.length === 0 ? passed : failed(...violations);
        },
      };
    }),
);
