/** A mock of an outside HTTP API. It records the calls that take effect, and is as unreliable as the scenario says. */

import type http from 'node:http';
import { callReporter } from '../../process/tasks/calls.ts';
import type { RecordedCall } from '../../scenario/content.ts';
import type { ProcessHost } from '../../world/process-host.ts';
import { modulesOn } from '../client/on-machine.ts';
import { fillJson, fillText } from '../template.ts';
import type { MockFault, MockSpec, Route } from './notation.ts';
import { findRoute, parseBody } from './routes.ts';
import { answer, type Http, serve, statusOf } from './serving.ts';

/** What outlasts a restart of its machine. */
interface Records {
  /** Part of the final state with `model: self`. */
  readonly effects: RecordedCall[];
  /** The bodies of responses, by route and idempotency key. */
  readonly responses: Map<string, unknown>;
}

/** A caller without a time limit gets 504 after this time. */
const timeoutMs = 30_000;
const webhooks = { usualMs: 10, lateMsMax: 3000, timeoutMs: 2000, retryMs: 1000, attempts: 60 };

/** The program of one machine in one run. */
export function mockProgram(spec: MockSpec) {
  const records: Records = { effects: [], responses: new Map() };
  return (host: ProcessHost) => new Mock(host, spec, records).start();
}

class Mock {
  readonly #host: ProcessHost;
  readonly #spec: MockSpec;
  readonly #records: Records;
  readonly #http: Http;

  constructor(host: ProcessHost, spec: MockSpec, records: Records) {
    this.#host = host;
    this.#spec = spec;
    this.#records = records;
    this.#http = modulesOn(host).http;
  }

  start(): void {
    const { effects } = this.#records;
    this.#host.expose(() => ({ effects }));
    serve(this.#http, (...exchange) => this.#handle(...exchange)).listen(this.#spec.port, '0.0.0.0');
  }

  #handle(request: http.IncomingMessage, bytes: Buffer, response: http.ServerResponse) {
    const host = this.#host;
    const { method = '', url = '', headers } = request;
    const { disturbances } = host.run;
    const { effects, responses } = this.#records;
    const effectsBefore = effects.length;
    const report = (status?: number) => callReporter(host, request)(status, effects.length > effectsBefore);
    const respond = (status: number, json: unknown) => {
      host.log('http/request', { method, url, status });
      report(status);
      answer(response, status, json);
    };
    const found = findRoute(this.#spec.routes, method, url.split('?')[0]!);
    if (found === undefined) return respond(404, { error: `${host.id} has no route for ${method} ${url}` });
    if (this.#strikes('error')) {
      disturbances.begin(0);
      return respond(503, { error: 'try again later' });
    }
    const key = headers['idempotency-key'] && `${method} ${url} ${headers['idempotency-key']}`;
    const call = { method, path: url, body: parseBody(bytes.toString(), headers['content-type']) };
    const json =
      key && responses.has(key) ? responses.get(key) : this.#perform(call, found.route, found.parameters);
    if (key) responses.set(key, json);
    if (!this.#strikes('timeout')) return respond(found.route.status, json);
    host.log(`performs ${method} ${url}, but does not respond`);
    report();
    host.clock.after(disturbances.begin(timeoutMs), () =>
      answer(response, 504, { error: 'gateway timeout' }),
    );
  }

  /** Returns the body of the response. */
  #perform(call: RecordedCall, { status, json, webhook }: Route, parameters: object): unknown {
    const { method, path, body } = call;
    const { effects } = this.#records;
    const takesEffect = method !== 'GET' && status < 400;
    if (takesEffect) effects.push(call);
    const id = takesEffect ? effects.length : 0;
    const query = Object.fromEntries(new URLSearchParams(/\?.*/.exec(path)?.[0]));
    const values = { id, query, body, ...parameters };
    const result =
      json === undefined ? { id, ...(typeof body === 'object' && body) } : fillJson(json, values);
    if (webhook !== undefined && takesEffect) {
      const event = webhook.json === undefined ? result : fillJson(webhook.json, values);
      this.#announce(fillText(webhook.url, values), event, `webhook ${id}`);
    }
    return result;
  }

  #announce(url: string, event: unknown, name: string): void {
    const { random, run } = this.#host;
    const lateMs = () => run.disturbances.begin(random.below(webhooks.lateMsMax, 'webhook delay'));
    const [isLate, isRepeated] = [this.#strikes('late'), this.#strikes('twice')];
    const firstMs = isLate ? lateMs() : 0;
    void this.#deliver(url, event, isLate ? `${name}, late` : name, firstMs);
    if (!isRepeated) return;
    // Two copies that arrive together are another case than one that is already known.
    const isTogether = random.below(2, 'webhooks together') === 1;
    const secondMs = isTogether ? run.disturbances.begin(firstMs) : Math.max(firstMs, lateMs());
    void this.#deliver(url, event, `${name}, again`, secondMs);
  }

  async #deliver(url: string, event: unknown, name: string, delayMs: number): Promise<void> {
    const host = this.#host;
    await host.clock.sleep(webhooks.usualMs + delayMs);
    for (let attempt = 0; attempt < webhooks.attempts; attempt += 1) {
      host.log(`sends ${name}`);
      const status = await statusOf(host, this.#http, url, webhooks.timeoutMs, event);
      if (status !== undefined && status < 300) return;
      await host.clock.sleep(webhooks.retryMs);
    }
  }

  #strikes(fault: MockFault): boolean {
    const odds = this.#spec.faults[fault];
    const { random, run } = this.#host;
    return odds !== undefined && run.disturbances.areAllowed && random.chance(odds, fault);
  }
}
