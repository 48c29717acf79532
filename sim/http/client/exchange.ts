/** Sends one HTTP request as a client would: with cookies, redirects, a time-out and retries. */

import type { ProgramClient } from '../../../protocols/clients.ts';
import { type Host, isRefused, isTimedOut, Refused, TimedOut } from '../../../protocols/host.ts';
import { type Answer, isServerFailure } from '../../check/index.ts';
import type { ServerChoice } from '../../engine/scenario/catalogue/server-choice.ts';
import type { ProcessHost } from '../../engine/world/programs/process-host.ts';
import { type Outgoing, parsed, type Received } from '../messages.ts';
import { find } from '../responses/captures.ts';
import { classify } from '../responses/classify.ts';
import type { CookieJar } from './cookies.ts';
import { redirectOf, redirectsMax } from './redirects.ts';
import { isLocalhost, type Replica, replicaMeantBy } from './replicas.ts';

export interface Sender {
  readonly host: Host<never>;
  readonly client: ProgramClient;
  readonly jar: CookieJar;
  readonly timeoutMs: number;
  /** The id of the operation to which the request belongs. It is not sent. */
  readonly operation?: string;
  /** Where to connect for a URL. Default: to whichever machine its name resolves to. */
  machineFor?(url: URL): string | undefined;
  /** Set if the client itself chooses where the request goes. */
  readonly replicas?: { readonly choice: ServerChoice; readonly all: readonly Replica[] };
}

export interface Retries {
  readonly count: number;
  /** The first attempt is given up after this time, as by a user with a bad connection. */
  readonly hangUpMs: number | undefined;
  /** Is called before a request is repeated that may have taken effect. */
  onRepeat(): void;
}

const hangUpMsMax = 30;
const backoffMs = 100;

/** Draws `Retries.hangUpMs`. */
export const drawHangUpMs = ({ random }: Pick<Host<never>, 'random'>): number | undefined =>
  random.below(3, 'impatient') === 2 ? 1 + random.below(hangUpMsMax, 'patience') : undefined;

/** What has become of a request. */
export interface Delivery {
  /** Undefined if there was none in time. */
  readonly response: Received | undefined;
  /** Why there was no response. */
  readonly error?: unknown;
}

/** Sends a request once. */
export const deliver = (sender: Sender, request: Outgoing): Promise<Delivery> =>
  send(sender, request).then(
    (response) => ({ response }),
    (error) => ({ response: undefined, error }),
  );

/** @throws Refused if no attempt has left this machine; another error if there is no response */
export async function sendWithRetries(
  sender: Sender,
  request: Outgoing,
  retries: Retries,
): Promise<Received> {
  const { clock } = sender.host;
  let isUnknown = false;
  for (let attempt = 0; ; attempt += 1) {
    const isLast = attempt === retries.count;
    const isImpatient = attempt === 0 && retries.hangUpMs !== undefined;
    if (isUnknown) retries.onRepeat();
    try {
      const received = await sendToReplica(sender, request, isImpatient ? retries.hangUpMs : undefined);
      if (!isServerFailure(received.answer.kind) || isLast) return received;
      isUnknown = true;
    } catch (error) {
      isUnknown ||= !isRefused(error);
      if (isLast) {
        const last = isUnknown ? new Error((error as Error).message, { cause: error }) : (error as Error);
        const { by } = error as Pick<Answer, 'by'>;
        const kind = isTimedOut(error) ? 'none' : 'disconnected';
        throw kind === 'none' && by === undefined
          ? last
          : Object.assign(last, { answer: { kind, ...(by && { by }) } });
      }
    }
    if (!isImpatient) await clock.sleep(backoffMs * (attempt + 1));
  }
}

/**
 * Like `send`, but chooses a replica if there are several, and follows a refusal to the leader that it names. Records the machine in `by`
 * on the answer or error, and reports the outcome to `choice`, which picks the next replica.
 */
async function sendToReplica(
  sender: Sender,
  request: Outgoing,
  abortAfterMs: number | undefined,
): Promise<Received> {
  const { choice, all = [] } = sender.replicas ?? {};
  if (choice === undefined || all.length < 2) return send(sender, request, abortAfterMs);
  const chosen = choice.next(all);
  const asked = all.filter(({ id }) => id === chosen);
  const by = () => (asked.at(-1)!.machine === undefined ? {} : { by: asked.at(-1)!.machine });
  const machineFor = (next: URL) => {
    const { url, machine } = asked.at(-1)!;
    if (next.host === new URL(url).host) return isLocalhost(next.hostname) ? undefined : machine;
    // A redirect names the leader.
    asked.push(replicaMeantBy(next.host, all) ?? asked.at(-1)!);
    return undefined;
  };
  // Report failures in reverse, so that the client moves on from the server that it first chose. Moving on from the last one could get it
  // redirected back there forever.
  const giveUp = () => {
    for (const { id } of asked.toReversed()) choice.failed(id);
  };
  try {
    for (;;) {
      const received = await send(
        { machineFor, ...sender },
        { ...request, url: asked.at(-1)!.url },
        abortAfterMs,
      );
      const leader = replicaMeantBy(leaderIn(received, request), all);
      if (leader !== undefined && !asked.includes(leader)) {
        asked.push(leader);
        continue;
      }
      const [first, last] = [asked[0]!.id, asked.at(-1)!.id];
      if (['success', 'missing', 'conflict'].includes(received.answer.kind)) {
        if (last !== first) choice.failed(first);
        choice.served(last);
      } else giveUp();
      return { ...received, answer: { ...by(), ...received.answer } };
    }
  } catch (error) {
    giveUp();
    throw Object.assign(error as Error, by());
  }
}

/** The leader that a response names. Only a rejection counts, since the request then had no effect and can safely be sent again. */
function leaderIn(response: Received, { model }: Outgoing): unknown {
  const isRefusal = response.answer.kind === 'rejected';
  return isRefusal && model?.leader !== undefined ? find(model.leader, response)?.[0]?.value : undefined;
}

/**
 * Sends a request, and rejects after the time-out. The connection is then usually left open, since that is the only way to learn whether
 * the response was late or never sent.
 * @param abortAfterMs hangs up after this time instead
 * @throws Refused if the request has not left this machine; another error if there is no response
 */
function send(sender: Sender, request: Outgoing, abortAfterMs?: number): Promise<Received> {
  const { clock, random } = sender.host;
  const controller = new AbortController();
  let isLate = false;
  return new Promise((resolve, reject) => {
    const giveUp = (why: string, hangsUp: boolean) => {
      isLate = true;
      stopWaiting();
      reject(new TimedOut(why));
      if (hangsUp) controller.abort();
    };
    const timer = clock.after(abortAfterMs ?? sender.timeoutMs, () =>
      giveUp('no response in time', abortAfterMs !== undefined || random.below(4, 'hangs up') === 3),
    );
    const host = sender.host as ProcessHost;
    const forget = host.run?.cancellableCalls.add(host, () => giveUp('cancelled', true));
    const stopWaiting = () => {
      timer.cancel();
      forget?.();
    };
    follow(sender, request, controller.signal, () => isLate)
      .then(resolve, reject)
      .finally(stopWaiting);
  });
}

/**
 * Follows redirects one at a time, because each may set cookies. Unlike `fetch`, it takes a redirect after a write as the response,
 * since the page that it leads to is another read.
 */
async function follow(
  sender: Sender,
  request: Outgoing,
  signal: AbortSignal,
  isLate: () => boolean,
): Promise<Received> {
  const { host, client, jar, operation } = sender;
  const { method, body } = request;
  let url = new URL(request.url);
  let changesCookies = false;
  for (let redirects = 0; ; redirects += 1) {
    const cookie = [request.headers.cookie, jar.header(url, host.clock.now())].filter(Boolean).join('; ');
    const headers = { ...request.headers, ...(cookie !== '' && { cookie }) };
    const machine = sender.machineFor?.(url);
    const init = { method, headers, signal, operation, machine, ...(body !== undefined && { body }) };
    const response = await client.fetch(url.href, { redirect: 'manual', ...init }).catch((error) => {
      const { code } = (error as { readonly cause?: { readonly code?: string } }).cause ?? {};
      throw redirects === 0 && (code === 'ECONNREFUSED' || code === 'ENOTFOUND') ? new Refused(code) : error;
    });
    const [{ status }, bytes] = [response, await bytesOf(response, sender)];
    for (const header of isLate() ? [] : response.headers.getSetCookie()) {
      if (jar.store(header, url, host.clock.now(), sender.operation)) changesCookies = true;
    }
    const location = redirectOf(response);
    const isFollowed = method === 'GET' || status === 307 || status === 308;
    if (location === null || !isFollowed || redirects === redirectsMax || isLate()) {
      const text = new TextDecoder().decode(bytes);
      const content = { status, headers: response.headers, text, body: parsed(text) };
      const answer = classify(request, content, redirects > 0 ? url : undefined);
      return { bytes, answer, changesCookies, ...content };
    }
    url = new URL(location, url);
  }
}

/** Reads the body of a response. An event stream never ends, so only its first chunk is read, if that arrives within half the time-out. */
async function bytesOf(response: Response, { host, timeoutMs }: Sender): Promise<Received['bytes']> {
  const isEndless = response.headers.get('content-type')?.startsWith('text/event-stream');
  if (!isEndless || response.body === null) return new Uint8Array(await response.arrayBuffer());
  const reader = response.body.getReader();
  const first = await Promise.race([reader.read(), host.clock.sleep(timeoutMs / 2)]);
  await reader.cancel();
  return new Uint8Array(first?.value ?? []);
}

const connectMs = 100;
/** Programs may take this long to start. */
export const startMs = 60_000;

/** Resolves with whether a program listens at the address of a URL within `startMs`. */
export async function listens({ host, client }: Sender, address: string): Promise<boolean> {
  const { hostname, port, protocol } = new URL(address);
  const untilMs = host.clock.elapsed() + startMs;
  while (host.clock.elapsed() < untilMs) {
    const connection = await client
      .connect(Number(port || (protocol === 'https:' ? 443 : 80)), hostname)
      .catch(() => undefined);
    connection
      ?.on('error', () => {})
      .resume()
      .end();
    if (connection !== undefined) return true;
    await host.clock.sleep(connectMs);
  }
  return false;
}
