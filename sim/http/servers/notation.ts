/** The kinds of machines that speak HTTP for skerry: load balancers, and mocks of outside APIs. */

import * as z from 'zod';
import type { Ratio } from '../../../protocols/host.ts';
import { entryNamedBy } from '../../engine/scenario/hosts.ts';
import type { MachineKind } from '../../engine/scenario/machines/kind.ts';
import type { InfrastructureSpec, MachineSpec, Machines } from '../../engine/scenario/machines/spec.ts';
import {
  type Context,
  reject,
  report,
  unknownName,
  whenValid,
} from '../../engine/scenario/notation/issues.ts';
import { formatDuration, formatOdds } from '../../engine/scenario/notation/units.ts';
import { duration, map, odds, text, whole } from '../../engine/scenario/notation/values.ts';
import { escapeHint, templateProblem, variablesIn } from '../template.ts';

/** An HTTP load balancer in front of the machines of one entry. */
export interface BalancerSpec extends InfrastructureSpec {
  readonly kind: 'balancer';
  /** The name of the entry and its port, as a URL. The balancer listens on the same port. */
  readonly balancer: string;
  /** The path of the health check. Without one, a replica only has to accept a connection. */
  readonly health?: string;
  /** How long after SIGTERM a replica still gets requests. */
  readonly lagUs: number;
}

/** What answers in place of an outside HTTP API or a mail server. */
export interface MockSpec extends InfrastructureSpec {
  readonly kind: 'mock';
  /** By method and path: `POST /customers/{customer}/charges`. */
  readonly routes: Readonly<Record<string, MockRoute>>;
  readonly port: number;
  /** The name of the outside host for which it answers, in lower case. */
  readonly host?: string;
  /** The OpenID Connect provider for which it answers, exactly as tokens name it. */
  readonly issuer?: string;
  /** A port on which it accepts mail, also as localhost. */
  readonly smtp?: number;
  readonly faults: Readonly<Partial<Record<MockFault, Ratio>>>;
}

export type MockFault = 'error' | 'timeout' | 'late' | 'twice';

/** Texts in `json` and in the webhook may contain placeholders. */
export type MockRoute = Readonly<z.output<typeof route>>;

const origin = /^http:\/\/([\w-]+)(?::(\d{1,5}))?(?=$|\/)/;

/** The machine and the port of a valid URL. */
export function serverOf(url: string): { readonly name: string; readonly port: number } {
  const [, name = '', port = '80'] = origin.exec(url) ?? [];
  return { name, port: Number(port) };
}

const url = (example: string) =>
  text(1_000).superRefine((value, context) => {
    const { name, port } = serverOf(value);
    if (name !== '' && port >= 1 && port <= 65_535) return;
    const message = `"${value}" is not the URL of a machine`;
    report(context, { code: 'invalid-value', expected: ['URL'], message, hint: `write ${example}` });
  });

export const balancerSchema = map({
  balancer: url('http://api:8080').describe(
    'The replicas and their port: `http://api:8080`. The load balancer listens on the same port.',
  ),
  health: text(1_000)
    .transform(whenValid((path) => (path.startsWith('/') ? path : `/${path}`)))
    .optional()
    .describe(
      'The path of the health check, which must return a status below 400. Default: a replica only has to accept a connection.',
    ),
  lag: duration
    .prefault('2s')
    .describe(
      'How long a replica still receives requests after `SIGTERM`. Use `0s` if your platform stops the traffic first, as with a `preStop` hook.',
    ),
}).transform(whenValid(({ lag, ...value }): BalancerSpec => ({ kind: 'balancer', ...value, lagUs: lag })));

const route = map({
  status: whole(200, 599).prefault(200).describe('The status of the response.'),
  json: z
    .json()
    .optional()
    .describe(
      'The body of the response. Strings may contain `{id}`, `{body.FIELD}`, `{query.NAME}` and path parameters. ' +
        'Default: the fields of the request, and an `id`.',
    ),
  idempotencyKey: z
    .array(z.string().regex(/^(query|body)(\.[\w-]+)+$/, 'write query.NAME or body.FIELD'))
    .min(1)
    .optional()
    .describe('What tells a repeated call, such as `[query.gid]`. Default: the header `Idempotency-Key`.'),
  webhook: map({
    url: url('http://api:8080/webhooks').describe('The URL that the webhook is posted to.'),
    json: z.json().optional().describe('The body of the webhook. Default: the response body.'),
  })
    .optional()
    .describe('A webhook to send after each call that takes effect. It is retried until it is accepted.'),
});

function checkRoute(name: string, value: MockRoute, context: Context): void {
  if (!/^(GET|POST|PUT|PATCH|DELETE) \/[^\s?]*$/.test(name)) {
    const [message, hint] = [`"${name}" is not a method and a path`, 'write POST /orders/{order}/charges'];
    report(context, { code: 'invalid-value', expected: ['route'], message, hint }, [name]);
    return;
  }
  const problem = templateProblem(value);
  if (problem !== undefined) report(context, problem, [name]);
  const known = ['id', 'body', 'query', ...variablesIn(name)];
  const wrong = variablesIn(value).find((variable) => !known.includes(variable));
  if (wrong === undefined) return;
  const choices = known.map((variable) =>
    /^(body|query)$/.test(variable) ? `{${variable}.${wrong}}` : `{${variable}}`,
  );
  const hint = `write ${choices.join(', or ')}; ${escapeHint}`;
  const { path: _, ...details } = unknownName('placeholder', wrong, known, []);
  report(context, { ...details, hint }, [name]);
}

const hostName = text(253).transform(
  whenValid((name, context) => {
    if (/^([\w-]+\.)*[a-z][\w-]*$/i.test(name) && !/^localhost$/i.test(name)) return name.toLowerCase();
    const message = `"${name}" is not a valid external host name`;
    const hint = 'write api.stripe.com, without a scheme, a port or a path';
    return reject(context, { code: 'invalid-value', expected: ['host name'], message, hint });
  }),
);

const issuerUrl = text(1_000).transform(
  whenValid((value, context) => {
    if (/^https?:\/\/[a-z][^\s?#@]*$/i.test(value) && URL.canParse(value)) return value;
    const message = `"${value}" is not the URL of an issuer`;
    const hint = 'write https://accounts.google.com, with a scheme and a host name';
    return reject(context, { code: 'invalid-value', expected: ['URL'], message, hint });
  }),
);

export const mockSchema = map({
  routes: z
    .record(z.string(), route)
    .transform(
      whenValid((routes, context) => {
        for (const [name, value] of Object.entries(routes)) checkRoute(name, value, context);
        return routes;
      }),
    )
    .optional()
    .describe(
      'The responses of a mock for an external HTTP API, keyed by method and path, such as `POST /charges`.',
    ),
  host: hostName
    .optional()
    .describe('The external host to mock over HTTP, HTTPS and SMTP, such as `api.stripe.com`.'),
  issuer: issuerUrl
    .optional()
    .describe(
      'Makes the mock an OpenID Connect provider that answers under the host name of this URL, such as ' +
        '`https://accounts.google.com`. Write it exactly as your application expects it in the claim `iss`.',
    ),
  smtp: whole(1, 65_535)
    .optional()
    .describe('The port on which the mock accepts email. Programs can also reach this port on `localhost`.'),
  port: whole(1, 65_535)
    .prefault(80)
    .describe('The port on which the mock listens for HTTP. On 443 and 8443, it uses TLS.'),
  faults: map({
    error: odds.optional().describe('Probability that a call gets 503, and has no effect.'),
    timeout: odds.optional().describe('Probability that a call takes effect, but its response never comes.'),
    late: odds.optional().describe('Probability that a webhook is late, so that others can overtake it.'),
    twice: odds.optional().describe('Probability that a webhook is delivered twice.'),
  })
    .prefault({ error: '10%', timeout: '10%', late: '25%', twice: '25%' })
    .describe('The faults that the mock injects during the safety phase. Use `{}` to disable them.'),
})
  .superRefine(({ routes = {}, host, smtp, issuer, port }, context) => {
    if (smtp === port)
      report(context, { code: 'conflict', message: 'HTTP and SMTP need different ports' }, ['smtp']);
    // This also keeps an entry of another kind that has a mistake from being taken for a mock.
    if (Object.keys(routes).length > 0 || (host ?? smtp ?? issuer) !== undefined) return;
    const hint = 'write POST /charges: { status: 201 }';
    report(context, { code: 'missing', message: 'this mock has no routes', hint }, ['routes']);
  })
  .transform(whenValid(({ routes = {}, ...value }): MockSpec => ({ kind: 'mock', routes, ...value })));

/** Reports a name that belongs to no entry of these kinds. */
function checkTarget(
  name: string,
  kinds: readonly MachineSpec['kind'][],
  machines: Machines,
  context: Context,
  path: string[],
): void {
  const known = Object.keys(machines).filter((entry) => kinds.includes(machines[entry]!.kind));
  if (known.includes(name)) return;
  const { path: _, ...details } = unknownName('program', name, known, []);
  report(context, details, path);
}

export const balancerKind: MachineKind<BalancerSpec> = {
  name: 'balancer',
  schema: balancerSchema,
  write: ({ balancer, health, lagUs }) => ({
    balancer,
    ...(health && { health }),
    lag: formatDuration(lagUs),
  }),
  checkEntry: (name, { balancer }, machines, context) =>
    checkTarget(serverOf(balancer).name, ['program'], machines, context, [name, 'balancer']),
};

export const mockKind: MachineKind<MockSpec> = {
  name: 'mock',
  schema: mockSchema,
  recordsCalls: true,
  write: ({ kind: _, faults, ...rest }) => ({
    ...rest,
    faults: Object.fromEntries(Object.entries(faults).map(([fault, ratio]) => [fault, formatOdds(ratio)])),
  }),
  checkEntry(name, { routes, host, smtp }, machines, context) {
    const [first] = Object.entries(machines).find(([, spec]) => spec.kind === 'mock' && spec.smtp === smtp)!;
    if (smtp !== undefined && first !== name)
      report(context, { code: 'conflict', message: `${first} already accepts mail on port ${smtp}` }, [
        name,
        'smtp',
      ]);
    const [rival] = Object.entries(machines).find(
      ([other, spec]) => other === host || (spec.kind === 'mock' && spec.host === host),
    )!;
    if (host !== undefined && rival !== name)
      report(context, { code: 'conflict', message: `${rival} already mocks ${host}` }, [name, 'host']);
    for (const [key, { webhook }] of Object.entries(routes)) {
      if (webhook === undefined) continue;
      // A webhook may go to one replica of an entry.
      const path = [name, 'routes', key, 'webhook', 'url'];
      const entry = entryNamedBy(serverOf(webhook.url).name, Object.keys(machines));
      checkTarget(entry, ['program', 'balancer'], machines, context, path);
    }
  },
};
