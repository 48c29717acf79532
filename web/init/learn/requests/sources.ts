/** Finds the values in responses that other requests may need, and ranks them for a field. */

import { formatJsonPath } from '../../../../sim/engine/scenario/json-path.ts';
import { guesses, wordsOf } from '../../../../sim/http/guesses.ts';
import type { Received } from '../../../../sim/http/messages.ts';
import { shapeOf } from '../../../../sim/http/routes/paths.ts';
import type { LearntRequest, ReferringField, ServiceKnowledge, ValueSource } from '../knowledge.ts';
import { nounOf, routeSubject, stemOf, subjectOf } from './names.ts';
import { effectsOf, obstacleIn, type Reaction } from './reaction.ts';
import { replaced } from './values.ts';

export interface ResponseValue {
  readonly steps: readonly string[];
  readonly capture: string;
  readonly value: string | number;
}

const depthMax = 6;

/** Lists the strings and numbers in a JSON value, outermost first. Only the first element of each array is inspected. */
export function capturableValues(value: unknown, steps: readonly string[] = []): ResponseValue[] {
  if (typeof value === 'number' || (typeof value === 'string' && value !== ''))
    return [{ steps, capture: formatJsonPath(steps), value }];
  if (typeof value !== 'object' || value === null || steps.length === depthMax) return [];
  return (Array.isArray(value) ? [['*', value[0]]] : Object.entries(value))
    .flatMap(([key, part]) => capturableValues(part, [...steps, key]))
    .sort((left, right) => left.steps.length - right.steps.length);
}

const keyNames = [guesses.id, guesses.naturalKey, guesses.issuedValue, guesses.otherKey];
/** A reason phrase of HTTP, markup or a sentence. */
const prose = /^(OK|Created|Accepted)$|[\n<]|^[A-Z]\w*\.? \w+ /;
const sourcesMax = 24;

function add(knowledge: ServiceKnowledge, source: Omit<ValueSource, 'variable'>): ValueSource {
  const { sources } = knowledge;
  const known = sources.find(
    ({ request, capture }) => request === source.request && capture === source.capture,
  );
  if (known !== undefined) known.isLost = false;
  // A source taken from the scenario's own `capture` has a variable name but no other details. Fill those in, and keep the name.
  if (known?.field === '') Object.assign(known, source, { variable: known.variable });
  return known ?? sources[sources.push({ ...source, variable: `v${sources.length}` }) - 1]!;
}

/** Notes the values of a response that look as if they identify something, and those that another route has a link to. */
export function addSources(
  knowledge: ServiceKnowledge,
  request: LearntRequest,
  { body, headers }: Received,
  origin: ValueSource['origin'],
): void {
  const { id, route } = request;
  const isAccount = origin === 'self' || origin === 'guest' || guesses.signUp.test(id);
  const subject = isAccount ? 'user' : routeSubject(route);
  // A read usually checks the session first, so the tables that it reads last are the most relevant.
  const touched = origin === 'listed' ? request.read.toReversed() : effectsOf(request);
  const tables = [touched.find((table) => nounOf(table) === subject) ?? touched[0] ?? []].flat();
  const common = { request: id, origin, path: route.operation ?? route.path, tables };
  const isTelling = (step: string) =>
    step !== '*' && step !== route.operation && !guesses.outputWrapper.test(step);
  const nameOf = ({ steps }: ResponseValue) => steps.findLast(isTelling) ?? 'id';
  const leaves = capturableValues(body).filter(
    (leaf) =>
      keyNames.some((guess) => guess.test(nameOf(leaf))) &&
      !guesses.noise.test(nameOf(leaf)) &&
      !prose.test(String(leaf.value)),
  );
  const ownerOf = ({ steps }: ResponseValue) => steps.slice(0, -1).join('.');
  const ids = leaves.filter((leaf) => guesses.id.test(nameOf(leaf)));
  const main =
    leaves.find((leaf) => guesses.mainKey.test(nameOf(leaf)) || nounOf(nameOf(leaf)) === `${subject}id`) ??
    leaves[0];
  for (const leaf of leaves.slice(0, sourcesMax)) {
    const [name, owner] = [nameOf(leaf), leaf.steps.slice(0, -1).findLast(isTelling)];
    const isId = ids.includes(leaf);
    const refersToOther = isId && stemOf(name) !== '' && !guesses.ownId.test(name);
    const resource = refersToOther ? stemOf(name) : owner === undefined ? subject : nounOf(owner);
    const isMain =
      ownerOf(leaf) === ownerOf(main!) &&
      (!refersToOther || (leaf === main && ids.length === 1) || resource === subject);
    add(knowledge, {
      ...common,
      capture: leaf.capture,
      resource,
      field: isId ? 'id' : nounOf(name),
      isMain,
    });
  }
  // A page or a redirect has ids in its links.
  const prefixes = knowledge.routes.flatMap(({ path }) => /^[\w/-]+\/(?=\{)/.exec(path)?.[0] ?? []);
  for (const path of typeof body === 'string' ? new Set(prefixes) : []) {
    const pattern = String.raw`${path}([\w-]*\d[\w-]*)`;
    if (new RegExp(pattern).test(String(body)))
      add(knowledge, {
        ...common,
        path,
        capture: `regex ${pattern}`,
        resource: subjectOf(path),
        field: 'id',
        isMain: true,
      });
  }
  const linked = knowledge.routes
    .flatMap(({ links = {} }) => Object.values(links))
    .filter((link) => id.startsWith(link.route) && /^( #|$)/.test(id.slice(link.route.length)));
  for (const capture of [
    ...linked.map((link) => link.capture),
    ...(headers.has('etag') && origin === 'created' ? ['header etag'] : []),
  ])
    add(knowledge, {
      ...common,
      capture,
      resource: subject,
      field: nounOf(/\w+(?=\W*$)/.exec(capture)?.[0] ?? 'value'),
      isMain: false,
    });
}

/** Like `addSources`, for a read of a single resource. Its own keys are already known, so only the ids in its nested lists are added. */
export function addPartSources(
  knowledge: ServiceKnowledge,
  request: LearntRequest,
  response: Received,
): void {
  const sources: ValueSource[] = [];
  addSources({ ...knowledge, sources }, request, response, 'listed');
  for (const source of sources)
    if (source.field === 'id' && source.capture.includes('[*]')) add(knowledge, { ...source, isMain: false });
}

/** Like `addSources`, but only for the values that a step captures already, and under their names. */
export function addWrittenSources(
  knowledge: ServiceKnowledge,
  request: LearntRequest,
  response: Received,
  origin: ValueSource['origin'],
): void {
  const sources: ValueSource[] = [];
  addSources({ ...knowledge, sources }, request, response, origin);
  for (const [variable, capture] of Object.entries(request.step.capture ?? {}))
    knowledge.sources.push(
      ...sources.filter((source) => source.capture === capture).map((source) => ({ ...source, variable })),
    );
}

export function addMailSource(
  knowledge: ServiceKnowledge,
  request: string,
  path: string,
  capture: string,
): void {
  add(knowledge, {
    request,
    capture,
    path,
    origin: 'mail',
    resource: 'mail',
    field: 'token',
    isMain: true,
    tables: [],
  });
}

/** A source for the same field of a second resource, for a request that needs two. Undefined for the values of an account. */
export function twinOf(knowledge: ServiceKnowledge, source: ValueSource): ValueSource | undefined {
  const request = knowledge.requests.get(source.request);
  if (request === undefined) return undefined;
  if (source.origin === 'listed')
    return add(knowledge, { ...source, capture: source.capture.replace('[*]', '[1]') });
  const id = `${request.id} #2`;
  const step = replaced(request.step, 'key', '{key}x');
  knowledge.requests.set(id, { ...request, id, step, isAuxiliary: true });
  return add(knowledge, { ...source, request: id });
}

/** Whether a field seems to refer to something that must exist, so that a made-up value is unlikely to work. */
export const looksLikeReference = ({ name, isParameter, link }: ReferringField): boolean =>
  isParameter || link !== undefined || guesses.id.test(name) || guesses.issuedValue.test(name);

/** Whether any request may use a source. Lost sources are excluded, as are those made for one particular request, such as by `twinOf`. */
export const isOffered = ({ request, capture, isLost }: ValueSource): boolean =>
  !isLost && !/ #(2|variant\d+)$/.test(request) && !capture.includes('[1]');

const originScores = { created: 2, mail: 2, guest: 1.2, self: 1, listed: 0 };

/** The sources that may suit a field, the likeliest first. */
export function sourcesFor(reference: ReferringField, sources: readonly ValueSource[]): ValueSource[] {
  const { name, subject, path, isParameter, tables, link } = reference;
  const noun = nounOf(name).replace('ifmatch', 'etag');
  const [isId, stem, isSecret] = [guesses.id.test(name), stemOf(name), guesses.code.test(noun)];
  const wanted = isId ? stem || subject : noun;
  const routeStems = wordsOf(`${path} ${name}`)
    .split(' ')
    .map((word) => word.slice(0, 5));
  const scoreOf = (source: ValueSource): number => {
    const { resource, field, isMain } = source;
    if (link?.capture === source.capture && source.request.split(' #')[0] === link.route) return 100;
    if (isSecret && field.endsWith('token')) {
      if (source.origin === 'guest') return 0;
      const words = wordsOf(`${source.path} ${resource} ${field}`);
      return (
        4 +
        4 * Number([field, resource + field].includes(noun) && noun !== 'token') +
        3 * Number(field !== 'token' && noun.endsWith(field)) +
        routeStems.filter((word) => words.includes(word)).length
      );
    }
    const isNamed = (other: string) =>
      other !== '' &&
      resource !== '' &&
      (other.endsWith(resource) ||
        resource.endsWith(other) ||
        resource.startsWith(other) ||
        (resource === 'user' && guesses.person.test(other)));
    const kinship =
      (resource === wanted
        ? 5
        : isNamed(wanted) || noun.endsWith(resource + field)
          ? 4
          : (isParameter || field === noun) && isNamed(subject)
            ? 3
            : 0) +
      (isMain && isParameter && shapeOf(source.path) === shapeOf(path) ? 5 : 0) +
      (isMain && source.tables.some((table) => tables.includes(table)) ? 3 : 0);
    // A bare `id`, as in `close(id)`, may refer to anything that a request has created.
    if (
      isId &&
      stem === '' &&
      kinship === 0 &&
      !isParameter &&
      isMain &&
      field === 'id' &&
      source.origin === 'created' &&
      resource !== 'user'
    )
      return 1;
    if (isId ? field === 'id' : noun.endsWith(field))
      return kinship > 0 ? kinship + 6 : field === noun && !guesses.commonKey.test(noun) ? 4 : 0;
    // `/shows/{show}` may take the id or any other key.
    return isMain &&
      (field === 'id' ||
        ((isParameter || resource === wanted) &&
          !field.endsWith('token') &&
          !guesses.issuedValue.test(field))) &&
      kinship > 0
      ? kinship + Number(field === 'id')
      : 0;
  };
  return sources
    .filter(isOffered)
    .map((source) => ({ source, score: scoreOf(source) }))
    .filter(({ score }) => score > 0)
    .map(({ source, score }) => ({
      source,
      score: score + originScores[source.origin] + 3 * Number(source.isMain),
    }))
    .sort((left, right) => right.score - left.score)
    .map(({ source }) => source);
}

/** A source of ids for the kind of resource that the service did not find, judging by its message or by what it read last. */
export function missedSource(seen: Reaction, sources: readonly ValueSource[]): ValueSource | undefined {
  const { kind, detail = '' } = obstacleIn(seen);
  if (kind !== 'missing' && !guesses.unknownThing.test(detail + seen.errors.join())) return undefined;
  const nouns = wordsOf(
    `${/\w+_fkey/.exec(seen.errors.join())?.[0].split('_').reverse().join() ?? detail} ${seen.read.at(-1) ?? ''}`,
  )
    .split(' ')
    .map(nounOf);
  return nouns.flatMap((noun) =>
    sources.filter(
      ({ resource, field, isMain, isLost }) => isMain && !isLost && field === 'id' && resource === noun,
    ),
  )[0];
}

export const isSessionToken = ({ origin, field }: ValueSource): boolean =>
  origin === 'self' && field.endsWith('token');
