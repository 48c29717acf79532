/** Checks that a scenario describes a key-value store's responses correctly. This is part of the trial run, after a write has succeeded. */
import { isMap } from '../../check/plain.ts';
import { misreadAbsence, unwrittenKey } from '../../engine/scenario/catalogue/unwritten-key.ts';
import type { SetUpFailure } from '../../engine/scenario/catalogue/workload.ts';
import { select } from '../../engine/scenario/json-path.ts';
import { deliver } from '../client/exchange.ts';
import { isLocalhost, replicaMeantBy } from '../client/replicas.ts';
import { exchangeText, type Received } from '../messages.ts';
import { fill } from '../requests/fill.ts';
import type { RequestTemplate } from '../requests/plan.ts';
import { find } from '../responses/captures.ts';
import { meets } from '../responses/conditions.ts';
import { placeOf } from '../responses/replies.ts';
import { fillText } from '../template.ts';
import { isSuccess, type User } from './user.ts';

/** A recognisable value to write. No term, version or count in a new cluster is this large, so only the write explains it. */
const tellingValue = 7351;
const readsMax = 6;
/** Followers need a moment to apply a write, and to learn who leads. Those that replicate in the background may need seconds. */
const [pauseMs, replicationMs] = [200, 5_000];

type Mistake = Promise<SetUpFailure | undefined>;

/**
 * Returns the first mistake found in the scenario's `put` and `get` requests.
 * @param key the key of the write that succeeded
 */
export async function tryStore(user: User, key: string): Mistake {
  const [put, get] = ['put', 'get'].map(
    (name) => user.plan.flows.find(({ weight, steps }) => weight > 0 && steps[0]!.name === name)?.steps[0],
  );
  return (
    (get && (await tryUnwrittenKey(user, get, key))) ??
    (get && put && (await tryResultPath(user, put, get, key))) ??
    (put && (await tryRefusals(user, put, key))) ??
    (get && (await tryRefusals(user, get, key))) ??
    (get && ((await tryErrorsAsMissing(user, get, key)) ?? (await tryMissing(user, get))))
  );
}

async function read(user: User, get: RequestTemplate, key: string) {
  const sent = await user.perform(get, {}, { f: 'get', key, isUndisturbed: true });
  return { value: sent?.reply?.value, response: sent?.response };
}

const exampleOf = (request: RequestTemplate, key: string, response: Pick<Received, 'status' | 'text'>) =>
  `  ${exchangeText(fill(request, { key, value: tellingValue }, ''), response)}`;

const unwrittenNotes = (get: RequestTemplate, response: Received) => [
  'This is a read of a key that nobody has written:',
  exampleOf(get, unwrittenKey, response),
];

async function tryUnwrittenKey(user: User, get: RequestTemplate, writtenKey: string): Mistake {
  const misread = await misreadAbsence((key) => read(user, get, key), writtenKey, user.host.clock);
  if (misread === undefined) return undefined;
  const condition = misread.status >= 300 ? `status: ${misread.status}, text: …` : 'text: …';
  const hasCondition = get.meanings?.missing !== undefined;
  return {
    path: hasCondition ? [...get.path, 'missing'] : get.path,
    message: 'skerry cannot tell from the response that a key has no value',
    hint: `${hasCondition ? 'this condition does not fit it; ' : ''}say which responses mean that, as in missing: { ${condition} }`,
    notes: unwrittenNotes(get, misread),
  };
}

/**
 * Checks that `get` takes the value from the right field of the response. A missing value may be the store's fault, so the scenario is only
 * blamed if its path matches nothing in any response and the value just written is in another field.
 */
async function tryResultPath(user: User, put: RequestTemplate, get: RequestTemplate, key: string): Mistake {
  if (typeof (await read(user, get, key)).value === 'number') return undefined;
  await user.perform(put, {}, { f: 'put', key, value: tellingValue, isUndisturbed: true });
  let failure: SetUpFailure | undefined;
  for (let attempt = 0; attempt < readsMax; attempt += 1) {
    await user.host.clock.sleep(pauseMs);
    const { value, response } = await read(user, get, key);
    if (response === undefined || !isSuccess(response)) continue;
    const { resultAt } = get;
    const leadsNowhere =
      resultAt === undefined ? isMap(value) : select(response.body, fillText(resultAt, { key })).length === 0;
    if (!leadsNowhere) return undefined;
    const place = placeOf(tellingValue, key, response);
    if (place === undefined) continue;
    failure = {
      path: get.path,
      message: `the response to get has the value ${place === '' ? 'as its body' : `at ${place}`}, and not at ${resultAt ?? 'value'}`,
      hint: place === '' ? `leave out -> ${resultAt}` : `end the request with -> ${place}`,
      notes: [`This is a read after a write of ${tellingValue}:`, exampleOf(get, key, response)],
    };
  }
  return failure;
}

/** Asks every server once. There are no responses if the request needs further variables. */
async function askAll(user: User, request: RequestTemplate, key: string, afterMs: number) {
  const isPlain = request.variables.every((variable) => ['key', 'value'].includes(variable));
  if (!isPlain) return { replicas: [], responses: [] };
  const outgoing = fill(request, { key, value: tellingValue }, user.plan.target);
  const model = { operation: request.name === 'get' ? 'read' : 'write', ...request.meanings } as const;
  const [replicas, responses] = [user.replicasFor(request, outgoing), [] as Received[]];
  await user.host.clock.sleep(afterMs);
  for (const { url, machine } of replicas) {
    const machineFor = ({ host, hostname }: URL) =>
      host === new URL(url).host && !isLocalhost(hostname) ? machine : undefined;
    const { response } = await deliver({ ...user.sender(), machineFor }, { ...outgoing, url, model });
    if (response) responses.push(response);
  }
  return { replicas, responses };
}

/** A server error that counts as `missing` must not also be how some servers turn down reads. */
async function tryErrorsAsMissing(user: User, get: RequestTemplate, key: string): Mistake {
  if (!get.meanings?.missing?.some(({ status }) => Number(status) >= 500)) return undefined;
  const { responses } = await askAll(user, get, key, replicationMs);
  const error = responses.find(({ status, answer }) => status >= 500 && answer.kind === 'missing');
  if (error === undefined || !responses.some(({ answer }) => answer.kind === 'success')) return undefined;
  const message = 'this also fits an error that one server returns for a key whose value another one returns';
  const hint = 'narrow the condition, or let the servers answer 404 for a key without a value';
  return { path: [...get.path, 'missing'], message, hint, notes: [exampleOf(get, key, error)] };
}

/** If some servers do not serve a request, `refused` and `leader` should fit at least one of their responses. */
async function tryRefusals(user: User, request: RequestTemplate, key: string): Mistake {
  const { meanings: { refused, leader } = {}, name, path } = request;
  if ((refused ?? leader) === undefined) return undefined;
  const { replicas, responses } = await askAll(user, request, key, pauseMs);
  const unserved = responses.filter(({ answer }) => !['success', 'missing'].includes(answer.kind));
  if (unserved.length === 0) return undefined;
  const refusals = unserved.filter(({ answer }) => answer.kind === 'rejected');
  const setUpFailure = (about: string, message: string, hint: string): SetUpFailure => ({
    path: [...path, about],
    message,
    hint,
    notes: [
      'Without any faults, a server has answered:',
      exampleOf(request, key, refusals[0] ?? unserved[0]!),
    ],
    isWarning: true,
  });
  if (refusals.length === 0)
    return setUpFailure(
      refused === undefined ? 'leader' : 'refused',
      `no response to ${name} counts as a refusal`,
      `if the response below means "no effect", describe it, as in refused: { status: ${unserved[0]!.status}, text: … }`,
    );
  if (
    leader === undefined ||
    refusals.some((each) => replicaMeantBy(find(leader, each)?.[0]?.value, replicas))
  )
    return undefined;
  return setUpFailure(
    'leader',
    `no refusal of ${name} names one of the servers at ${leader}`,
    'write where the response below names the leader, or remove this line',
  );
}

/**
 * Checks that the `missing` condition matches the response for an unwritten key. A mismatch is only a warning, since the condition may be
 * meant for another response, such as that for deleted keys.
 */
async function tryMissing(user: User, get: RequestTemplate): Mistake {
  const missing = get.meanings?.missing;
  if (missing === undefined) return undefined;
  const { value, response } = await read(user, get, unwrittenKey);
  if (response === undefined || value !== null || meets(response, missing)) return undefined;
  return {
    path: [...get.path, 'missing'],
    message: 'this does not fit the response for a key without a value',
    hint: 'skerry understands that response anyway, so remove this line unless it is meant for another one',
    notes: unwrittenNotes(get, response),
    isWarning: true,
  };
}
