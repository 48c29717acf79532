/** The requests that the hammer sends to one feature, and their answers. */
import { randomInt, randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Feature, Row } from '../catalogue/entries.ts';
import { features } from '../catalogue/features.ts';
import { loopback } from './servers.ts';

export interface Answer {
  /** The name of a write, or `read`. */
  readonly request: string;
  readonly result: 'success' | 'refusal' | 'server error' | 'hang' | 'lost connection';
  readonly body: Row;
}

export interface Crowd {
  readonly clients: number;
  readonly requestsEach: number;
  /** The longest pause before a request. */
  readonly pauseMs: number;
  /** By default, the n-th requests of all clients share their `{uuid}`, which makes them duplicates. */
  readonly avoidsDuplicates?: boolean;
}

/** Longer than the lease of a dead process, which a request may have to wait for. */
const timeoutMs = 15_000;

const anyOf = <T>(values: readonly T[]): T => values[randomInt(values.length)]!;

export class Traffic {
  readonly answers: Answer[] = [];
  readonly #name: string;
  readonly #feature: Feature;
  readonly #envelope: string | undefined;
  /** The values of each variable, including the ids that have been captured so far. */
  readonly #values: Map<string, readonly unknown[]>;

  constructor(feature: string, envelope: string | undefined) {
    this.#name = feature;
    this.#feature = features[feature]!;
    this.#envelope = envelope;
    this.#values = new Map(Object.entries(this.#feature.variables ?? {}));
  }

  /** Sends the writes whose ids other writes need, and those that clear a cache. */
  async prepare(port: number): Promise<void> {
    for (const [write, { capture }] of Object.entries(this.#feature.writes))
      if (capture !== undefined || this.#feature.hasCache) await this.send(write, port, 'first');
  }

  /** A client stops once it gets no answer. */
  async sendCrowd(
    { clients, requestsEach, pauseMs, avoidsDuplicates }: Crowd,
    ports: readonly number[],
  ): Promise<void> {
    const uuids = Array.from({ length: requestsEach }, () => randomUUID());
    // Only a read that fills a cache can do damage.
    const requests = [...Object.keys(this.#feature.writes), ...(this.#feature.hasCache ? ['read'] : [])];
    const runClient = async (_: unknown, index: number) => {
      for (const shared of uuids) {
        const uuid = avoidsDuplicates ? randomUUID() : shared;
        if (pauseMs > 0) await sleep(Math.random() * pauseMs);
        const { result } = await this.send(anyOf(requests), ports[index % ports.length]!, `u${index}`, uuid);
        if (result === 'hang' || result === 'lost connection') return;
      }
    };
    await Promise.all(Array.from({ length: clients }, runClient));
  }

  async send(request: string, port: number, user: string, uuid: string = randomUUID()): Promise<Answer> {
    const write = this.#feature.writes[request];
    const fields = Object.entries(write?.json ?? {}).map(([field, template]) => [
      field,
      template === '{uuid}' ? uuid : anyOf(this.#values.get(template.slice(1, -1))!),
    ]);
    const url = `http://${loopback}:${port}/${this.#name}${write ? `/${request}` : ''}`;
    const content = write && { method: 'POST', body: JSON.stringify(Object.fromEntries(fields)) };
    const answer = { request, ...(await this.#fetch(url, { ...content, headers: { 'x-user': user } })) };
    if (write?.capture !== undefined && answer.result === 'success')
      this.#values.set(write.capture, [...(this.#values.get(write.capture) ?? []), answer.body.id]);
    this.answers.push(answer);
    return answer;
  }

  async #fetch(url: string, init: RequestInit): Promise<Omit<Answer, 'request'>> {
    const signal = AbortSignal.timeout(timeoutMs);
    try {
      const response = await fetch(url, { ...init, signal });
      const whole = (await response.json()) as Row;
      const body = (this.#envelope === undefined ? whole : (whole[this.#envelope] ?? whole)) as Row;
      if (response.status >= 500) return { result: 'server error', body };
      const isRefused = !response.ok || 'error' in body || body.status === 'in progress';
      return { result: isRefused ? 'refusal' : 'success', body };
    } catch {
      return { result: signal.aborted ? 'hang' : 'lost connection', body: {} };
    }
  }
}
