/**
 * Searches for a request that a route accepts. After each failure it repairs the fields that the service has complained about, or else adds
 * those that the program has looked for, or else changes one field and keeps the change if the request gets further.
 */

import { guesses, someList, wordsOf } from '../../../../sim/http/guesses.ts';
import type { FullStep } from '../../../../sim/http/requests/notation.ts';
import { flattened, type Schema } from '../../../../sim/http/routes/json-schema.ts';
import { type ApplicationRoute, isWrite } from '../../../../sim/http/routes/route.ts';
import { fillText } from '../../../../sim/http/template.ts';
import type { HeaderTemplates, LearntRequest } from '../knowledge.ts';
import { complaintsIn, type FieldComplaint } from './complaints.ts';
import { holdsFields, type Preferences, type RequestField, RequestFields } from './fields.ts';
import { nounOf, routeSubject } from './names.ts';
import { idsFor, type Quotation, quotationIn } from './quoted-values.ts';
import {
  effectsOf,
  hasWorked,
  isUnauthorized,
  mishapIn,
  obstacleIn,
  progressOf,
  type Reaction,
} from './reaction.ts';
import type { RequestPlace } from './reads.ts';
import type { TrialSession } from './session.ts';
import { looksLikeReference, missedSource, twinOf } from './sources.ts';
import { hintedValues } from './values.ts';

export interface RequestAttempt extends Pick<LearntRequest, 'fields' | 'missed'> {
  readonly step: FullStep;
  readonly seen: Reaction;
  readonly works: boolean;
  /** The `{key}` with which it was sent. */
  readonly key: string;
  readonly quotation: Quotation | undefined;
}

export interface RequestSearchOptions {
  readonly preferences?: Preferences;
  readonly headers?: HeaderTemplates;
  /** A request that works already. Only the fields that are added to it are searched for. */
  readonly base?: Pick<LearntRequest, 'step' | 'after'>;
  /** Replaces the usual judgement of a response. */
  readonly accepts?: (seen: Reaction, step: FullStep) => Promise<boolean>;
  /** Whether an address and a password are worth trying if the service gives no clue. */
  readonly isAboutAccount?: boolean;
}

interface FieldChange {
  readonly field: RequestField;
  readonly before: unknown;
}

const attemptsMax = { write: 45, read: 10, needless: 16 };
/** How many values are tried for a field that the service complains about. `futileMax` limits useless changes in a row. */
const valuesMax = { required: 10, optional: 3 };
const futileMax = 16;
const listMethod = /^(map|forEach|length|reduce|filter|some|every|join|0)$/;

export class RequestSearch {
  readonly fields: RequestFields;
  readonly #session: TrialSession;
  readonly #options: RequestSearchOptions;
  /** The fields in which captured ids have been tried. */
  readonly #quoted = new Set<RequestField>();
  #hasTriedForm = false;

  constructor(route: ApplicationRoute, session: TrialSession, options: RequestSearchOptions = {}) {
    this.fields = new RequestFields(route, session, options.preferences, options.base?.step);
    this.#session = session;
    this.#options = options;
  }

  /**
   * Returns a request that works, and keeps its effects on the service. If none works, returns the attempt that got furthest and rolls the
   * service back.
   */
  async run(limit?: number): Promise<RequestAttempt> {
    const { route } = this.fields;
    await this.#session.save();
    const found = await this.repair(limit ?? attemptsMax[isWrite(route) ? 'write' : 'read']);
    if (!found.works) this.#session.undo();
    return found.works && isWrite(route) && !this.#options.accepts ? this.#withoutNeedless(found) : found;
  }

  /** Drops the fields that a request can do without. They are tried again later, each by itself. */
  async #withoutNeedless(found: RequestAttempt): Promise<RequestAttempt> {
    let [best, last] = [found, found];
    for (const field of this.fields.sent
      .filter(({ isRequired }) => !isRequired)
      .slice(0, attemptsMax.needless)) {
      const { value } = field;
      if (!this.fields.sent.includes(field)) continue;
      field.value = undefined;
      last = await this.attempt();
      if (last.works && effectsOf(last.seen).length >= effectsOf(found.seen).length) best = last;
      else field.value = value;
    }
    if (last !== best) last = await this.attempt();
    return last.works ? last : best;
  }

  async attempt(): Promise<RequestAttempt> {
    const { fields } = this;
    const { headers, accepts, base } = this.#options;
    const { values } = this.#session;
    const step = { ...fields.step, ...(headers && { headers: { ...fields.step.headers, ...headers } }) };
    const seen = await this.#session.attempt({ step, after: base?.after });
    const key = String(values.key);
    const quotation = hasWorked(seen) ? this.#suspectOfMishap(seen) : quotationIn(seen, fields.sent, values);
    for (const { value, mismatches } of fields.sent)
      if (typeof value === 'string') mismatches.push(...(seen.mismatches.get(fillText(value, values)) ?? []));
    if (base === undefined && (await this.#switchesToForm(step, seen))) return this.attempt();
    fields.tables = [...new Set([...seen.written.toReversed(), ...seen.read.toReversed(), ...fields.tables])];
    // Many services report success for a thing that does not exist, or show the form again.
    const isPage =
      /html/.test(seen.response?.headers.get('content-type') ?? '') && /<form/i.test(seen.response!.text);
    const isIdle =
      isWrite(fields.route) &&
      effectsOf(seen).length === 0 &&
      (isPage ||
        fields.sent.some(
          ({ value }) => JSON.stringify(value) === '[]' && this.#session.inspector.columns.length > 0,
        ) ||
        (seen.read.length + seen.written.length > 0 && fields.sent.some(fields.isDangling)));
    const works = accepts ? await accepts(seen, step) : hasWorked(seen) && !isIdle && quotation === undefined;
    return { step, seen, key, works, quotation, fields: fields.described, missed: this.missedIn(seen, step) };
  }

  /**
   * If a request succeeded but caused a crash or a foreign-key error, blames a field with a guessed id, as if the error had quoted its
   * value.
   */
  #suspectOfMishap(seen: Reaction): Quotation | undefined {
    const message = mishapIn(seen);
    if (message === undefined) return undefined;
    const { sent, isDangling } = this.fields;
    const field = sent.find((other) => isDangling(other) || this.#quoted.has(other));
    return field && { path: field.path, message };
  }

  /**
   * The fields that the handler looked for or the schema declares, but that the request lacks. If the handler uses the body as a whole, the
   * columns of its table stand in for a schema.
   */
  missedIn(seen: Reaction, step: FullStep): RequestPlace[] {
    const { fields } = this;
    const { body, query, headers } = fields.route;
    const text = JSON.stringify([step.json, step.form, step.headers]);
    const declared = [
      ...this.#declaredPaths(),
      // The handler finds a field that was not sent if a validator has filled in its default.
      ...this.#ofRequest(seen.lookups).filter(([part]) => part === 'body' && step.json !== undefined),
      ...Object.entries({ body, query, headers }).flatMap(([part, schema]) =>
        propertiesOf([part], flattened(schema ?? {})),
      ),
    ].filter((path) => !text.includes(`"${path.at(-1)}":`) && !step.request.includes(`${path.at(-1)}=`));
    // Some frameworks look for each field in the body and in the query, and for the token of a session in several places.
    const inBody = seen.lookups.filter(([part]) => part === 'body').map((path) => path.at(-1));
    const known = [...this.#ofRequest(seen.missed), ...declared].filter(
      (path) =>
        fields.canSend(path) &&
        !guesses.csrf.test(path.at(-1)!) &&
        !(path[0] === 'query' && inBody.includes(path.at(-1))),
    );
    const isOpaque =
      seen.isEnumerated &&
      ![...known, ...fields.sent.map(({ path }) => path)].some(([part]) => part === 'body');
    return [
      ...new Map(
        (isOpaque ? this.#columnPaths(false) : known).map((path) => [path.join('.'), path]),
      ).values(),
    ];
  }

  /** Like `run`, but from the state that was saved before, and without dropping needless fields. */
  async repair(limit: number): Promise<RequestAttempt> {
    let current = await this.attempt();
    let best = current;
    for (let count = 1, futile = 0; count < limit && futile < futileMax && !current.works; count += 1) {
      const { seen } = current;
      if (this.#isHopeless(seen)) break;
      const referring = await this.#withCapturedId(current);
      if (referring !== undefined) {
        [current, best, futile] = [referring, referring, 0];
        continue;
      }
      // Stop until a real id is available. Further changes would only drop the reference field, and so skip the code that uses it.
      if (isFalseSuccess(current)) return current;
      const hinted = this.#followHint(seen);
      const isInformed =
        hinted === undefined &&
        (this.#repair(seen) ||
          this.#addLookedFor(seen) ||
          this.#referToMissed(seen) ||
          this.#addDeclared(seen));
      const change = isInformed ? undefined : (hinted ?? this.#changeOne(seen));
      if (!isInformed && change === undefined) break;
      const next = await this.attempt();
      const isAnswered =
        hinted !== undefined &&
        progressOf(next.seen) >= progressOf(seen) &&
        obstacleIn(next.seen).kind === obstacleIn(seen).kind &&
        hintedValues(this.#vagueText(next.seen), this.#session.inspector.startMs)[0] !== hinted.field.value;
      if (change === undefined || next.works || isAnswered || this.#isFurther(next.seen, seen, change.field))
        [current, futile] = [next, 0];
      else [change.field.value, futile] = [change.before, futile + 1];
      const scoreOf = ({ seen: reaction, step, quotation }: RequestAttempt) =>
        progressOf(reaction) + 10 * this.#session.sourcesIn(step).length + Number(quotation !== undefined);
      // On a tie, keep the earlier attempt unless it was malformed, because the first values are the likeliest.
      if (
        current.works ||
        scoreOf(current) > scoreOf(best) ||
        (scoreOf(current) === scoreOf(best) && best.seen.response?.status === 400)
      )
        best = current;
    }
    return best;
  }

  /** Tries the captured ids in a field whose made-up value the service has quoted. Returns the attempt with the first that it accepts. */
  async #withCapturedId({ quotation, seen }: RequestAttempt): Promise<RequestAttempt | undefined> {
    const field = quotation && this.fields.at(quotation.path);
    if (quotation === undefined || field === undefined || this.#quoted.has(field)) return undefined;
    this.#quoted.add(field);
    const { value: madeUp } = field;
    const { knowledge, values } = this.#session;
    for (const id of idsFor(quotation, seen, knowledge.sources)) {
      field.value = id;
      const next = await this.attempt();
      const gain = progressOf(next.seen) - progressOf(seen);
      const isQuoted = next.seen.response?.text.includes(fillText(id, values));
      if (isFalseSuccess(next) && next.quotation?.path === field.path) continue;
      if (next.works || gain > 0 || (gain === 0 && next.quotation !== undefined && !isQuoted)) return next;
    }
    field.value = madeUp;
    return undefined;
  }

  /** Whether the response shows that no change to the fields will help. */
  #isHopeless(seen: Reaction): boolean {
    if (
      ['unsupported', 'upload'].includes(obstacleIn(seen).kind) ||
      [405, 429, 501, 503].includes(seen.response?.status ?? 0)
    )
      return true;
    const { sent } = this.fields;
    const mayBeOwnership = sent.some(
      (field) =>
        field.tried.length < 4 &&
        !holdsFields(field.value) &&
        looksLikeReference(this.fields.referenceOf(field)),
    );
    const usesBody = this.#lookups(seen).some(
      ([part, name]) => part === 'body' || guesses.requestHeader.test(name!),
    );
    const vague = this.#vagueText(seen);
    const isUnread =
      seen.isParsed &&
      !seen.isEnumerated &&
      !usesBody &&
      !this.#lookups(seen).some(([part]) => part === 'query') &&
      this.fields.route.encoding === undefined &&
      seen.response?.status !== 500 &&
      vague !== '' &&
      !guesses.wantsList.test(vague);
    return !mayBeOwnership && (isUnread || (isUnauthorized(seen) && !this.#options.accepts && !usesBody));
  }

  async #switchesToForm({ json, ...step }: FullStep, seen: Reaction): Promise<boolean> {
    const needsBody = !hasWorked(seen) || seen.lookups.some(([part]) => part === 'body');
    if (json === undefined || seen.isParsed || this.#hasTriedForm || this.fields.route.encoding || !needsBody)
      return false;
    this.#hasTriedForm = true;
    const { isParsed, response } = await this.#session.send({ ...step, form: { field: 1 } });
    this.fields.isForm = isParsed || (seen.response?.status === 415 && response?.status !== 415);
    return this.fields.isForm;
  }

  /** The fields that the program has looked for inside those that are sent. */
  #lookups({ lookups }: Reaction): RequestPlace[] {
    return this.#ofRequest(lookups).filter((path) => holdsFields(this.fields.at(path.slice(0, -1))?.value));
  }

  /** Turns what the program has read into the paths of fields, without those that only middleware reads. */
  #ofRequest(places: readonly RequestPlace[]): RequestPlace[] {
    const { encoding } = this.fields.route;
    const { ambient } = this.#session.knowledge;
    const isWrapped = encoding?.kind === 'trpc' && encoding.isWrapped;
    return places
      .filter(
        ([part, key]) => part === 'headers' || (isWrapped ? key === 'json' : encoding?.kind !== 'graphql'),
      )
      .map((path) => (isWrapped && path[0] !== 'headers' ? ['body', ...path.slice(2)] : path))
      .filter((path) => path.length > 1 && !ambient.has(path.join('.')));
  }

  /** The fields that a message may be about. Path parameters are always present, so they cannot be reported as missing. */
  #suspectsOf(text: string): RequestField[] {
    return this.fields.sent.filter(({ path }) => path[0] !== 'parameters' || !guesses.absence.test(text));
  }

  /** The fields that are sent and that a complaint is about. */
  #blamedBy({ text, subjects }: FieldComplaint): RequestField[] {
    const sent = this.#suspectsOf(text);
    const named = subjects.flatMap((end) =>
      sent
        .filter(({ path }) => endsWith(path, end))
        .sort((left, right) => left.path.length - right.path.length)
        .slice(0, 1),
    );
    if (named.length > 0 || subjects.some(({ length }) => length > 1))
      return /each value/.test(text)
        ? named.map((field) => this.fields.at([...field.path, '0']) ?? field)
        : named;
    const words = ` ${wordsOf(text)} `;
    const { values } = this.#session;
    const isQuoted = (value: unknown) =>
      ['string', 'number'].includes(typeof value) && text.endsWith(`: "${fillText(String(value), values)}"`);
    const quoted = sent.filter(({ value }) => isQuoted(value));
    return quoted.length > 0
      ? quoted
      : sent.filter(({ name, value }) => !holdsFields(value) && words.includes(` ${wordsOf(name)} `));
  }

  /** Returns whether anything has changed. */
  #repair(seen: Reaction): boolean {
    const { fields } = this;
    const before = JSON.stringify(fields.step);
    const blamed = new Set<RequestField>();
    const complaints = complaintsIn(seen).map((complaint) => ({
      ...complaint,
      // The base has worked, so any complaint is about what was added.
      culprits:
        this.#options.base && complaint.subjects.length === 0 && fields.sent.length === 1
          ? fields.sent
          : this.#blamedBy(complaint),
    }));
    const old = new Set(fields.sent);
    for (const { text, subjects, culprits } of complaints) {
      if (this.#repairShape(text, seen)) continue;
      if (guesses.unwanted.test(text) && culprits.length > 0) {
        for (const field of culprits) field.value = undefined;
        continue;
      }
      for (const field of culprits) field.complaints.unshift(text);
      for (const end of subjects) {
        const field = this.#suspectsOf(text).find(({ path }) => endsWith(path, end));
        if (field === undefined) this.#addNamed(end, text, seen);
        else if (!old.has(field)) {
          // Several complaints about a missing field describe it together.
          field.complaints.push(text);
          field.tried.length = 0;
          fields.change(field);
        }
      }
      if (culprits.length === 1 && subjects.length < 2) blamed.add(culprits[0]!);
    }
    // A field that was never sent is a likelier cause than one whose name merely occurs in a message.
    const isVague = complaints.every(({ subjects }) => subjects.length === 0);
    if (isVague && before === JSON.stringify(fields.step) && this.#addLookedFor(seen)) return true;
    for (const field of blamed) {
      const holdsNew = fields.sent.some(
        (other) => !old.has(other) && other.path.join('.').startsWith(`${field.path.join('.')}.`),
      );
      if (
        field.value === undefined ||
        holdsNew ||
        (field.value === someList && before !== JSON.stringify(fields.step))
      )
        continue;
      if (field.tried.length < valuesMax[field.isRequired ? 'required' : 'optional'] && fields.change(field))
        continue;
      field.value = field.isRequired ? field.tried[0] : undefined;
    }
    return before !== JSON.stringify(fields.step);
  }

  /** Without a validator, a `TypeError` reveals that the handler expects an object or a list. Returns whether a field was added. */
  #repairShape(text: string, seen: Reaction): boolean {
    const { fields } = this;
    if (
      guesses.wantsList.test(text) &&
      fields.at(['body']) &&
      !fields.sent.some(({ path }) => path[0] === 'body') &&
      this.#lookups(seen).every(([part]) => part !== 'body') &&
      !seen.isEnumerated
    )
      return fields.add(['body', '0'], true) !== undefined;
    const [, member] = /(?:undefined \(reading|destructure property) '(\w+)'/.exec(text) ?? [];
    const inBody = this.#lookups(seen).filter(([part]) => part === 'body');
    const [, list] =
      /(\w+)(?: is not iterable|\.(?:map|forEach|reduce|filter) is not a function)/.exec(text) ?? [];
    const isBodyList =
      list !== undefined &&
      (list === 'body' || inBody.length > 0) &&
      inBody.every(([, key]) => listMethod.test(key!));
    const element = isBodyList && !this.#options.base ? fields.add(['body', '0'], true) : undefined;
    if (element !== undefined) {
      // Only an object shows which fields the handler looks for.
      fields.set(element, {});
      return true;
    }
    const absent = inBody.filter((path) => fields.at(path) === undefined);
    const path =
      list !== undefined
        ? inBody.find((other) => other.at(-1) === list)
        : absent.length === 1
          ? absent[0]
          : undefined;
    const isText = member !== undefined && member in String.prototype;
    if (path === undefined || isText || (member ?? list) === undefined) return false;
    // The undefined value may instead be a row that was not found because its key was missing.
    if (list === undefined && (fields.isColumn(path.at(-1)!) || guesses.id.test(path.at(-1)!))) return false;
    return (
      fields.add([...path, member === undefined || listMethod.test(member) ? '0' : member], true) !==
      undefined
    );
  }

  /** Adds a field that a message names. Messages often omit its place or spell it differently, so it takes the likeliest that is new. */
  #addNamed(end: RequestPlace, text: string, seen: Reaction): void {
    const { fields } = this;
    // With these statuses, a message such as "The ticket must be resolved first" is about state, not about a field.
    if ([403, 404, 409].includes(seen.response?.status ?? 0) && !guesses.absence.test(text)) return;
    const lookups = this.#lookups(seen);
    const isRooted = end.length > 1 && fields.at(end.slice(0, 1)) !== undefined;
    const mentioned = [...lookups, ...this.#declaredPaths()].filter(
      (path) =>
        endsWith(path, end) ||
        (nounOf(path.at(-1)!).includes(nounOf(end.at(-1)!)) &&
          ` ${wordsOf(text)} `.includes(` ${wordsOf(path.at(-1)!)} `)),
    );
    const absent = lookups.filter((path) => path[0] === 'body' && fields.at(path) === undefined);
    const owners = [
      ...(absent.length === 1 ? absent : []).filter(
        (path) => nounOf(path.at(-1)!) === routeSubject(fields.route) || path.at(-1) === 'user',
      ),
      ...fields.objects.map(({ path }) => path).reverse(),
      ['query'],
    ];
    // If the program looks up its fields one by one, we have seen all that it wants and need not guess.
    const isComplete =
      !seen.isEnumerated && lookups.some(([part]) => part === 'body') && owners[0] !== absent[0];
    const camel = end.map((key) => key.replace(/_([a-z])/g, (_, letter) => letter.toUpperCase()));
    // A field may itself be called "header".
    const isHeader = guesses.header.test(text) && !guesses.header.test(end.at(-1)!);
    const possible = [
      ...(isHeader ? [['headers', end.at(-1)!.toLowerCase()]] : []),
      ...(isComplete ? [] : owners).flatMap((owner) => [end, camel].map((keys) => [...owner, ...keys])),
    ];
    const nested = end.length > 1 && fields.at(['body', end[0]!]) !== undefined ? [['body', ...end]] : [];
    for (const path of isRooted ? [end] : [...nested, ...mentioned, ...possible]) {
      const dropped = fields.at(path);
      if (dropped !== undefined && !dropped.isRequired) {
        dropped.isRequired = true;
        return void fields.change(dropped);
      }
      if (fields.add(path, true, text) !== undefined) return;
    }
  }

  /**
   * Fills up to two made-up fields with ids of the kind that the service did not find. Fields such as `source` and `destination` do
   * not say what they refer to, and may only work together.
   */
  #referToMissed(seen: Reaction): boolean {
    const { fields } = this;
    const { knowledge, values } = this.#session;
    const source = missedSource(seen, knowledge.sources);
    if (source === undefined || fields.sent.some(({ tried }) => tried.includes(`{${source.variable}}`)))
      return false;
    const madeUp = fields.sent
      .filter(({ path }) => path[0] !== 'headers')
      .filter(
        (field) =>
          fields.isDangling(field) ||
          (!guesses.content.test(field.name) && /-\{key\}$|^\{uuid\}$/.test(String(field.value))),
      );
    const isInKey = ({ value }: RequestField) =>
      Number(seen.read.join().includes(fillText(String(value), values)));
    const [first, second] = madeUp.sort((left, right) => isInKey(right) - isInKey(left));
    if (first !== undefined) fields.set(first, `{${source.variable}}`);
    if (second !== undefined) fields.set(second, `{${(twinOf(knowledge, source) ?? source).variable}}`);
    return first !== undefined;
  }

  #addLookedFor(seen: Reaction): boolean {
    const lookups = this.#lookups(seen).filter(
      ([part, name]) => part !== 'headers' || guesses.requestHeader.test(name!),
    );
    // Middleware looks up many query parameters, so they are only tried if the request has no body fields.
    const parts = [
      'body',
      'headers',
      ...(this.fields.sent.some(({ path }) => path[0] === 'body') || isUnauthorized(seen) ? [] : ['query']),
    ];
    return parts.some((part) => this.#addAll(lookups.filter((path) => path[0] === part)));
  }

  /** Adds optional fields or columns: schemas often fail to say what is required, and some bodies go straight into a table. */
  #addDeclared(seen: Reaction): boolean {
    const { isAboutAccount } = this.#options;
    const isMalformed =
      ['invalid', 'error'].includes(obstacleIn(seen).kind) && seen.response?.answer.kind !== 'conflict';
    if (!isAboutAccount && !isMalformed) return false;
    const lacksPassword = isAboutAccount && !this.fields.sent.some(({ name }) => guesses.password.test(name));
    const usual = lacksPassword
      ? guesses.accountFields.values.map((name) => [...(this.fields.objects.at(-1)?.path ?? ['body']), name])
      : [];
    const isBare = !this.fields.sent.some(({ path, value }) => path[0] === 'body' && !holdsFields(value));
    const declared = this.#declaredPaths().filter(
      (path) => isBare || guesses.oftenRequired.test(path.at(-1)!),
    );
    return (
      this.#addAll(declared.slice(0, 12)) ||
      this.#addAll(usual) ||
      (isBare && (seen.isEnumerated || !seen.isParsed) && this.#addAll(this.#columnPaths(true)))
    );
  }

  #addAll(paths: readonly RequestPlace[]): boolean {
    // When extending a base request, only add fields nested in the ones under test. Its other optional fields get their own searches.
    const isInside = (path: RequestPlace) =>
      this.fields.sent.some(
        (field) => field.path.join() === path.slice(0, -1).join() && field.tried.length > 0,
      );
    return paths
      .map((path) => (!this.#options.base || isInside(path)) && this.fields.add(path, false))
      .some(Boolean);
  }

  #declaredPaths(): RequestPlace[] {
    return this.fields.objects.flatMap(({ path, schema }) => propertiesOf(path, schema));
  }

  #columnPaths(onlyRequired: boolean): RequestPlace[] {
    const { columns, objects } = this.fields;
    const names = columns
      .filter(
        ({ table, name, isRequired }) =>
          table === columns[0]!.table &&
          ((onlyRequired && isRequired) || guesses.content.test(name)) &&
          !guesses.generatedColumn.test(name),
      )
      .map(({ name }) => (guesses.password.test(name) ? 'password' : name));
    return objects.slice(-1).flatMap(({ path }) => names.map((name) => [...path, name]));
  }

  /** The text of the service's complaints, or an empty string if any of them names a field. */
  #vagueText(seen: Reaction): string {
    const complaints = complaintsIn(seen);
    const isVague = complaints.every(
      (complaint) => complaint.subjects.length === 0 && this.#blamedBy(complaint).length === 0,
    );
    return isVague ? complaints.map(({ text }) => text).join(' ') : '';
  }

  /** Tries a suggested value in one field. A message such as "URL is not valid" says what is wanted, but not where. */
  #followHint(seen: Reaction): FieldChange | undefined {
    const [value] =
      obstacleIn(seen).kind === 'invalid'
        ? hintedValues(this.#vagueText(seen), this.#session.inspector.startMs)
        : [];
    const field = this.fields.sent.find(
      (other) => String(other.value).endsWith('-{key}') && !other.tried.includes(value),
    );
    if (value === undefined || field === undefined) return undefined;
    const before = field.value;
    this.fields.set(field, value);
    return { field, before };
  }

  /** Changes or drops the field that is likeliest to be wrong. */
  #changeOne(seen: Reaction): FieldChange | undefined {
    const { fields } = this;
    const isAboutThings = obstacleIn(seen).kind !== 'invalid';
    const costOf = (field: RequestField) =>
      field.tried.length -
      2 * Number(field.mismatches.length > 0) -
      2 * Number(isAboutThings && looksLikeReference(fields.referenceOf(field))) +
      3 *
        Number(
          holdsFields(field.value) || guesses.password.test(field.name) || field.schema.type !== undefined,
        );
    // First try values that exist in the service, such as another user's address. They are likelier to work than more made-up ones.
    for (const field of isAboutThings
      ? fields.sent.filter(({ value }) => String(value).includes('{key}'))
      : []) {
      const [before, [value]] = [field.value, fields.existingValues(field, seen.read.slice(-1))];
      if (
        value === undefined ||
        field.tried.length > 3 ||
        String(before).includes('@') !== String(value).includes('@')
      )
        continue;
      fields.set(field, value);
      return { field, before };
    }
    // Give up on a reference after a few made-up values, since none of them will name an existing resource.
    const isSpent = (field: RequestField) => fields.isDangling(field) && field.tried.length > 3;
    for (const field of fields.sent
      .filter((other) => !isSpent(other) && other.tried.length > 0)
      .sort((left, right) => costOf(left) - costOf(right))) {
      const before = field.value;
      if (
        !field.isRequired &&
        !field.tried.includes(undefined) &&
        (field.tried.length > 1 || fields.isDangling(field))
      )
        fields.set(field, undefined);
      else if (!fields.change(field)) continue;
      return { field, before };
    }
    return undefined;
  }

  #isFurther(next: Reaction, last: Reaction, changed: RequestField): boolean {
    const gain = progressOf(next) - progressOf(last);
    // Replacing a real id with a made-up one changes the error, but is not progress.
    if (
      this.fields.isDangling(changed) &&
      changed.tried.some((value) => this.#session.sourcesIn(value).length > 0)
    )
      return false;
    if (gain !== 0) return gain > 0;
    // It is also progress if a validator that stops at the first mistake now complains about another field.
    const old = complaintsIn(last).map(({ text }) => text);
    const fresh = complaintsIn(next).filter(({ text }) => !old.includes(text));
    const blamed = fresh.flatMap((complaint) => this.#blamedBy(complaint));
    return changed.value !== undefined && blamed.length > 0 && !blamed.includes(changed);
  }
}

const isFalseSuccess = ({ seen, works, quotation }: RequestAttempt): boolean =>
  !works && hasWorked(seen) && quotation !== undefined;

const propertiesOf = (path: RequestPlace, { properties = {} }: Schema): RequestPlace[] =>
  Object.entries(properties).flatMap(([key, part]) => (part?.readOnly ? [] : [[...path, key]]));

const fieldKey = (path: RequestPlace): string =>
  path.map((key) => wordsOf(key).replaceAll(' ', '')).join('.');

const endsWith = (path: RequestPlace, end: RequestPlace): boolean =>
  fieldKey(path.slice(1).slice(-end.length)) === fieldKey(end) ||
  (end.length > 1 && fieldKey(path) === fieldKey(end));
