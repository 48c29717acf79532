/** Clients that send HTTP requests to the programs of machines, and record them as operations. */
import { always } from '../../protocols/assert.ts';
import { type ProgramClient, programClients } from '../../protocols/clients.ts';
import { type Host, Refused } from '../../protocols/host.ts';
import type { Question, Reply, Workload, WorkloadContext } from '../../sim/index.ts';
import { think } from '../general/workload.ts';
import { patientAnswers } from './checks.ts';

/** Less than the check `progress` allows by default. */
const timeoutMs = 2000;

export const http: Workload<ProgramClient> = {
  name: 'http',
  about: 'The HTTP requests that the scenario lists, on a few keys.',
  needs: programClients,
  takesRequests: true,
  options: {
    writesUntil: {
      type: 'duration',
      default: 0,
      about: 'From this time on clients send only requests without a value. 0: never.',
    },
  },
  checks: ['requests-answered', 'progress'],
  // Long enough for the usual circuit breakers and reconnection delays, which last up to half a minute.
  checkOptions: { ...patientAnswers, progress: { grace: 60_000 } },
  program: (context) => async (host: Host<never>) => {
    const { keys, requests = {}, options } = context;
    const quietMs = Number(options.writesUntil) || Number.POSITIVE_INFINITY;
    const perform = performer(context, host);
    const all = Object.keys(requests);
    const reads = all.filter((f) => !/\{(value|to)\}/.test(requests[f]!));
    /** The last known value of each key, so that a `cas` can succeed. */
    const seen = new Map<string, unknown>();
    for (;;) {
      await think(context, host);
      const names = context.elapsedMs() >= quietMs && reads.length > 0 ? reads : all;
      const f = names[host.random.below(names.length, 'operation')]!;
      const request = requests[f]!;
      const key = request.includes('{key}') ? keys[host.random.below(keys.length, 'key')]! : '';
      const isChange = request.includes('{to}');
      const value = isChange || request.includes('{value}') ? context.fresh() : undefined;
      const reply = await perform({
        f,
        ...(key !== '' && { key }),
        ...(value !== undefined && { value: isChange ? [seen.get(key) ?? null, value] : value }),
      });
      if (reply !== undefined && reply.ok !== false) seen.set(key, value ?? reply.value);
    }
  },
  performer,
};

function performer({ connect, session, requests = {} }: WorkloadContext<ProgramClient>, host: Host<never>) {
  const client = connect(host);
  const { operate } = session(host);
  return (question: Question): Promise<Reply | undefined> =>
    operate(question, () => ask(client, host, requests[question.f]!, question));
}

async function ask(
  { fetch }: ProgramClient,
  host: Host<never>,
  request: string,
  { key = '', value }: Question,
): Promise<Reply> {
  const [from, to] = Array.isArray(value) ? value : [];
  const values: Readonly<Record<string, unknown>> = { key, value, from, to };
  const [, asked = '', path] = /^(.*?)(?: -> (\S+))?$/s.exec(request) ?? [];
  const filled = asked.replace(/\{(key|value|from|to)\}/g, (_, name: string) => String(values[name]));
  const [, method = '', url = '', body] = /^(\S+) (\S+)(?: (.+))?$/s.exec(filled) ?? [];
  try {
    const { status, text } = await inTime(host, async (signal) => {
      const response = await fetch(url, {
        method,
        signal,
        ...(body !== undefined && { body, headers: { 'content-type': typeOf(body) } }),
      });
      return { status: response.status, text: await response.text() };
    });
    return { ...replyOf(status, text, value, path), status };
  } catch (error) {
    // The request never left this machine.
    const { code } = ((error as Error).cause ?? {}) as { readonly code?: string };
    if (code === 'ECONNREFUSED' || code === 'ENOTFOUND') throw new Refused(code);
    throw error;
  }
}

/**
 * Gives up on a request after the timeout. Most such connections stay open, because only a caller that stays learns whether the
 * response was late or forgotten.
 */
function inTime<T>(host: Host<never>, request: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const controller = new AbortController();
  return new Promise((resolve, reject) => {
    const timer = host.clock.after(timeoutMs, () => {
      reject(new Error('no response in time'));
      if (host.random.below(4, 'hangs up') === 3) controller.abort();
    });
    request(controller.signal)
      .then(resolve, reject)
      .finally(() => timer.cancel());
  });
}

function typeOf(body: string): string {
  if (/^[[{]/.test(body)) return 'application/json';
  return /^[^\s=]+=/.test(body) ? 'application/x-www-form-urlencoded' : 'text/plain';
}

/**
 * A request without a value reads, so its reply is the body of the response. Client errors say that a request had no effect;
 * after others, that is unknown.
 */
function replyOf(status: number, text: string, value: unknown, path?: string): Reply {
  const isOk = status >= 200 && status < 300;
  if (Array.isArray(value) && (isOk || status === 409 || status === 412)) return { ok: isOk };
  if (value === undefined && status === 404) return { value: null };
  if (status >= 400 && status < 500) throw Object.assign(new Refused(`status ${status}`), { status });
  if (!isOk) throw Object.assign(new Error(`status ${status}`), { status });
  if (value !== undefined) return {};
  return { value: path === undefined ? valueIn(text) : valueAt(path, text) };
}

/**
 * Follows a path such as `post.title` in a JSON body. `*` stands for all elements of a list. Clients write numbers, which may
 * return as text. All other text was there before them, and counts as nothing.
 */
function valueAt(path: string, text: string): unknown {
  const follow = (from: unknown, [step, ...rest]: readonly string[]): unknown => {
    if (step === undefined)
      return typeof from === 'string' ? (/^-?\d+$/.test(from) ? Number(from) : null) : from;
    const fields = Object.entries(from ?? {});
    if (step === '*') return fields.map(([, one]) => follow(one, rest)).filter((one) => one !== null);
    // JSON leaves out what is undefined.
    if (fields.length === 0) return null;
    const found = fields.find(([name]) => name === step);
    always(found !== undefined, `the response contains ${path}`);
    return follow(found?.[1], rest);
  };
  return follow(text === '' ? null : JSON.parse(text), path.split('.'));
}

/** The body as JSON, or the field `value` of an object; other bodies are text. */
function valueIn(text: string): unknown {
  if (text === '') return null;
  try {
    const parsed: unknown = JSON.parse(text);
    const isObject = typeof parsed === 'object' && parsed !== null && 'value' in parsed;
    return isObject ? parsed.value : parsed;
  } catch {
    return text;
  }
}
