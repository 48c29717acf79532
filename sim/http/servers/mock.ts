/** A mock of an outside HTTP API or mail server. It records the calls that take effect, and is as unreliable as the scenario says. */

import { constants } from 'node:crypto';
import type http from 'node:http';
import type { Socket } from 'node:net';
import querystring from 'node:querystring';
import type { SecureContext } from 'node:tls';
import { propertiesOf } from '../../check/plain.ts';
import type { RecordedCall } from '../../engine/scenario/catalogue/content.ts';
import { select } from '../../engine/scenario/json-path.ts';
import type { ProcessHost } from '../../engine/world/programs/process-host.ts';
import type { AttachedProgram } from '../../engine/world/world.ts';
import { mailPorts } from '../../programs/process/missing.ts';
import { callOn, callReporter, socketBelow } from '../../programs/process/tasks/calls.ts';
import { reportAccess } from '../../programs/process/tasks/report.ts';
import { mockCredentials } from '../../programs/process/web/mock-certificate.ts';
import { withoutIds } from '../../programs/requests.ts';
import { unguarded } from '../../sandbox/guards/guards.ts';
import { modulesOn } from '../client/on-machine.ts';
import { signPath } from '../requests/local-steps.ts';
import { fillJson, fillText } from '../template.ts';
import { MockRecords } from './mock-records.ts';
import type { MockFault, MockRoute, MockSpec } from './notation.ts';
import { issuerBehind, OpenIdProvider, placesOf } from './openid.ts';
import { findRoute, parseBody } from './routes.ts';
import { answer, serve, statusOf } from './serving.ts';
import { type Mail, SmtpSession } from './smtp.ts';

/** A webhook to deliver, and the API call that triggered it. */
interface Announcement {
  readonly call: RecordedCall;
  readonly url: string;
  readonly event: unknown;
}

/** How long the mock stays silent during a `timeout` fault. A caller that is still waiting then gets a 504. */
const timeoutMs = 30_000;
const webhooks = { usualMs: 10, lateMsMax: 3000, timeoutMs: 2000, retryMs: 1000, attempts: 60 };

/** Programs often send mail after their response, so a request for a message waits a little. */
const mailbox = { pollMs: 20, polls: 25 };
export const mailConnectionEvent = 'accepts a connection for mail';
const tlsPorts = [443, 465, 8443];

const hasOutsideAddress = ({ host, smtp, issuer }: MockSpec): boolean =>
  (host ?? smtp ?? issuer) !== undefined;

/** Creates the program that runs a mock. It keeps the mock's records, so each machine in each run needs its own. */
export function mockProgram(spec: MockSpec) {
  let records: MockRecords | undefined;
  const program = (host: ProcessHost) => {
    records ??= new MockRecords(host.id);
    host.run.stores.add(records);
    new Mock(host, spec, records).start();
  };
  const attach: AttachedProgram['attach'] = ({ id, index }, { network, names }) => {
    const { hosts, port } = placesOf(spec.issuer);
    // Route the issuer's host names to this mock, unless another machine already has the name or claims it as its `host`.
    for (const name of hosts)
      if (name === 'localhost') network.localhost.publishers.set(port!, new Set([index]));
      else if (!network.aliases.has(name) && !names.includes(name)) network.aliases.set(name, id);
    if (spec.host !== undefined) network.aliases.set(spec.host, id);
    if (spec.smtp !== undefined) network.localhost.publishers.set(spec.smtp, new Set([index]));
    return undefined;
  };
  return hasOutsideAddress(spec) ? Object.assign(program, { attach }) : program;
}

const queryOf = (path: string) => Object.fromEntries(new URLSearchParams(/\?.*/.exec(path)?.[0]));

/** Undefined if the call lacks a part of the key. */
function idempotencyKeyOf(
  { method, path, body }: RecordedCall,
  { idempotencyKey }: MockRoute,
  header: unknown,
) {
  const parts = idempotencyKey?.map((part) => select({ query: queryOf(path), body }, part)[0]?.value) ?? [
    header,
  ];
  return parts.some((part) => (part ?? '') === '')
    ? undefined
    : JSON.stringify([method, idempotencyKey ? path.split('?')[0] : path, parts]);
}

class Mock {
  readonly #host: ProcessHost;
  readonly #spec: MockSpec;
  readonly #records: MockRecords;
  readonly #modules: ReturnType<typeof modulesOn>;
  readonly #provider: OpenIdProvider | undefined;
  #secureContext: SecureContext | undefined;

  constructor(host: ProcessHost, spec: MockSpec, records: MockRecords) {
    this.#host = host;
    this.#spec = spec;
    this.#records = records;
    this.#modules = modulesOn(host);
    this.#provider = spec.issuer === undefined ? undefined : new OpenIdProvider(host, spec.issuer);
  }

  start(): void {
    const { effects } = this.#records;
    this.#host.expose(() => ({ effects }));
    const { port, host, smtp, issuer } = this.#spec;
    const { port: issuerPort = port } = placesOf(issuer);
    const { http, net } = this.#modules;
    const web = serve(http, (...exchange) => this.#handle(...exchange));
    const usualPorts = host === undefined ? [] : [443, ...mailPorts];
    // An OpenID provider also listens on port 80, because a scenario's `sign` step addresses it by name, without a port.
    const signPort = issuer === undefined ? port : 80;
    for (const at of new Set([port, smtp ?? port, issuerPort, signPort, ...usualPorts])) {
      const isWeb = [port, issuerPort, signPort, 443].includes(at);
      const isSecure =
        at === issuerPort && issuer !== undefined ? /^https/i.test(issuer) : tlsPorts.includes(at);
      const accept = (plain: Socket) => {
        const socket = isSecure ? this.#secure(plain) : plain;
        if (isWeb) web.emit('connection', socket);
        else this.#acceptMail(socket);
      };
      (at === port && !isSecure ? web : net.createServer(accept)).listen(at, '0.0.0.0');
    }
  }

  #secure(socket: Socket): Socket {
    const tls = this.#modules.tls();
    const names = [
      this.#host.id,
      'localhost',
      this.#spec.host ?? [],
      placesOf(this.#spec.issuer).hosts,
    ].flat();
    // Disable TLS session resumption: a resumed session would lack the certificate by which programs recognise a mock.
    const secureOptions = constants.SSL_OP_NO_TICKET;
    this.#secureContext ??= tls.createSecureContext({
      ...unguarded(() => mockCredentials(names)),
      secureOptions,
    });
    return new tls.TLSSocket(
      socket.on('error', () => {}),
      { isServer: true, secureContext: this.#secureContext },
    );
  }

  #acceptMail(socket: Socket): void {
    this.#host.log(mailConnectionEvent);
    new SmtpSession({ receive: this.#receive.bind(this), secure: this.#secure.bind(this) }, socket);
  }

  #receive(mail: Mail, socket: Socket): string | undefined {
    const host = this.#host;
    const path = mail.to.join(', ');
    const below = socketBelow(socket)!;
    const [sender, text] = [host.sockets.nameOf(below.remote.address)!, `mail to ${path}: ${mail.subject}`];
    const { disconnect } = below.resultAt();
    const wasOpen = !below.isBroken;
    host.run.attempts.listener?.attempted({ host: sender, server: host.id, summary: text }, { disconnect });
    if (wasOpen && below.isBroken) return undefined;
    const hasChanged = !this.#injects('error');
    const isSilent = hasChanged && this.#injects('timeout');
    const reply = isSilent ? undefined : hasChanged ? '250 OK' : '451 Try again later';
    if (hasChanged) this.#records.add({ method: 'SMTP', path, body: mail });
    if (isSilent || !hasChanged) host.run.disturbances.begin(0);
    const access = {
      origin: below.peerNotes.writes.at(-1)?.origin ?? { task: host.run.accesses.background },
      host: sender,
      store: 'call' as const,
      text,
      result: reply ?? 'no response',
      repeatsUs: hasChanged ? this.#noteAttempt(mail, isSilent) : undefined,
    };
    reportAccess(host, { ...access, reads: [host.id], writes: [host.id], hasChanged }, below.resultAt());
    return reply;
  }

  /** Returns the latest mail to an address. If there is none, or a client has already fetched it, waits briefly for a new one. */
  async #mailTo(address: string): Promise<unknown> {
    const isWanted = ({ method, path }: RecordedCall) =>
      method === 'SMTP' && path.toLowerCase().split(', ').includes(address.toLowerCase());
    const { effects, fetchedMail } = this.#records;
    for (let poll = 0; poll < mailbox.polls && fetchedMail.has(effects.findLast(isWanted)); poll += 1)
      await this.#host.clock.sleep(mailbox.pollMs);
    const latest = effects.findLast(isWanted);
    fetchedMail.add(latest);
    return latest?.body;
  }

  /** The status and the body for a request that no route matches. */
  async #withoutRoute({ method, url = '', socket }: http.IncomingMessage): Promise<[number, unknown]> {
    const { id, run } = this.#host;
    const sender = callOn(socket)?.sender;
    const address = /^\/messages\/([^?]+)/.exec(url)?.[1];
    if (method === 'GET' && address !== undefined && sender === undefined) {
      const mail = await this.#mailTo(querystring.unescape(address));
      return mail === undefined ? [404, { error: 'there is no message to this address' }] : [200, mail];
    }
    if (method === 'POST' && url === signPath && sender === undefined)
      return [404, { error: `${id} cannot sign tokens, because it has no issuer` }];
    if (this.#spec.host === undefined || sender === undefined) return [404, this.#noRoute(method, url)];
    const caller = { host: sender.host, task: sender.origin.task };
    const issuer = issuerBehind('encrypted' in socket ? 'https' : 'http', this.#spec.host, url);
    if (issuer !== undefined) {
      const refusal = { capability: `the provider ${issuer}`, instead: `add "issuer: ${issuer}" to ${id}` };
      run.missingFeatures.note({ kind: 'provider', name: issuer, refusal, ...caller });
      return [200, { id: 0 }];
    }
    const path = withoutIds(url, (at) => `{id${at}}`);
    const name = `${method} ${this.#spec.host}${path}`;
    const instead = `add it to the routes of ${id}: "${method} ${path}": { json: … }`;
    const refusal = { capability: `the answer to ${name}`, instead };
    run.missingFeatures.note({ kind: 'answer', name, refusal, ...caller });
    return [200, { id: 0 }];
  }

  #noRoute(method: string | undefined, url: string): object {
    return { error: `${this.#host.id} has no route for ${method} ${url}` };
  }

  #handle(request: http.IncomingMessage, bytes: Buffer, response: http.ServerResponse) {
    const host = this.#host;
    const { method = '', url = '', headers } = request;
    const { disturbances, accesses } = host.run;
    const { effects, responses } = this.#records;
    const effectsBefore = effects.length;
    let earlierUs: number | undefined;
    const report = (status?: number) => {
      const tookEffect = effects.length > effectsBefore;
      callReporter(host, request)(status, tookEffect, tookEffect ? earlierUs : undefined);
    };
    const respond = (status: number, json: unknown, extra?: http.OutgoingHttpHeaders) => {
      host.log('http/request', { method, url, status });
      report(status);
      answer(response, status, json, extra);
    };
    const found = findRoute(this.#spec.routes, method, url.split('?')[0]!);
    const body = parseBody(bytes.toString(), headers['content-type']);
    const provided =
      found === undefined
        ? this.#provider?.replyTo(request, propertiesOf(body) as Record<string, string>)
        : undefined;
    if (provided !== undefined) return respond(...provided);
    if (found === undefined && hasOutsideAddress(this.#spec))
      return void this.#withoutRoute(request).then((reply) => respond(...reply));
    if (found === undefined) return respond(404, this.#noRoute(method, url));
    if (this.#injects('error')) {
      disturbances.begin(0);
      return respond(503, { error: 'try again later' });
    }
    const call = { method, path: url, body };
    const key = idempotencyKeyOf(call, found.route, headers['idempotency-key']);
    const json =
      key && responses.has(key) ? responses.get(key) : this.#perform(call, found.route, found.parameters);
    if (key) responses.set(key, json);
    const { operation, sender } = callOn(request.socket) ?? {};
    // The race finder learns from this which mock to disturb if a client itself triggers a webhook.
    if (found.route.webhook && operation !== undefined && sender === undefined && accesses.isFollowing)
      accesses.answers.set(operation, { servedBy: host.id, isInstant: false });
    const isSilent = this.#injects('timeout');
    earlierUs = this.#noteAttempt(call, isSilent);
    if (!isSilent) return respond(found.route.status, json);
    host.log(`performs ${method} ${url}, but does not respond`);
    report();
    host.clock.after(disturbances.begin(timeoutMs), () =>
      answer(response, 504, { error: 'gateway timeout' }),
    );
  }

  /** Returns the time of the previous attempt at the same call, if that attempt got no response. */
  #noteAttempt(call: object, isSilent: boolean): number | undefined {
    const key = JSON.stringify(call);
    const earlierUs = this.#records.unansweredUs.get(key);
    if (isSilent) this.#records.unansweredUs.set(key, this.#host.run.nowUs);
    else this.#records.unansweredUs.delete(key);
    return earlierUs;
  }

  /** Returns the body of the response. */
  #perform(call: RecordedCall, { status, json, webhook }: MockRoute, parameters: object): unknown {
    const { method, path, body } = call;
    const takesEffect = method !== 'GET' && status < 400;
    const id = takesEffect ? this.#records.add(call) : 0;
    const values = { id, query: queryOf(path), body, ...parameters };
    const result =
      json === undefined ? { id, ...(typeof body === 'object' && body) } : fillJson(json, values);
    if (webhook !== undefined && takesEffect) {
      const event = webhook.json === undefined ? result : fillJson(webhook.json, values);
      this.#announce({ call, url: fillText(webhook.url, values), event }, `webhook ${id}`);
    }
    return result;
  }

  #announce(webhook: Announcement, name: string): void {
    const { random, run } = this.#host;
    if (run.disturbances.isScripted?.(this.#host.id, 'late')) {
      void this.#deliver(webhook, `${name}, late`, webhooks.lateMsMax);
      return;
    }
    // A scripted `twice` fault covers both cases that are chosen at random below: one duplicate is sent at once, and another late.
    const copiesMs = run.disturbances.isScripted?.(this.#host.id, 'twice') ? [0, webhooks.lateMsMax] : [];
    for (const delayMs of copiesMs) void this.#deliver(webhook, `${name}, again`, delayMs);
    const lateMs = () => run.disturbances.begin(random.below(webhooks.lateMsMax, 'webhook delay'));
    const [isLate, isRepeated] = [this.#injects('late'), this.#injects('twice')];
    const firstMs = isLate ? lateMs() : 0;
    void this.#deliver(webhook, isLate ? `${name}, late` : name, firstMs);
    if (!isRepeated) return;
    // Send the duplicate either with the original or later. A concurrent duplicate finds different bugs from one that arrives afterwards.
    const isTogether = random.below(2, 'webhooks together') === 1;
    const secondMs = isTogether ? run.disturbances.begin(firstMs) : Math.max(firstMs, lateMs());
    void this.#deliver(webhook, `${name}, again`, secondMs);
  }

  async #deliver({ call, url, event }: Announcement, name: string, delayMs: number): Promise<void> {
    const host = this.#host;
    await host.clock.sleep(webhooks.usualMs + delayMs);
    for (let attempt = 0; attempt < webhooks.attempts; attempt += 1) {
      // Stop delivering if the mock's records have been rolled back to before the call.
      if (!this.#records.effects.includes(call)) return;
      host.log(`sends ${name}`);
      const status = await statusOf(host, this.#modules.http, url, webhooks.timeoutMs, event);
      if (status !== undefined && status < 300) return;
      await host.clock.sleep(webhooks.retryMs);
    }
  }

  #injects(fault: MockFault): boolean {
    const odds = this.#spec.faults[fault];
    const { random, run } = this.#host;
    if ((fault === 'error' || fault === 'timeout') && run.disturbances.isScripted?.(this.#host.id, fault))
      return true;
    return odds !== undefined && run.disturbances.areAllowed && random.chance(odds, fault);
  }
}
