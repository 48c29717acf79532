/** The fields of a request that is being worked out, with the values that each has had. */

import { propertiesOf } from '../../../../sim/check/plain.ts';
import { guesses, someList } from '../../../../sim/http/guesses.ts';
import type { FullStep } from '../../../../sim/http/requests/notation.ts';
import { flattened, type Schema } from '../../../../sim/http/routes/json-schema.ts';
import { parametersIn, shapeOf } from '../../../../sim/http/routes/paths.ts';
import type { ApplicationRoute } from '../../../../sim/http/routes/route.ts';
import { asText, escapeTemplate, variablesIn } from '../../../../sim/http/template.ts';
import type { LearntRequest, ReferringField, SentField } from '../knowledge.ts';
import { isRemoval, nounOf, routeSubject, routeWords, stemOf, subjectOf, usualHeader } from './names.ts';
import type { RequestPlace } from './reads.ts';
import type { TrialSession } from './session.ts';
import { looksLikeReference, sourcesFor, twinOf } from './sources.ts';
import type { Column } from './tables.ts';
import { literal, replaced, type ValueClues, valuesFor } from './values.ts';

export interface RequestField extends Omit<ValueClues, 'column'> {
  readonly path: RequestPlace;
  readonly complaints: string[];
  readonly mismatches: ValueClues['mismatches'][number][];
  /** Whether the service has asked for it. Other fields are dropped if they cause trouble. */
  isRequired: boolean;
  /** A template, or undefined while the field is not sent. Nested fields are only sent if this is `{}` or `someList`. */
  value: unknown;
  readonly tried: unknown[];
}

/** Values to try before all others for the field with this name. */
export type Preferences = (name: string) => readonly unknown[];

const depthMax = 7;
const sourcesMax = 4;
const choicesMax = 6;

export const holdsFields = (value: unknown): boolean => value === someList || JSON.stringify(value) === '{}';

export class RequestFields {
  readonly route: ApplicationRoute;
  isForm: boolean;
  /** The tables that attempts have reached, the latest first. */
  tables: readonly string[] = [];
  readonly #session: TrialSession;
  readonly #preferences: Preferences;
  readonly #base: FullStep | undefined;
  readonly #all = new Map<string, RequestField>();

  /** @param base a request that is complete already. The fields are then only those that are added to it or changed in it */
  constructor(
    route: ApplicationRoute,
    session: TrialSession,
    preferences: Preferences = () => [],
    base?: FullStep,
  ) {
    this.route = route;
    this.isForm = base === undefined ? route.encoding?.kind === 'form' : base.form !== undefined;
    this.#base = base;
    this.#session = session;
    this.#preferences = preferences;
    if (base !== undefined) return;
    for (const [, name] of route.path.matchAll(/\{(.+?)\}/g)) this.add(['parameters', name!], true);
    for (const part of ['query', 'headers']) this.add([part], true);
    if (route.method !== 'GET' || route.encoding?.kind === 'trpc') this.add(['body'], true);
  }

  /** The fields that are sent, excluding the top-level containers such as `body` and `query`. */
  get sent(): RequestField[] {
    const below = (field: RequestField): RequestField[] =>
      this.#childrenOf(field).flatMap((child) => [child, ...below(child)]);
    return [...this.#all.values()].filter(({ path }) => path.length === 1).flatMap(below);
  }

  /** The field at a path, even if it has been dropped. */
  at(path: RequestPlace): RequestField | undefined {
    return this.#all.get(path.join('.'));
  }

  /** Adds a field with its likeliest value, and the fields above it. Undefined if it is known already. */
  add(
    path: RequestPlace,
    isRequired: boolean,
    complaint?: string,
    isAbove = false,
  ): RequestField | undefined {
    if (this.at(path) !== undefined || !this.canSend(path)) return undefined;
    const [above, key] = [path.slice(0, -1), path.at(-1)!];
    const parent =
      above.length === 0 ? undefined : (this.at(above) ?? this.add(above, isRequired, undefined, true));
    // A GraphQL schema lists every valid field, so no others are added.
    const declared =
      this.route.encoding?.kind === 'graphql' && path[0] !== 'headers'
        ? path[0] === 'query'
          ? {}
          : parent?.schema.properties
        : undefined;
    if (above.length > 0 && (parent === undefined || (declared !== undefined && !(key in declared))))
      return undefined;
    if (parent !== undefined) parent.value = key === '0' ? someList : {};
    if (this.at(path) !== undefined) return this.at(path);
    const schema: Schema | undefined =
      parent === undefined
        ? this.route[key as 'body']
        : key === '0'
          ? parent.schema.items
          : parent.schema.properties?.[key];
    const name = key === '0' ? parent!.name.replace(/ies$/, 'y').replace(/(s|List)$/, '') : key;
    const complaints = complaint === undefined ? [] : [complaint];
    const field = {
      path,
      name,
      schema: flattened(schema ?? {}),
      isRequired,
      complaints,
      mismatches: [],
      tried: [],
      value: undefined,
    };
    this.#all.set(path.join('.'), field);
    // A parent that is added only to hold a nested field needs no values of its own if the base request already supplies them.
    if (!(isAbove && this.#base)) this.change(field);
    return field;
  }

  /**
   * Whether the search may set a field at this path. For example, it may not set credentials, which come from signing in, or body fields if
   * the base request has its body as raw text in the request line.
   */
  canSend(path: RequestPlace): boolean {
    const [part, name = ''] = path;
    if (part === 'headers')
      return !(
        name.toLowerCase() in this.#session.signIn.headers ||
        usualHeader.test(name) ||
        guesses.credentialHeader.test(name)
      );
    const hasBody =
      (this.route.method !== 'GET' || this.route.encoding?.kind === 'trpc') &&
      !/^\S+ \S+ /.test(this.#base?.request ?? '');
    return path.length <= depthMax && part !== 'cookies' && (part !== 'body' || hasBody);
  }

  /** Gives a field the likeliest value that it has not had. Returns false if there is none. */
  change(field: RequestField): boolean {
    const tried = field.tried.map((value) => JSON.stringify(value));
    const value = this.#candidatesFor(field).find((candidate) => !tried.includes(JSON.stringify(candidate)));
    if (value !== undefined) this.set(field, value);
    return value !== undefined;
  }

  set(field: RequestField, value: unknown): void {
    field.tried.push(value);
    field.value = value;
    const { required = [], properties = {} } = field.schema;
    const keys =
      value === someList
        ? ['0']
        : holdsFields(value)
          ? required.filter((key) => !properties[key]?.readOnly)
          : [];
    for (const key of keys) this.add([...field.path, key], true);
  }

  /** The body and the objects in it. */
  get objects(): RequestField[] {
    return [this.at(['body']), ...this.sent].flatMap((field) =>
      field && field.value !== someList && holdsFields(field.value) ? field : [],
    );
  }

  /** The columns that the route is likely to fill. */
  get columns(): Column[] {
    const { columns } = this.#session.inspector;
    const subject = routeSubject(this.route);
    const named = columns.filter(({ table }) => nounOf(table) === subject);
    return [...named, ...this.tables.flatMap((table) => columns.filter((column) => column.table === table))];
  }

  referenceOf({ path, name }: Pick<RequestField, 'path' | 'name'>): ReferringField {
    const { route } = this;
    const isParameter = path[0] === 'parameters';
    const before = isParameter ? route.path.split(`{${name}}`)[0]! : (route.operation ?? route.path);
    const owner = path.slice(1, -1).findLast((key) => key !== '0' && !guesses.inputWrapper.test(key));
    const foreign = this.#columnOf(name)?.references ?? this.#columnOf(`${name}Id`)?.references;
    const subject = subjectOf(owner ?? before);
    const wanted = stemOf(name) || subject;
    const named = this.#session.inspector.columns.find(({ table }) => nounOf(table) === wanted)?.table;
    const tables = [foreign ?? named ?? this.tables[0] ?? []].flat();
    const link = route.links?.[path.join('.')];
    return { name, isParameter, link, path: before, subject, tables };
  }

  /** Whether a field should refer to an existing resource, but has a made-up value. */
  isDangling = (field: RequestField): boolean =>
    !holdsFields(field.value) &&
    looksLikeReference(this.referenceOf(field)) &&
    ![...this.#session.knowledge.names.values()].includes(String(field.value)) &&
    variablesIn(field.value).every((name) => ['key', 'uuid'].includes(name));

  get step(): FullStep {
    const { method, path, encoding } = this.route;
    const [parameters = {}, query = {}, headers = {}, body] = ['parameters', 'query', 'headers', 'body'].map(
      (part) => this.#valueOf(this.at([part])) as Record<string, string> | undefined,
    );
    const isEmpty = JSON.stringify(body ?? {}) === '{}';
    const json =
      encoding?.kind === 'graphql'
        ? { query: escapeTemplate(encoding.document), ...(!isEmpty && { variables: body }) }
        : encoding?.kind === 'trpc' && encoding.isWrapped
          ? { json: body }
          : body;
    // tRPC puts its JSON into the URL as text, so a placeholder for a number must lose its quotes.
    const input = () =>
      JSON.stringify(json).replace(/"\{(\w+)\}"/g, (whole, name) =>
        typeof this.#session.values[name] === 'number' ? `{${name}}` : whole,
      );
    const search = pairsOf({
      ...query,
      ...(method === 'GET' && json !== undefined && !this.#base && { input: input() }),
    }).map((pair) => pair.map(inUrl).join('='));
    const [oldAddress, oldSearch] =
      /^\S+ (?:https?:\/\/[^/]*)?([^?\s]*)\??(\S*)/.exec(this.#base?.request ?? '')?.slice(1) ?? [];
    const address = path
      .split('/')
      .map((segment, at) => {
        const isKept = oldAddress !== undefined && !parametersIn(segment).some((name) => name in parameters);
        return isKept
          ? oldAddress.split('/')[at]
          : segment.replace(/\{(.+?)\}/g, (_, name) => inUrl(parameters[name]));
      })
      .join('/');
    const nameOf = (pair: string) => pair.split('=')[0];
    search.unshift(
      ...(oldSearch?.split('&') ?? []).filter((old) => old && !search.map(nameOf).includes(nameOf(old))),
    );
    const hasBody = method !== 'GET' && !(isEmpty && (method === 'DELETE' || this.#base));
    const step = {
      request: `${method} ${address}${search.length > 0 ? `?${search.join('&')}` : ''}`,
      ...(Object.keys(headers).length > 0 && { headers: Object.fromEntries(pairsOf(headers)) }),
      ...(hasBody && (this.isForm ? { form: Object.fromEntries(pairsOf(body ?? {})) } : { json })),
    };
    return this.#base && this.sent.length === 0 ? this.#base : (overlaid(this.#base, step) as FullStep);
  }

  /** The fields that are sent, as plain data. */
  get described(): SentField[] {
    return this.sent
      .filter((field) => this.#childrenOf(field).length === 0)
      .map((field) => {
        const isStored =
          !holdsFields(field.value) &&
          !looksLikeReference(this.referenceOf(field)) &&
          !guesses.password.test(field.name);
        const [value, choices] = [this.#valueOf(field), this.#choicesOf(field)];
        const others = [
          ...(typeof value === 'number' ? [value + 1, value - 1] : []),
          ...choices,
          ...(isStored ? this.#candidatesFor(field) : []),
        ];
        const alternatives = [...new Set(others)].filter(
          (other) => typeof other === typeof value && !field.tried.includes(other),
        );
        return {
          path: field.path,
          value,
          choices,
          alternatives: isStored ? alternatives.slice(0, 3) : undefined,
        };
      });
  }

  #choicesOf({ name, value, schema, mismatches }: RequestField): readonly unknown[] {
    if (typeof value === 'boolean') return [!value];
    if (value === 1 && guesses.funds.test(name)) return guesses.funds.values;
    const guest = this.#guestValues.find((other) => other.replace('guest', '{key}') === value);
    const lists = [schema.enum, this.#columnOf(name)?.options, ...mismatches].filter(
      (list) => Array.isArray(list) && list.includes(value),
    );
    const members = [...new Set(lists.flat())].filter((other) => other !== value && other !== null);
    return guest ? [guest] : members.slice(0, choicesMax).map(literal);
  }

  /** What the second user is called: their address, and their name. */
  get #guestValues(): string[] {
    const { identity, guestHeaders } = this.#session.signIn;
    const names = Object.values(guestHeaders ? identity : {}).filter((value) =>
      String(value).includes('{client}'),
    );
    return names.map((name) => String(name).replace('{client}', 'guest'));
  }

  /** Untried values for a field that identify existing rows in `tables`, where the handler's lookup has found nothing so far. */
  existingValues(field: RequestField, tables: readonly string[]): unknown[] {
    const { knowledge, inspector, signIn } = this.#session;
    if (
      tables.length === 0 ||
      holdsFields(field.value) ||
      typeof field.value === 'boolean' ||
      field.schema.enum
    )
      return [];
    const isAboutUsers = signIn.login.some(({ changed }) => changed.some((table) => tables.includes(table)));
    const captured = knowledge.sources
      .filter(
        (source) =>
          source.isMain &&
          !source.isLost &&
          source.origin !== 'self' &&
          source.tables.some((table) => tables.includes(table)),
      )
      .map(({ variable }) => `{${variable}}`);
    const seeded = inspector.columns
      .filter(
        ({ table, samples }) =>
          tables.includes(table) && typeof samples[0] === 'string' && samples[0].length < 40,
      )
      .map(({ samples }) => literal(samples[0]));
    const values = [
      ...(isAboutUsers ? this.#guestValues : []),
      ...captured.slice(0, sourcesMax),
      ...(isAboutUsers ? [] : seeded.slice(0, sourcesMax)),
    ];
    return [...new Set(values)].filter((value) => !field.tried.includes(value));
  }

  #childrenOf({ path, value }: RequestField): RequestField[] {
    if (!holdsFields(value)) return [];
    return [...this.#all.values()].filter(
      (child) =>
        child.value !== undefined &&
        child.path.slice(0, -1).join('.') === path.join('.') &&
        (child.path.at(-1) === '0') === (value === someList),
    );
  }

  #valueOf(field: RequestField | undefined): unknown {
    if (field === undefined || !holdsFields(field.value)) return field?.value;
    const entries = this.#childrenOf(field).map((child) => [child.name, this.#valueOf(child)]);
    if (field.value !== someList) return Object.fromEntries(entries);
    const told = guesses.listLength.matchesIn(field.complaints.join())[0]?.[1];
    const length = Math.min(9, Number(told ?? field.schema.minItems ?? 1) || 1);
    return entries.flatMap(([, element]) =>
      Array.from({ length }, (_, at) => replaced(element, 'key', `{key}${at || ''}`)),
    );
  }

  isColumn(name: string): boolean {
    return this.#session.inspector.columns.some(
      (column) => nounOf(column.name) === nounOf(name) && !/json|\[/.test(column.type),
    );
  }

  #columnOf(name: string): Column | undefined {
    const noun = nounOf(name);
    const isMeant = (column: Column) => nounOf(column.name) === noun;
    const anywhere = this.#session.inspector.columns.filter(isMeant);
    if (anywhere.length === 0) return undefined;
    const isUnambiguous =
      new Set(anywhere.map(({ type, references, options }) => [type, references, options].join())).size === 1;
    return this.columns.find(isMeant) ?? (isUnambiguous ? anywhere[0] : undefined);
  }

  #candidatesFor(field: RequestField): readonly unknown[] {
    const { name, path, schema, complaints } = field;
    const column = this.#columnOf(name);
    if (schema.items !== undefined || schema.type === 'array')
      return [someList, ...(/object/.test(complaints.join()) ? [{}] : []), []];
    if (schema.properties !== undefined || (path.length === 1 && (schema.type ?? 'object') === 'object'))
      return [{}];
    const preferred =
      guesses.csrf.test(name) && 'csrf' in this.#session.values ? ['{csrf}'] : this.#preferences(name);
    if (preferred.length > 0) return preferred;
    const reference = this.referenceOf(path.length === 1 ? { path, name: 'id' } : field);
    const chosen = reference.isParameter && this.#session.knowledge.names.get(shapeOf(reference.path));
    if (chosen) return [chosen];
    const madeUp = valuesFor({ ...field, column }, this.#session.inspector.startMs).filter(
      (value) =>
        (path[0] === 'body' || typeof value !== 'object') && !(path.at(-1) === '0' && Array.isArray(value)),
    );
    const [ofAccount, referred] = [this.#accountValues(field), this.#referredValues(field, reference)];
    const isStructured = typeof madeUp[0] === 'object' || schema.enum !== undefined;
    if ((looksLikeReference(reference) || column?.references) && !isStructured) {
      const ids = guesses.id.test(name)
        ? schema.format === 'uuid' || /uuid|string/i.test(complaints.join() + schema.type)
          ? ['{uuid}', '1']
          : [1, '{uuid}']
        : [];
      return [...ofAccount.first, ...referred, ...ids, ...ofAccount.later, ...madeUp.slice(0, 4)];
    }
    const early = guesses.unknownThing.test(complaints[0] ?? '') ? 1 : complaints.length > 0 ? 6 : 2;
    return [...ofAccount.first, ...[...new Set(madeUp)].toSpliced(early, 0, ...ofAccount.later, ...referred)];
  }

  /** Candidate values from the clients' accounts, such as the password or email address: those to try first, and those to try later. */
  #accountValues({ name }: RequestField): Record<'first' | 'later', unknown[]> {
    const { knowledge } = this.#session;
    const identity = Object.entries(knowledge.signIn?.identity ?? {});
    if (guesses.password.test(name)) {
      const other = guesses.repetition.test(name)
        ? this.sent.findLast((field) => guesses.password.test(field.name))
        : undefined;
      const value = other?.value ?? identity.find(([key]) => guesses.password.test(key))?.[1];
      return { first: value === undefined ? [] : [value], later: [] };
    }
    const mine = identity.flatMap(([key, value]) =>
      guesses.loginName.test(key) && nounOf(name).endsWith(nounOf(key)) ? String(value) : [],
    );
    const updatesSelf = /^P(UT|ATCH) [^{]*$/.test(`${this.route.method} ${this.route.path}`);
    const ofGuest = mine.map((value) => value.replace('{client}', 'guest'));
    return updatesSelf || guesses.sendsMail.test(routeWords(this.route))
      ? { first: mine, later: ofGuest }
      : {
          first: [],
          later: [...ofGuest, ...mine, ...(guesses.loginName.test(name) ? guesses.email.values : [])],
        };
  }

  /** Values from responses, and then the keys of rows that the seeds have inserted. */
  #referredValues(field: RequestField, reference: ReferringField): unknown[] {
    const { knowledge, inspector } = this.#session;
    const others = this.sent.filter((other) => other !== field).map(({ value }) => value);
    const deletesIt = isRemoval(this.route) && /^[^{]*\{[^{]*\}\/?$/.test(this.route.path);
    const ranked = sourcesFor(reference, knowledge.sources).filter(
      ({ origin }) => !(deletesIt && origin === 'guest'),
    );
    // Sources of the same kind probably hold the same value, so skip the duplicates (except the runner-up).
    const kinds = ranked.map(({ origin, resource, field, isMain, request }) =>
      [origin, resource, field, isMain, origin === 'mail' && request].join(),
    );
    const captured = ranked
      .filter((_, at) => kinds.indexOf(kinds[at]!) === at || at === 1)
      .slice(0, sourcesMax)
      .flatMap((source) => {
        const isPlain = [source.field, source.resource + source.field].includes(nounOf(field.name));
        const twin =
          !isPlain && others.includes(`{${source.variable}}`) ? twinOf(knowledge, source) : undefined;
        return [twin ?? [], source].flat().map(({ variable }) => `{${variable}}`);
      });
    const noun = nounOf(field.name);
    const tables = [...reference.tables.map(nounOf), stemOf(field.name) || reference.subject];
    const seeded = inspector.columns
      .filter(
        ({ table, name }) =>
          tables.includes(nounOf(table)) &&
          (guesses.id.test(name) || guesses.naturalKey.test(name)) &&
          (name === 'id' || noun.endsWith(nounOf(name))),
      )
      .flatMap(({ samples }) =>
        samples.filter((value) => ['string', 'number'].includes(typeof value)).slice(0, 2),
      )
      .map(literal);
    const [isTaken, isFree] = [true, false].map(
      (wanted) => (value: unknown) => others.includes(value) === wanted,
    );
    return [...captured, ...[...seeded.filter(isFree!), ...seeded.filter(isTaken!)].slice(0, 2)];
  }
}

/** A request with these fields added or changed. */
export function withFields(
  session: TrialSession,
  { route, step }: Pick<LearntRequest, 'route' | 'step'>,
  sent: readonly SentField[],
): FullStep {
  const fields = new RequestFields(route, session, undefined, step);
  for (const { path, value } of sent)
    Object.assign(fields.at(path) ?? fields.add(path, true, undefined, true) ?? {}, { value });
  return fields.step;
}

/** Merges objects key by key. The first element of a list stands for all of them. */
function overlaid(below: unknown, above: unknown): unknown {
  if (!(below instanceof Object && above instanceof Object) || Array.isArray(below) !== Array.isArray(above))
    return above;
  if (Array.isArray(below))
    return below.length === 0
      ? above
      : below.map((element) => overlaid(element, propertiesOf(above)[0] ?? element));
  const changes = Object.entries(above).map(([key, part]) => [key, overlaid(propertiesOf(below)[key], part)]);
  return { ...below, ...Object.fromEntries(changes) };
}

/** Percent-encodes a template, except for its placeholders. */
const inUrl = (value: unknown): string =>
  encodeURIComponent(asText(value ?? 1)).replace(/%7B(\w+)%7D/g, '{$1}');

/** The fields of a form or a query. Nested ones are written as `user[name]`. */
const pairsOf = (fields: object, prefix?: string): [string, string][] =>
  Object.entries(fields).flatMap(([key, value]) => {
    const name = prefix === undefined ? key : `${prefix}[${key}]`;
    // An empty object would vanish from the form, and we could not see which of its fields the program looks for.
    if (JSON.stringify(value) === '{}') return [[`${name}[field]`, '1']];
    return typeof value === 'object' && value !== null ? pairsOf(value, name) : [[name, asText(value)]];
  });
