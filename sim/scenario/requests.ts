/**
 * The operations of clients as HTTP requests: `put: PUT http://api:8080/items/{key} {value}`. A path may say where the value is in
 * the response: `get: GET http://api:8080/items/{key} -> item.price`.
 */
import { z } from 'zod';
import type { Catalogue } from './catalogue.ts';
import type { Workload } from './content.ts';
import { reject, unknownName, whenValid } from './issues.ts';
import type { Issue } from './problem.ts';
import { text } from './values.ts';

const request = text(10_000).transform(
  whenValid((value, context) => {
    if (/^[A-Z]+ https?:\/\/\S+( .+)?$/s.test(value)) return value;
    return reject(context, {
      code: 'syntax',
      message: 'a request consists of a method, a URL and perhaps a body',
      hint: 'write GET http://api:8080/items/{key}',
    });
  }),
);

export const requests = z
  .record(z.string(), request)
  .describe(
    'What clients ask the programs of machines, by the name of the operation: `{ put: "PUT http://api:8080/items/{key} {value}" }`. `{key}` and `{value}` are replaced; `{from}` and `{to}` are the two values of `cas`. `-> item.price` at the end says where the value is in a JSON response, and `-> *.id` returns a list.',
  );

/**
 * The requests to names that are not machines, such as `localhost`, which would all be refused.
 * @param machines their names, without numbers
 */
export const unknownHostsIn = (
  own: Readonly<Record<string, string>>,
  machines: readonly string[],
): readonly Issue[] =>
  Object.entries(own).flatMap(([operation, asked]) => {
    const host = /^\S+ https?:\/\/([a-z][a-z\d.-]*)/i.exec(asked)?.[1]?.toLowerCase();
    if (host === undefined || machines.includes(host.replace(/\d*\.?$/, ''))) return [];
    return [unknownName('machine', host, machines, ['workload', 'requests', operation])];
  });

/** The workload with the operations, model and checks that follow from its requests. */
export function withRequests(
  workload: Workload,
  given: {
    readonly requests: Readonly<Record<string, string>> | undefined;
    readonly model: string | undefined;
  },
  { models }: Catalogue,
): { readonly info: Workload; readonly issues: readonly Issue[] } {
  const { requests: own, model } = given;
  const failed = (issue: Issue) => ({ info: workload, issues: [issue] });
  if (workload.takesRequests !== true) {
    const key = Object.entries(given).find(([, value]) => value !== undefined)?.[0];
    if (key === undefined) return { info: workload, issues: [] };
    const message = `the workload "${workload.name}" has no ${key}`;
    return failed({
      path: ['workload', key],
      code: 'unsupported',
      message,
      hint: 'those of http and machines do',
    });
  }
  const path = ['workload', 'requests'];
  if (own === undefined || Object.keys(own).length === 0) {
    return failed({
      path,
      code: 'missing',
      message: 'requests are missing',
      hint: 'write get: GET http://api:8080/',
    });
  }
  const operations = Object.keys(own);
  if (model === undefined) return { info: { ...workload, operations }, issues: [] };
  const known = models.get(model);
  if (known === undefined)
    return failed(unknownName('model', model, [...models.keys()], ['workload', 'model']));
  const vocabulary = Object.keys(known.vocabulary ?? {});
  const stranger = operations.find((name) => vocabulary.length > 0 && !vocabulary.includes(name));
  if (stranger !== undefined)
    return failed({ ...unknownName('operation', stranger, vocabulary, [...path, stranger]), at: 'key' });
  return {
    info: { ...workload, operations, model, checks: ['linearizable', ...workload.checks] },
    issues: [],
  };
}
