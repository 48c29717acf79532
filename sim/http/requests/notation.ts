/** The keys of `workload` that describe HTTP requests, as scenario files write them. */

import { z } from 'zod';
import { reject, whenValid } from '../../scenario/issues.ts';
import { formatDuration } from '../../scenario/units.ts';
import { duration, map, text, whole } from '../../scenario/values.ts';
import { captureProblem } from '../responses/captures.ts';

const line = text(10_000)
  .transform(
    whenValid((value, context) => {
      if (/^[A-Z]+ (https?:\/\/|[/{])\S*( .+)?$/s.test(value)) return value;
      return reject(context, {
        code: 'syntax',
        message: 'a request consists of a method, a URL and perhaps a body',
        hint: 'write GET http://api:8080/items/{key}',
      });
    }),
  )
  .describe(
    'A method, a URL and perhaps a body: `PUT /items/{key} {value}`. `{name}` or `{{name}}` is replaced by a variable, and `\\{name}` stays as `{name}`. For other models than `self`, `-> item.price` at the end is the JSONPath of the value in the response, and `-> *.id` returns a list.',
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
  .describe('How often it is chosen, relative to the others. Default: 1.');

const stepKeys = {
  request: line,
  headers: fields.optional().describe('Its headers, besides those of the workload.'),
  json: z
    .json()
    .optional()
    .describe('A JSON body. A text that is only a variable gets the type of its value.'),
  form: fields.optional().describe('A body with the fields of a form.'),
  capture: z
    .record(z.string(), capture)
    .optional()
    .describe(
      'Variables for later requests, and where they are in the response: a JSONPath such as `$.user.token` or `$.items[*].id`, `header Location`, `cookie session` or `regex value="(.*?)"`.',
    ),
  retries: whole(0, 10)
    .optional()
    .describe(
      'How often the same request is sent again after a time-out, a lost connection or a status from 500. Clients then sometimes give up early on purpose. Default: 0.',
    ),
  status: whole(100, 599)
    .optional()
    .describe('A status that counts as a success, whatever it would mean otherwise.'),
  read: z
    .boolean()
    .optional()
    .describe(
      'With `model: self`: whether it changes nothing, like a search by `POST`. Default: true for `GET`, `HEAD`, `OPTIONS` and GraphQL queries.',
    ),
  stale: duration
    .transform(whenValid(formatDuration))
    .optional()
    .describe(
      'With `model: self`, for a read: for how long after a write it may still return older data, as a cache with a time to live does.',
    ),
  background: z
    .boolean()
    .optional()
    .describe(
      'With `model: self`, for a write: it is finished after its response, within the time of `recovery`. Reads that may see it are not compared until then.',
    ),
  partial: z
    .boolean()
    .optional()
    .describe(
      'With `model: self`, for a write: if a fault makes it fail, a part of it may remain. The data that it has changed is then no longer compared.',
    ),
};

const step = z.union([line, map(stepKeys)]).meta({
  id: 'Request',
  description: 'An HTTP request: a method, a URL and perhaps a body in one line, or a map.',
});
const steps = z.array(step).min(1);

const flow = z.union([
  line,
  steps,
  map({
    ...stepKeys,
    request: line.optional(),
    flow: steps
      .optional()
      .describe('In place of `request`: several, of which each is sent if the one before has succeeded.'),
    weight,
  }),
]);

export const requestKeys = {
  requests: z
    .record(z.string(), flow)
    .optional()
    .describe(
      'What clients ask the programs of machines, by the name of the operation: `{ put: "PUT http://api:8080/items/{key} {value}" }`. A list is a flow of several requests. The variables `{key}`, `{value}`, `{client}` and `{uuid}` always exist; `{from}` and `{to}` are the two values of `cas`.',
    ),
  run: text(1_000)
    .optional()
    .describe(
      'In place of `requests`: a module whose default export sends them with `fetch`, such as `./shopper.ts`.',
    ),
  openapi: text(1_000)
    .optional()
    .describe(
      'An OpenAPI document from which requests are generated. Entries of `requests` change them by their `operationId`, and `null` removes one. It needs the packages @apidevtools/swagger-parser and fast-check.',
    ),
  target: z
    .url({ protocol: /^https?$/ })
    .optional()
    .describe('What precedes the URLs that begin with `/`: `http://api:8080`.'),
  headers: fields
    .optional()
    .describe('The headers of all requests. Each is sent as soon as its variables are captured.'),
  variables: z
    .record(z.string(), z.union([z.array(z.json()).min(1), map({ min: z.int(), max: z.int() })]))
    .optional()
    .describe(
      'Values for requests to choose from: a list, or a range of whole numbers. Keep them few, so that requests collide.',
    ),
  setup: steps.optional().describe('Requests that are sent once, before any others and before any fault.'),
  login: steps
    .optional()
    .describe(
      'Requests that each client sends after `setup`. What they capture belongs to that client, like its cookies.',
    ),
  observe: steps
    .optional()
    .describe('With `model: self`: reads of the final state, besides the reads among `requests`.'),
  leftOut: z
    .record(z.string(), z.array(z.string()))
    .optional()
    .describe(
      'The routes that are not tested, by the reason. `skerry init` writes them, and reports repeat them.',
    ),
};

type Fields = Readonly<Record<string, string | number | boolean>>;

interface StepOptions {
  readonly headers?: Fields;
  readonly json?: unknown;
  readonly form?: Fields;
  readonly capture?: Readonly<Record<string, string>>;
  readonly retries?: number;
  readonly status?: number;
  readonly read?: boolean;
  readonly stale?: string;
  readonly background?: boolean;
  readonly partial?: boolean;
}

export interface FullStep extends StepOptions {
  readonly request: string;
}

export type WrittenStep = string | FullStep;

/** It has either `request` or `flow`. */
export interface WrittenFlow extends StepOptions {
  readonly request?: string;
  readonly flow?: WrittenStep[];
  readonly weight?: number;
}

/** These keys as a scenario contains them. `planRequests` gives them one form. */
export interface RequestSettings {
  readonly requests?: Readonly<Record<string, string | WrittenStep[] | WrittenFlow>>;
  readonly run?: string;
  /** Loading a file replaces it by requests. */
  readonly openapi?: string;
  readonly target?: string;
  readonly headers?: Fields;
  readonly variables?: Readonly<Record<string, unknown[] | { readonly min: number; readonly max: number }>>;
  readonly setup?: readonly WrittenStep[];
  readonly login?: readonly WrittenStep[];
  readonly observe?: readonly WrittenStep[];
  readonly leftOut?: Readonly<Record<string, readonly string[]>>;
}
