/** Crashes and hangs in words. Each sentence says what happens to which requests, and adds a detail after a semicolon. */

import { endingText } from '../../sim/engine/verdict/fatal-errors.ts';
import type { Crash, HangEvidence, InvolvedRequest } from '../../sim/http/evidence.ts';
import { counted } from '../numbers.ts';
import type { Headline } from './anomalies/headline.ts';
import { listed } from './faults.ts';
import { packageRelativeText } from './locations.ts';

const routesMax = 3;

/** `two POST /checkout`, `POST /checkout and DELETE /cart`, `12 requests`. */
export function routesText(requests: readonly Pick<InvolvedRequest, 'route'>[]): string {
  const routes = [...new Set(requests.map(({ route }) => route))];
  if (routes.length > routesMax) return counted(requests.length, 'request');
  return listed(
    routes.map((route) => {
      const { length } = requests.filter((request) => request.route === route);
      return length === 1 ? route : `${['two', 'three'][length - 2] ?? length} ${route}`;
    }),
  );
}

const occasions: Readonly<Record<NonNullable<Crash['occasion']>, string>> = {
  start: 'before it has served a request',
  fault: 'after a fault',
  disconnect: 'after a lost connection',
  delay: 'after a late reply',
  mock: 'after a fault of a mock',
};

export const crashHeadline = (crash: Crash): Headline => ({
  name: 'Crash',
  sentence: `${circumstancesOf(crash)}; ${crashDetail(crash)}`,
});

function circumstancesOf({ host, request, alongside, occasion }: Crash): string {
  if (occasion !== undefined || request === undefined) {
    const during = [request ?? alongside].flat();
    const when = occasion === undefined ? 'outside of any request' : occasions[occasion];
    return `the application on ${host} crashes ${when}${during.length > 0 ? `, during ${routesText(during)}` : ''}`;
  }
  if (alongside.length === 0)
    return `${request.route} crashes the application${request.isAnswered ? ' after its response' : ''}, with no other request under way`;
  return `${routesText([request, ...alongside])} at once crash the application`;
}

function crashDetail({ host, error, exitStatus, lines: [line] }: Crash): string {
  const what =
    exitStatus === undefined
      ? endingText(String(error))
      : `exited with status ${exitStatus}${error === undefined ? ', and nothing restarts it' : ` after ${error}`}`;
  return `${host} ${what.replace(/\.$/, '')}${line === undefined ? '' : ` (${packageRelativeText(line)})`}`;
}

export function hangHeadline(evidence: HangEvidence): Headline {
  const { waitsFor, host, peer, request, holders, alongside = [] } = evidence;
  if (waitsFor === 'second connection') {
    const requests = holders.filter(({ operation }) => operation !== undefined);
    const who =
      requests.length > 1 ? `${routesText(requests)} at once hang` : `a single ${request.route} hangs`;
    return {
      name: 'Pool deadlock',
      sentence: `${who} the application; the pool of ${host} has ${counted(holders.length, 'connection')} to ${peer}, and ${request.route} waits for another one before it gives its own back`,
    };
  }
  if (waitsFor === 'each other')
    return {
      name: 'Hang',
      sentence: `in a burst of ${request.route}, all requests wait within ${host}; no statement or call is under way, and none of them gets on until one times out`,
    };
  const stuck = 1 + alongside.filter(({ isAnswered }) => !isAnswered).length;
  const who =
    alongside.length === 0
      ? `${request.route} is`
      : alongside.every(({ route }) => route === request.route)
        ? `of ${routesText([request, ...alongside])} at once, ${stuck === 1 ? 'one is' : `${stuck} are`}`
        : `${request.route}, sent together with ${routesText(alongside)}, is`;
  return {
    name: waitsFor === 'half-open' ? 'Hang on a half-open connection' : 'Hang',
    sentence: `${who} never answered; ${alongside.length > 0 ? 'the request' : 'it'} waits for ever ${awaitedText(evidence)}`,
  };
}

/** `on connection db#2 for a lock that POST /refunds holds on db#1, even after its own response`. */
function awaitedText({ waitsFor, host, peer, request, connection, holders }: HangEvidence): string {
  const place = connection === undefined ? `a connection to ${peer}` : `connection ${peer}#${connection}`;
  const [holder] = holders;
  const routes = [...new Set(holders.map(({ route }) => route))].join(' and ');
  const isSelf = holder?.operation === request.operation;
  const other =
    holder?.operation === undefined
      ? 'work in the background'
      : `${holder.route === request.route ? 'an earlier ' : ''}${holder.route}`;
  const although = holder?.isAbandoned
    ? ', which its program has lost'
    : holder?.hasAnswered
      ? ', even after its own response'
      : '';
  switch (waitsFor) {
    case 'lock':
      return `on ${place} for a lock that ${isSelf ? 'the same request' : other} holds on ${peer}#${holder?.connection}${although}`;
    case 'half-open':
      return `for a reply on ${place}, which ${peer} has forgotten`;
    case 'reply':
      return `for a reply on ${place}`;
    case 'pool':
      return `for a free connection in the pool of ${host}; ${routes || 'the program'} keeps ${counted(holders.length, 'connection')}`;
    default:
      return `within ${host}, with no statement or call under way`;
  }
}
