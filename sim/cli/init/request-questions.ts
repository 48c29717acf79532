/** Asks the user for requests of HTTP. */
import type { RequestGuess } from '../../init/cluster/candidates.ts';
import type { PutAndGet, Success } from '../../init/cluster/operation-finder.ts';
import { requestEntry } from '../../init/cluster/scenario-text.ts';
import { typedFormOf, typedRequestIn } from '../../init/cluster/typed-requests.ts';
import type { Prompts } from './prompts.ts';

const requestForms = 'Write a method, a path and perhaps a body, or a call of curl.';

/** @param earlier the requests that the user may edit */
export async function askForPutAndGet(prompts: Prompts, earlier: PutAndGet | undefined): Promise<PutAndGet> {
  const ask = async (question: string, known: RequestGuess | undefined, placeholders: readonly string[]) => {
    const initial = known ? typedFormOf(known) : '';
    const line = await prompts.line(question, initial, (answer) => {
      const missing = placeholders.find((name) => !answer.includes(`{${name}`));
      if (typedRequestIn(answer) === undefined) return requestForms;
      return missing && `Write {${missing}} where the ${missing} goes.`;
    });
    return line === initial ? known! : typedRequestIn(line)!.request;
  };
  return {
    put: await ask('Which request writes a value, as in PUT /kv/{key} {"value":"{value}"}?', earlier?.put, [
      'key',
      'value',
    ]),
    get: await ask('Which one reads it, as in GET /kv/{key}?', earlier?.get, []),
  };
}

/**
 * Asks for the request that commits, and for any others.
 * @param origins the base URLs of the nodes
 * @param earlier the requests that the user may edit
 */
export const askForRequests = (
  prompts: Prompts,
  origins: readonly string[],
  earlier: readonly Success[],
): Promise<Success[]> =>
  askForList(
    prompts,
    origins,
    [
      `Which request commits, as in POST ${origins[0]}/commit {"id":"{uuid}"}?`,
      'Is there another one, such as a read?',
    ],
    earlier.map(({ origin, request }) => typedFormOf({ ...request, path: origin + request.path })),
  );

/**
 * Asks for the requests that tell the nodes about each other, and returns them as the `setup` of a workload.
 * @param earlier a `setup` whose requests the user may edit
 */
export async function askForJoins(
  prompts: Prompts,
  origins: readonly string[],
  earlier: unknown,
): Promise<unknown[]> {
  const requests = await askForList(
    prompts,
    origins,
    [`Which request joins a node, as in POST ${origins[0]}/join {"id":"node2"}?`, 'Is there another one?'],
    [earlier].flat().filter((request) => typeof request === 'string'),
  );
  return requests.map(({ origin, request }) => {
    const addressed = { ...request, path: origin + request.path };
    return request.headers ? requestEntry(addressed) : typedFormOf(addressed);
  });
}

/** Asks for at least one request, and for more until the answer is empty. Each goes to the node that its URL names, or else to the first. */
async function askForList(
  prompts: Prompts,
  origins: readonly string[],
  [first, further]: readonly [string, string],
  earlier: readonly string[],
): Promise<Success[]> {
  const requests: Success[] = [];
  for (;;) {
    const isFirst = requests.length === 0;
    const line = await prompts.line(
      isFirst ? first : `${further} If not, leave this empty.`,
      earlier[requests.length] ?? '',
      (answer) => (typedRequestIn(answer) || (answer === '' && !isFirst) ? undefined : requestForms),
    );
    if (line === '') return requests;
    const { request, authority = '' } = typedRequestIn(line)!;
    const named = [`//${authority}`, authority.replace(/^.*:/, ':')].flatMap((end) =>
      origins.filter((origin) => origin.endsWith(end)),
    );
    requests.push({ request, origin: named[0] ?? origins[0]! });
  }
}
