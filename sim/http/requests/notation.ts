/** The keys of `workload` that describe HTTP requests, as scenario files write them. */

import * as z from 'zod';
import { setUpProgram } from '../../engine/scenario/machines/program.ts';
import { reject, report, whenValid } from '../../engine/scenario/notation/issues.ts';
import { formatDuration } from '../../engine/scenario/notation/units.ts';
import { duration, map, nameOf, text, whole } from '../../engine/scenario/notation/values.ts';
import { captureProblem } from '../responses/captures.ts';
import { conditions } from '../responses/conditions.ts';

const line = text(10_000)
  .transform(
    whenValid((value, context) => {
      if (/^[A-Z]+ (https?:\/\/|[/{])\S*( .+)?$/s.test(value)) return value;
      return reject(context, {
        code: 'syntax',
        message: 'a request consists of a method, a URL and an optional body',
        hint: 'write GET http://api:8080/items/{key}',
      });
    }),
  )
  .describe(
    'A method, a URL and an optional body: `PUT /items/{key} {value}`. `{name}` or `{{name}}` is replaced by a ' +
      'variable, and `\\{name}` stays as `{name}`. For models other than `self`, `-> item.price` at the end is the ' +
      'JSONPath of the value in the response, and `-> *.id` returns a list. For `cas`, it is the path of a value that says whether it has succeeded.',
  );

const fields = z.record(z.string(), z.union([z.string(), z.number(), z.boolean()]));

const capture = text(1_000).transform(
  whenValid((value, context) => {
    const problem = captureProblem(value);
    return problem === undefined ? value : reject(context, problem);
  }),
);

const weight = whole(0, 1_000)
  .optional()
  .describe('How often this request is chosen, relative to the others. Default: 1.');

const captures = z.record(z.string(), capture).optional();

const stepKeys = {
  request: line,
  headers: fields.optional().describe("Headers for this request, in addition to the workload's headers."),
  json: z
    .json()
    .optional()
    .describe(
      "A JSON body. A string that consists of a single variable takes the type of that variable's value, so `'{value}'` is a number. `'{value as string}'` is a string.",
    ),
  form: fields.optional().describe('Form fields to send as the body.'),
  capture: captures.describe(
    'Variables to capture from the response for later requests. Each value is a JSONPath such as `$.user.token` or ' +
      '`$.items[*].id`, `header Location`, `cookie session` or `regex value="(.*?)"`. Of a list, the first 50 values are kept.',
  ),
  retries: whole(0, 10)
    .optional()
    .describe(
      'How many times the request is retried after a timeout, a lost connection or a status of 500 or above. With ' +
        'retries enabled, clients sometimes time out early on purpose. Default: 0.',
    ),
  status: whole(100, 599)
    .optional()
    .describe('A status code to treat as a success, even if it normally indicates an error.'),
  refused: conditions
    .optional()
    .describe(
      'For the operation of a model: the responses which mean that it had no effect, such as those of a server that does not lead. A ' +
        'condition has a `status`, a `text` in the body, or fields: `{ status: 503, $.error: not leader }`. In a list, one condition is enough.',
    ),
  leader: capture
    .optional()
    .describe(
      'For the operation of a model: where a response that had no effect names the leader, written like a `capture`. The client then asks ' +
        'that server.',
    ),
  missing: conditions
    .optional()
    .describe(
      'For the read of a model: the responses which mean that there is no value, besides 404 and 410. It is written like `refused`.',
    ),
  read: z
    .boolean()
    .optional()
    .describe(
      'With `model: self`: whether the request is read-only, such as a search that uses `POST`. Default: true for ' +
        '`GET`, `HEAD`, `OPTIONS` and GraphQL queries.',
    ),
  stale: duration
    .transform(whenValid(formatDuration))
    .optional()
    .describe(
      'With `model: self`, for a read: how long after a write it may still return stale data, for example from a cache with a TTL.',
    ),
  background: z
    .union([z.boolean(), duration.transform(whenValid(formatDuration))])
    .optional()
    .describe(
      'With `model: self`, for a write: the work finishes in the background after the response is sent, within the ' +
        '`recovery` time. Until then, reads that could see the write are not compared. A duration also says how long the work may pause ' +
        'after a fault, such as the lease of a job. Default for that: 20m.',
    ),
};

const step = z.union([line, map(stepKeys)]).meta({
  id: 'Request',
  description:
    'An HTTP request, written either as a map or as one line with a method, a URL and an optional body.',
});
export const requestSteps = z.array(step).min(1);

const sqlStep = map({
  sql: text(10_000).describe(
    "A statement for Postgres, such as one that adds a user. Variables are inserted as they are: `'{client}@example.com'`.",
  ),
  service: text(100).optional().describe('The database that runs it. Default: the only Postgres.'),
  capture: captures.describe('Variables to capture from the first row of the result: `{ user: $.id }`.'),
});

const signStep = map({
  sign: z
    .record(z.string(), z.json())
    .describe(
      'The claims of a JSON Web Token, which may contain variables. `iat` and `exp` are added unless you set them; `null` removes a claim.',
    ),
  secret: text(10_000)
    .optional()
    .describe('The secret with which your application verifies tokens, or a private key in PEM format.'),
  algorithm: nameOf('algorithm', ['HS256', 'HS384', 'HS512', 'RS256'])
    .optional()
    .describe('How the token is signed with `secret`. Default: `HS256`.'),
  by: text(100)
    .optional()
    .describe(
      'Instead of `secret`: the mock with an `issuer` that signs the token, and signs the client in.',
    ),
  as: text(100).optional().describe('The variable that gets the token. Default: `token`.'),
}).superRefine(({ secret, by, algorithm }, context) => {
  if ((secret === undefined) === (by === undefined)) {
    const hint =
      "write secret: with the application's own secret, or by: with the name of a mock that has an issuer";
    report(context, { code: 'conflict', message: 'sign needs either secret or by', hint });
  } else if (by !== undefined && algorithm !== undefined)
    report(context, { code: 'no-effect', message: 'a provider always signs with RS256' }, ['algorithm']);
});

const setUpSteps = z
  .array(
    z.union([line, map(stepKeys), sqlStep, signStep]).meta({
      id: 'Step',
      description: 'A request, a statement (`sql`), or a token to sign (`sign`).',
    }),
  )
  .min(1);

const flow = z.union([
  line,
  requestSteps,
  map({
    ...stepKeys,
    request: line.optional(),
    flow: requestSteps
      .optional()
      .describe(
        'A sequence of requests to use instead of `request`. Each one is sent only if the previous one succeeded.',
      ),
    weight,
  }),
]);

const baseUrl = z.string().superRefine((url, context) => {
  if (/^https?:\/\//.test(url) && URL.canParse(url)) return;
  const hint = /^[\w.-]+(:\d+)?$/.test(url) ? `write http://${url}` : 'write http://api:8080';
  report(context, { code: 'invalid-value', expected: ['a URL'], message: `${url} is not a valid URL`, hint });
});

export const requestKeys = {
  requests: z
    .record(z.string(), flow)
    .optional()
    .describe(
      'The requests that clients send to your programs, keyed by operation name: `{ put: "PUT ' +
        'http://api:8080/items/{key} {value}" }`. A list is a flow of several requests. The variables `{key}`, ' +
        '`{value}`, `{client}` and `{uuid}` always exist; `{from}` and `{to}` are the two values of `cas`.',
    ),
  run: text(1_000)
    .optional()
    .describe(
      'A module to use instead of `requests`, such as `./shopper.ts`. Its default export sends the requests with `fetch`.',
    ),
  target: z
    .union([baseUrl, z.array(baseUrl).min(1)])
    .optional()
    .describe(
      'The base URL for request URLs that begin with `/`, such as `http://api:8080`. For a cluster, it can be a list with the URL of each ' +
        'server. Clients then choose among them, and `setup` and `login` go to the first.',
    ),
  headers: fields
    .optional()
    .describe(
      'Headers to send with every request. A header that uses variables is sent once they have been captured.',
    ),
  variables: z
    .record(z.string(), z.union([z.array(z.json()).min(1), map({ min: z.int(), max: z.int() })]))
    .optional()
    .describe(
      'Values for requests to choose from: a list, or a range of whole numbers. Use only a few values, so that requests collide.',
    ),
  setup: z
    .union([setUpSteps, setUpProgram])
    .optional()
    .describe('Steps that are taken once, before all other requests and before any fault, or a program.'),
  login: setUpSteps
    .optional()
    .describe(
      'Steps that each client takes after `setup`. Each client keeps its own captured variables and cookies.',
    ),
};

type StepOptions = Readonly<
  Omit<z.output<z.ZodObject<typeof stepKeys>>, 'request' | 'json'> & { json?: unknown }
>;

export interface FullStep extends StepOptions {
  readonly request: string;
  /** Set if this request was generated from an `sql` or `sign` step. It is internal, and cannot be written in a scenario. */
  readonly local?: { readonly kind: 'sql' | 'sign'; readonly by?: string | undefined };
}

export type WrittenStep = string | FullStep;

export type StatementStep = Readonly<z.output<typeof sqlStep>>;
export type SignStep = Readonly<z.output<typeof signStep>>;
/** What `setup` and `login` consist of. */
export type SetUpStep = WrittenStep | StatementStep | SignStep;

/** An entry of `requests` written as a map. It has either `request` or `flow`. */
export interface WrittenFlow extends StepOptions {
  readonly request?: string;
  readonly flow?: WrittenStep[];
  readonly weight?: number;
}

/** The values of `requestKeys` as written in a scenario. `planRequests` normalises them. */
export interface RequestSettings {
  readonly requests?: Readonly<Record<string, string | WrittenStep[] | WrittenFlow>>;
  readonly run?: string;
  readonly target?: string | string[];
  readonly headers?: StepOptions['headers'];
  readonly variables?: Readonly<Record<string, unknown[] | { readonly min: number; readonly max: number }>>;
  readonly setup?: readonly SetUpStep[] | { readonly run: string };
  readonly login?: readonly SetUpStep[];
  // These two are for the search method of a plug-in, and files can only have them if that plug-in is loaded.
  /** Reads that the method can ask for, and that clients never choose at random. */
  readonly observe?: readonly WrittenStep[];
  /** A list limits the method to these routes or requests. */
  readonly routes?: 'all' | 'some' | readonly string[];
}

/** The base URL of an application, or the first one of a cluster. */
export const firstTargetOf = ({ target }: RequestSettings): string | undefined => [target].flat()[0];

/** A program in place of the steps is run by the loader of scenarios. */
export const stepsIn = (stage: RequestSettings['setup'] = []): readonly SetUpStep[] =>
  'run' in stage ? [] : stage;
