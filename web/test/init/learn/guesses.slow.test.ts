/** Each row of the table of guesses is useful: the code that uses it does the right thing with its example, and does not without the row. */

import { describe, expect, test } from 'vitest';
import { propertiesOf } from '../../../../sim/check/plain.ts';
import { guesses, someList } from '../../../../sim/http/guesses.ts';
import { graphql } from '../../../../sim/http/routes/graphql.ts';
import { openApi } from '../../../../sim/http/routes/openapi.ts';
import type { RouteReader } from '../../../../sim/http/routes/reader.ts';
import { type ApplicationRoute, titleOf } from '../../../../sim/http/routes/route.ts';
import { exampleVariables } from '../../../../sim/init/reading/compose.ts';
import { preparations } from '../../../../sim/init/reading/databases.ts';
import { environmentOf, plausibleValue } from '../../../../sim/init/reading/environment.ts';
import {
  migrationCommands,
  seedCommand,
  startProgram,
  workerScript,
} from '../../../../sim/init/reading/scripts.ts';
import { applicationFolders } from '../../../../sim/init/reading/workspaces.ts';
import type { Untyped } from '../../../../sim/sandbox/modules/node-internals.ts';
import { inProject } from '../../../../test/init/projects.ts';
import { rateLimitAdvice } from '../../../init/advice.ts';
import { tryWithRepairs } from '../../../init/draft/repairs.ts';
import { holderOf } from '../../../init/draft/symptoms.ts';
import { keepsData } from '../../../init/draft/trouble.ts';
import { noKnowledge, unobserved } from '../../../init/learn/knowledge.ts';
import { complaintsIn } from '../../../init/learn/requests/complaints.ts';
import { RequestFields } from '../../../init/learn/requests/fields.ts';
import { subjectOf } from '../../../init/learn/requests/names.ts';
import { hasWorked, obstacleIn, type ServiceInspector } from '../../../init/learn/requests/reaction.ts';
import { RequestSearch } from '../../../init/learn/requests/search.ts';
import { addSources, missedSource, sourcesFor } from '../../../init/learn/requests/sources.ts';
import { type Column, tableCount } from '../../../init/learn/requests/tables.ts';
import { hintedValues, type ValueClues, valuesFor } from '../../../init/learn/requests/values.ts';
import { SessionGate, tokensIn } from '../../../init/learn/sign-in/gate.ts';
import { rolesIn } from '../../../init/learn/sign-in/roles.ts';
import { passwordsInProject, seededAccounts } from '../../../init/learn/sign-in/seeded-accounts.ts';
import { adminValue, claimsFor, insertion } from '../../../init/learn/sign-in/user-rows.ts';
import { isNamedAfter } from '../../../init/stack/addresses.ts';
import { packageParts } from '../../../init/stack/packages.ts';
import {
  type FakeHandler,
  type FakeHandlers,
  learnt,
  reactionOf,
  routeNamed,
  sessionWith,
  signed,
} from './fake-service.ts';

const startMs = Date.UTC(2026, 0, 1);
const db = { name: 'db', service: 'postgres', user: 'ann', database: 'shop', init: [] } as const;

// Projects

const withScript = (read: () => unknown) => (name: string) =>
  inProject({ 'package.json': JSON.stringify({ scripts: { [name]: 'node task.js' } }), 'task.js': '' }, read);
const started = () => propertiesOf(startProgram()).run;
const preparedBy = (...files: string[]) =>
  inProject(Object.fromEntries(files.map((file) => [file, ''])), () => preparations(undefined)[0]);
const passwordsIn = (file: string, text: string) =>
  inProject({ [file]: text }, () => passwordsInProject().mentioned);

const madeUp = (name: string) => plausibleValue(name, undefined, []);
const drafted = (name: string, given = 'other') => environmentOf({ [name]: given }, '', [db]).env[name];
const ofDatabase = (part: string) => drafted(`DB_${part}`);
const whenRead = (name: string) => environmentOf({}, `process.env.${name}`, []).env[name];

/** Whether a program gets to start that fails with this message for as long as it lacks a variable. */
async function startsWithout(name: string, message: string): Promise<boolean> {
  const program = { name: 'app', folder: '.', run: './server.js', entry: undefined, args: [], env: {} };
  const failure: Untyped = { unset: [name], health: { stderr: [message], listened: [] } };
  const { trial } = await tryWithRepairs(
    { program, companions: [], omitted: [], databases: [], unset: [], variables: [] },
    Infinity,
    async (project) => ({
      project,
      problems: [],
      trial: name in project.program.env ? { port: 80 } : failure,
    }),
  );
  return trial?.port !== undefined;
}

// Routes

/** The routes that a reader finds in a service that has only these paths. */
const routesBy = async (
  reader: RouteReader,
  served: Readonly<Record<string, unknown>>,
  known: string[] = [],
) =>
  reader.read({
    ask: async (_, url) => reactionOf(url in served ? 200 : 404, served[url]).response,
    routes: known.map(routeNamed),
    objectsWith: () => [],
    mentions: () => false,
    expressApplications: () => [],
    refresh() {},
  });
const titles = async (routes: Promise<readonly ApplicationRoute[]>) => (await routes).map(titleOf);
const document = { openapi: '3.0.0', paths: { '/shows': { get: {} } } };

function introspection(...names: string[]) {
  const fields = names.map((name) => ({ name, args: [], type: { name: 'String' } }));
  const types = [
    { name: 'Query', fields: [{ name: 'show', args: [], type: { name: 'Show' } }] },
    { name: 'Show', fields },
    { name: 'String', kind: 'SCALAR' },
  ];
  return { data: { __schema: { queryType: { name: 'Query' }, types } } };
}

// Values and messages

const valuesOf = (name: string, clues: Partial<ValueClues> = {}) =>
  valuesFor({ name, schema: {}, column: undefined, complaints: [], mismatches: [], ...clues }, startMs);
const first = (name: string, clues?: Partial<ValueClues>) => valuesOf(name, clues)[0];
const after = (complaint: string) => first('tier', { complaints: [complaint] });
const blamed = (body: unknown) =>
  complaintsIn(reactionOf(400, body)).flatMap(({ subjects }) => subjects.map((path) => path.join('.')));
const obstacle = (message: string) => obstacleIn(reactionOf(400, message)).kind;
const column = (name: string, rest: Partial<Column> = {}): Column => ({
  ...{ store: 'postgres', table: 'shows', relation: 'shows', name, type: 'text' },
  ...{ isRequired: false, references: null, options: [], samples: [], values: [], ...rest },
});

function sourcesIn(body: unknown, title = 'POST /shows') {
  const knowledge = noKnowledge();
  const request = { id: title, route: routeNamed(title), step: { request: title }, ...unobserved() };
  addSources(knowledge, request, reactionOf(201, body).response!, 'created');
  return knowledge.sources;
}

/** The part of a response that is tried first for a field of another request. */
const linked = (name: string, body: unknown, title?: string) =>
  sourcesFor(
    { name, subject: 'ticket', path: '/tickets', isParameter: false, tables: [] },
    sourcesIn(body, title),
  )[0]?.capture;
const echoed = (name: string) => linked(name, { [name]: 'x7' });

// Requests

const shows = routeNamed('POST /shows');
const fieldsOf = () => new RequestFields(shows, sessionWith({}));
/** The request that the search finds for a handler. */
async function found(
  handler: FakeHandler,
  body?: ApplicationRoute['body'],
  facts?: Partial<ServiceInspector>,
) {
  const session = sessionWith({ 'POST /shows': handler }, facts);
  const { works, step } = await new RequestSearch({ ...shows, ...(body && { body }) }, session).run();
  return works ? step : undefined;
}
const bodyFound = async (...given: Parameters<typeof found>) => (await found(...given))?.json;
/** It takes the body as a whole, so nobody sees which field it wants. */
const needing =
  (name: string, refusal: ReturnType<FakeHandler> = 400): FakeHandler =>
  ({ body }) =>
    name in { ...body } ? 201 : refusal;
const triedLast = async (...all: string[]) =>
  [...(await learnt(Object.fromEntries(all.map((title) => [title, () => 204])))).requests.keys()].at(-1);

// Signing in

/** A service with passwords, whose tokens are the addresses of its users. */
function accounts({ signUp = '/signup', logIn = '/signin', name = 'email', scheme = 'Bearer' } = {}) {
  const passwords = new Map<string, string>();
  const handlers = {
    [`POST ${signUp}`]: ({ body: { email, password } }) =>
      email && password && !passwords.has(email) && passwords.set(email, password) ? 201 : 400,
    [`POST ${logIn}`]: ({ body: { [name]: email, password } }) =>
      password && passwords.get(email) === password ? { token: email, refreshToken: 'spare' } : 401,
    'GET /notes': ({ headers: { authorization } }) =>
      [...passwords.keys()].some((email) => authorization === `${scheme} ${email}`) ? {} : 401,
  } satisfies FakeHandlers;
  return { handlers, passwords };
}
async function entrance(handlers: FakeHandlers, facts?: Partial<ServiceInspector>) {
  const { setup, login } = (await learnt(handlers, facts)).signIn!;
  return (login.length > 0 ? login : setup).map(({ route }) => route.path).join(' ');
}
const entranceWith = (option: string) => (value: string) => entrance(accounts({ [option]: value }).handlers);
const accountIn = async (handlers: FakeHandlers, facts?: Partial<ServiceInspector>) =>
  (await learnt(handlers, facts)).signIn!.account;
const seeded = (env: Record<string, string>) =>
  seededAccounts(sessionWith({}, { env }).inspector, { mentioned: [], secrets: [] })[0];
const providers = [{ by: 'google', issuer: 'https://accounts.example.com' }];

/** The kind of account that clients get if this variable signs the tokens, and five others look like keys too. */
function signingWith(name: string) {
  const others = Object.fromEntries([...'ABCDE'].map((letter) => [`${letter}_KEY`, letter]));
  const guarded: FakeHandler = ({ headers, seen }) => {
    const isValid = signed(headers.authorization).secret === 'right';
    seen.claims = isValid ? ['sub'] : [];
    return isValid ? {} : 401;
  };
  return accountIn({ 'GET /notes': guarded }, { env: { ...others, [name]: 'right' } });
}

type Case = readonly [use: (example: string) => unknown, result: unknown];

// biome-ignore format: a case for each line, as in the table
const cases: Record<keyof typeof guesses, Case> = {
  flag: [first, true],
  email: [first, 'user{key}@example.com'],
  userName: [first, 'tester{key}'],
  personName: [first, 'Taylor'],
  redirect: [first, '/'],
  url: [first, 'https://example.com/{key}'],
  phone: [first, '+14155552671'],
  duration: [first, 60_000],
  card: [first, '4242424242424242'],
  stock: [first, 3],
  number: [first, 1],
  size: [first, 20],
  year: [first, 2025],
  colour: [first, '#336699'],
  currency: [first, 'USD'],
  country: [first, 'US'],
  language: [first, 'en'],
  timeZone: [first, 'UTC'],
  postcode: [first, '94103'],
  domain: [first, '{key}.example.com'],
  idempotencyKey: [first, '{uuid}'],
  object: [first, {}],
  list: [first, someList],

  mailHost: [(name) => drafted(name, 'mailhog'), 'smtp.example.com'],
  mailPort: [madeUp, '587'],
  port: [madeUp, '3000'],
  listeningHost: [madeUp, '0.0.0.0'],
  logLevel: [madeUp, 'info'],
  ownUrl: [madeUp, 'http://localhost:3000'],
  sender: [madeUp, 'service@example.com'],
  tokenLifetime: [madeUp, '1d'],
  count: [madeUp, '10'],
  period: [madeUp, '3600'],
  feature: [madeUp, 'false'],
  region: [madeUp, 'us-east-1'],

  databaseUrl: [ofDatabase, 'postgres://ann@db:5432/shop'],
  databaseHost: [ofDatabase, 'db'],
  databasePort: [ofDatabase, '5432'],
  databaseUser: [ofDatabase, 'ann'],
  databasePassword: [ofDatabase, 'unused'],
  databaseName: [ofDatabase, 'shop'],
  databaseDialect: [ofDatabase, 'postgres'],
  databaseClient: [ofDatabase, 'pg'],
  databaseTls: [ofDatabase, undefined],

  startScript: [withScript(started), './task.js'],
  migrationScript: [withScript(migrationCommands), ['npm run db:migrate']],
  seedScript: [withScript(seedCommand), 'npm run db:seed'],
  resetScript: [(name) => keepsData(`npm run ${name}`), false],
  workerScript: [withScript(workerScript), 'start:worker'],
  entryFile: [(name) => inProject({ [`src/${name}.js`]: 'app.listen(80)' }, started), './src/server.js'],
  serverFile: [(file) => inProject({ [file]: 'start()' }, started), './server.js'],
  schemaFile: [(name) => preparedBy(`db/${name}/1.sql`), ['./db/migrations']],
  seedFile: [(file) => preparedBy('schema.sql', file), ['./schema.sql', './seed.sql']],
  exampleFile: [(file) => inProject({ [file]: 'MODE=fast' }, exampleVariables), { MODE: 'fast' }],
  notProgram: [(folder) => preparedBy(`${folder}/schema.sql`, 'src/db/schema.sql'), ['./src/db/schema.sql']],
  packagesFolder: [(folder) => inProject({ [`${folder}/api/package.json`]: '{ "dependencies": { "koa": "2" } }' }, applicationFolders), ['apps/api']],
  taskContainer: [(name) => inProject({ [`${name}/package.json`]: '{}', [`${name}/server.js`]: "require('pg')" }, () => packageParts().length), 0],
  serviceWord: [(word) => isNamedAfter('STOCK_URL', `stock-${word}`), true],

  databaseVariable: [drafted, 'db'],
  addressVariable: [(name) => holderOf({ DRIVER: 'postgres', [name]: 'postgres' }, { host: 'postgres' })?.[0], 'STORE_HOST'],
  rateLimit: [(name) => drafted(name, '5'), '10000'],
  aboutRateLimit: [(name) => rateLimitAdvice([name]).includes(name), true],
  secret: [whenRead, expect.stringMatching(/.{32}/)],
  jwtSecret: [signingWith, 'own'],
  signingSecret: [signingWith, 'own'],
  neededSecret: [(name) => startsWithout(name, 'a key is required'), true],
  passwordVariable: [(name) => seeded({ ADMIN_EMAIL: 'ann@example.com', [name]: 'sesame' })?.password, 'sesame'],
  harmlessVariable: [whenRead, 'made-up'],
  variableInMessage: [(message) => startsWithout('S3_BUCKET', message), true],
  placeholder: [(value) => plausibleValue('BUCKET', value, []), 'made-up'],
  tlsOption: [(code) => environmentOf({ NODE_ENV: 'production' }, code, []).env.NODE_ENV, 'development'],
  apiKey: [(name) => accountIn({ 'GET /notes': ({ headers }) => (headers['x-api-key'] === 'right' ? {} : 401) }, { env: { [name]: 'right' } }), 'shared'],
  issuer: [(name) => claimsFor(['iss'], {}, undefined, { [name]: 'shop' }, false).iss, 'shop'],
  audience: [(name) => claimsFor(['aud'], {}, undefined, { [name]: 'shop' }, false).aud, 'shop'],
  clientId: [(name) => accountIn({ 'GET /notes': ({ headers }) => (signed(headers.authorization).sign?.aud === 'shop' ? {} : 401) }, { providers, env: { [name]: 'shop' } }), 'own'],

  adminLogin: [(name) => seeded({ [name]: 'ann@example.com' })?.names, ['ann@example.com']],
  foreignLogin: [(name) => seeded({ [name]: 'other', ADMIN_EMAIL: 'ann@example.com', ADMIN_PASSWORD: 'sesame' })?.password, 'sesame'],
  accountsFile: [(file) => passwordsIn(file, 'password: sesame'), ['sesame']],
  seedingFile: [(file) => passwordsIn(file, "password = 'sesame'"), ['sesame']],
  passwordInCode: [(code) => passwordsIn('seed.ts', code), ['sesame']],
  passwordInProse: [(sentence) => passwordsIn('README.md', sentence), ['sesame']],

  apiPrefix: [(prefix) => titles(routesBy(openApi, { '/openapi.json': document, [`/${prefix}/shows`]: [] })), ['GET /api/shows']],
  documentRoute: [(path) => titles(routesBy(openApi, { [path]: document }, [`GET ${path}`])), ['GET /shows']],
  documentPath: [(path) => titles(routesBy(openApi, { [path]: document })), ['GET /shows']],
  documentFolder: [(folder) => inProject({ [`${folder}/openapi.json`]: JSON.stringify(document) }, () => titles(routesBy(openApi, {}))), ['GET /shows']],
  graphqlRoute: [(path) => titles(routesBy(graphql, { [path]: introspection('id') }, [`POST ${path}`])), ['POST /v2/gql (show)']],
  essentialField: [async (name) => propertiesOf((await routesBy(graphql, { '/graphql': introspection('a', 'b', 'c', 'd', name) }))[0]!.encoding).document, 'query { show { a b c accessToken } }'],

  verb: [subjectOf, 'post'],
  update: [(path) => triedLast(`POST ${path}`, 'POST /team/shared/notes'), 'POST /notes/update'],
  removal: [(path) => triedLast(`POST ${path}`, 'PUT /notes'), 'POST /notes/remove'],
  logout: [(path) => triedLast(`POST ${path}`, 'DELETE /notes'), 'POST /auth/sign-out'],
  refresh: [async (path) => (await learnt({ ...accounts().handlers, [`POST ${path}`]: ({ headers }) => (headers.authorization === 'Bearer spare' ? 204 : 401) })).requests.has(`POST ${path}`), true],
  ownAccount: [async (path) => (await learnt({ [`GET ${path}`]: () => ({ id: 'x7' }), 'POST /notes': ({ body }) => (body.authorId === 'x7' ? 201 : 404) })).requests.has('POST /notes'), true],
  aboutAccount: [
    async (path) => {
      const { handlers, passwords } = accounts();
      const change: FakeHandler = ({ headers }) => (headers.authorization && passwords.set(headers.authorization.split(' ')[1], 'other') ? 204 : 401);
      return (await learnt({ ...handlers, [`POST ${path}`]: change })).obstacles.get(`POST ${path}`)?.kind;
    },
    'locks-out',
  ],
  sendsMail: [async (path) => (await learnt({ ...accounts().handlers, [`POST ${path}`]: ({ body }) => (body.email ? 204 : 400) })).requests.get(`POST ${path}`)?.step.json, { email: 'user{client}@example.com' }],

  firstAdmin: [entranceWith('signUp'), '/setup /signin'],
  signUp: [entranceWith('signUp'), '/auth/register /signin'],
  users: [entranceWith('signUp'), '/users /signin'],
  logIn: [entranceWith('logIn'), '/signup /login'],
  newSession: [entranceWith('logIn'), '/signup /sessions'],
  confirmation: [
    (path) => {
      const { handlers } = accounts();
      const signUp: FakeHandler = (request) => (handlers['POST /signup']!(request) === 201 ? { otp: '4711' } : 400);
      return entrance({ ...handlers, 'POST /signup': signUp, [`POST ${path}`]: ({ body }) => (body.code === '4711' ? 204 : 400) });
    },
    '/signup /verify /signin',
  ],
  notEntrance: [(path) => entrance({ ...accounts({ logIn: '/sessions' }).handlers, [`POST ${path}`]: () => 401, 'POST /login/apple': () => 401, 'POST /login/2fa': () => 401 }), '/signup /sessions'],
  tokenExchange: [
    (path) => {
      const exchange: FakeHandler = ({ body }) => (signed(body.idToken).sign ? { token: 'right' } : 401);
      return accountIn({ [`POST ${path}`]: exchange, 'GET /notes': ({ headers }) => (headers.authorization === 'Bearer right' ? {} : 401) }, { providers });
    },
    'own',
  ],
  aboutSessions: [(path) => accountIn({ [`POST ${path}`]: () => 401, 'GET /notes': () => ({}) }), 'unneeded'],

  password: [first, 'Correct-horse-1!'],
  repetition: [
    (name) => {
      const fields = fieldsOf();
      fields.set(fields.add(['body', 'password'], true)!, 'chosen');
      return fields.add(['body', name], true)!.value;
    },
    'chosen',
  ],
  loginName: [entranceWith('name'), '/signup /signin'],
  accountFields: [
    (name) => {
      const { handlers } = accounts({ name });
      return entrance({ ...handlers, 'POST /signup': (request) => handlers['POST /signup']!({ ...request, body: { ...request.body } }) });
    },
    '/signup /signin',
  ],
  credential: [(name) => tokensIn(reactionOf(200, { name: 'Ann', [name]: 'x7' }).response!), ['$.accessToken']],
  notCredential: [(name) => tokensIn(reactionOf(200, { [name]: 'x6', token: 'x7' }).response!), ['$.token']],
  tokenScheme: [entranceWith('scheme'), '/signup /signin'],
  credentialHeader: [(name) => fieldsOf().canSend(['headers', name]), false],
  requestHeader: [async (name) => (await found(({ headers }) => (headers[name] ? 201 : 400)))?.headers, { 'x-lock-token': expect.any(String) }],
  csrf: [async (name) => (await learnt({ 'GET /form': () => ({ [name]: 'x7' }), 'POST /notes': ({ headers }) => (headers['x-csrf-token'] === 'x7' ? 201 : 403) })).requests.has('POST /notes'), true],
  csrfCookie: [(name) => new SessionGate(sessionWith({})).csrfCaptureIn(reactionOf(204, null, { 'set-cookie': `${name}=x7` })), { csrf: 'cookie XSRF-TOKEN' }],
  code: [(name) => linked(name, { resetToken: 'x7' }), '$.resetToken'],
  admin: [(role) => first('role', { schema: { enum: ['USER', role] } }), 'ADMIN'],
  role: [(name) => rolesIn(column(name, { options: ['buyer', 'seller', 'buyer'] }), []), ["'seller'"]],
  superAdmin: [(role) => adminValue(column('role', { options: ['user', 'admin', role] })), "'super_admin'"],

  id: [(name) => linked(name, { id: 7 }), '$.id'],
  mainKey: [(name) => sourcesIn({ code: 'done', data: { [name]: 'x7' } }).find(({ isMain }) => isMain)?.capture, '$.data.slug'],
  naturalKey: [echoed, '$.sku'],
  issuedValue: [echoed, '$.version'],
  otherKey: [echoed, '$.bookingReference'],
  commonKey: [echoed, undefined],
  ownId: [(name) => linked('showId', { [name]: 'x7' }), '$.publicId'],
  person: [(name) => linked(`${name}Id`, { id: 7 }, 'POST /users'), '$.id'],
  inputWrapper: [(key) => fieldsOf().referenceOf({ path: ['body', key, 'id'], name: 'id' }).subject, 'show'],
  outputWrapper: [(key) => linked('showId', { [key]: [{ id: 7 }] }), '$.results[*].id'],

  date: [first, '2026-06-10T12:00:00.000Z'],
  endDate: [first, '2026-06-11T12:00:00.000Z'],
  birthday: [first, '1990-06-10T12:00:00.000Z'],
  category: [(name) => first(name, { schema: { example: 'cash' } }), 'cash'],
  funds: [async (name) => (await learnt({ 'POST /deposits': ({ body }) => (body[name] ? 201 : 400) })).requests.get('POST /deposits')?.fields[0]?.choices, [100]],
  content: [(name) => bodyFound(needing(name), undefined, { columns: [column(name)] }), { title: 'title-{key}' }],
  oftenRequired: [(name) => bodyFound(needing(name), { required: ['genre'], properties: { genre: {}, [name]: {} } }), { genre: 'genre-{key}', title: 'title-{key}' }],
  generatedColumn: [
    (name) => {
      const columns = [name, 'genre'].map((other) => column(other, { isRequired: true }));
      return bodyFound(({ body }) => (Object.keys(body).join() === 'genre' ? 201 : Object.keys(body).length > 0 ? 503 : 400), undefined, { columns });
    },
    { genre: 'genre-{key}' },
  ],
  confirmedColumn: [(name) => insertion('shows', [column(name, { type: 'boolean' })], false), expect.stringContaining('("email_verified") values (true)')],
  migrationsTable: [(table) => tableCount([column('id', { table })]), 0],
  bookkeeping: [(table) => hasWorked({ ...reactionOf(302), changed: [table] }), false],

  errorPlace: [(key) => blamed({ errors: [{ [key]: 'title', message: 'too dull' }] }), ['title']],
  envelope: [(key) => blamed({ [key]: ['title is required'] }), ['title']],
  errorLabel: [(key) => blamed({ error: { [key]: 'title is required' } }), ['title']],
  noise: [(key) => blamed({ error: { [key]: 'x7', title: 'too dull' } }), ['title']],

  missingFields: [blamed, ['title', 'price']],
  faultyFields: [blamed, ['title']],
  labelledField: [blamed, ['title']],
  ordinaryWord: [(word) => blamed(`${word} must try again`), []],

  absence: [(message) => bodyFound(needing('slot', [409, message])), { slot: 'slot-{key}' }],
  unwanted: [(message) => bodyFound(({ body }) => ('note' in { ...body } ? [400, message] : 201), { required: ['note'] }), {}],
  header: [async (message) => (await found(({ headers }) => ('x-tenant' in { ...headers } ? 201 : [400, message])))?.headers, { 'x-tenant': 'x-tenant-{key}' }],
  wantsList: [(message) => bodyFound(({ body }) => (Array.isArray(body) ? 201 : [400, message])), [expect.anything()]],
  listLength: [(message) => bodyFound(({ body }) => (Array.isArray(body.options) && body.options.length > 1 ? 201 : [400, message])), { options: [expect.anything(), expect.anything()] }],
  textLength: [after, 'samplexxxxxx{key}'],
  lettersOnly: [after, 'sample{key}'],
  choices: [after, 'gold'],
  filler: [(word) => valuesOf('tier', { complaints: [`must be either gold ${word} tin`] }).slice(0, 2), ['gold', 'tin']],
  rejectedValue: [after, 1],
  kindOfValue: [(message) => hintedValues(message, startMs), ['https://example.com/{key}']],

  notFound: [obstacle, 'missing'],
  unknownThing: [(message) => missedSource(reactionOf(400, message), sourcesIn({ id: 7 }))?.capture, '$.id'],
  upload: [obstacle, 'upload'],
  asksForSession: [obstacle, 'refused'],
  crossSite: [async (message) => (await learnt({ 'POST /notes': ({ headers }) => (headers.origin ? 201 : [403, message]) })).requests.has('POST /notes'), true],
};

test.each(Object.entries(cases))('the guess %s makes a difference', async (name, [use, result]) => {
  const row = guesses[name as keyof typeof guesses];
  expect(await use(row.example)).toEqual(result);
  row.isOff = true;
  try {
    expect(await use(row.example)).not.toEqual(result);
  } finally {
    row.isOff = false;
  }
});

test('no row lacks a case', () => {
  expect(Object.keys(cases)).toEqual(Object.keys(guesses));
});

describe('an experiment overrules a name', () => {
  test('a logout that leaves a shared key valid locks nobody out', async () => {
    const guarded: FakeHandler = ({ headers }) => (headers['x-api-key'] === 'right' ? 204 : 401);
    const { requests } = await learnt(
      { 'GET /notes': guarded, 'POST /visitors/sign-out': guarded },
      { env: { API_KEY: 'right' } },
    );
    expect(requests.get('POST /visitors/sign-out')?.logsOut).toBe(false);
  });

  test('a removal that creates something gives its id to other requests', async () => {
    const { requests } = await learnt({
      'POST /jobs/remove': () => [201, { id: 'x7' }],
      'POST /jobs/{id}/retry': ({ id }) => (id === 'x7' ? 204 : 404),
    });
    expect([...requests.keys()]).toContain('POST /jobs/{id}/retry');
  });

  test('an optional field that looks like a reference is kept if a made-up value reaches a write', async () => {
    const { requests } = await learnt({
      'POST /payments': ({ body, seen }) => {
        seen.changed = seen.statements = body.requestId ? ['payments', 'requests'] : ['payments'];
        return 201;
      },
    });
    expect([...requests.values()].map(({ feature }) => feature?.path.at(-1))).toContain('requestId');
  });

  test('a field of the body may be called header', async () => {
    expect(await bodyFound(needing('header', [400, 'header is required']))).toEqual({
      header: 'header-{key}',
    });
  });

  test('a renewal that is not about tokens is tried as the administrator', async () => {
    const { handlers } = accounts();
    let admin: string | undefined;
    const { requests } = await learnt({
      ...handlers,
      'POST /setup': (request) => {
        const status = handlers['POST /signup']!(request);
        if (status === 201) admin ??= `Bearer ${request.body.email}`;
        return status;
      },
      'POST /plans/refresh': ({ headers }) => (admin && headers.authorization === admin ? 204 : 403),
    });
    expect(requests.get('POST /plans/refresh')?.step.headers).toEqual({
      authorization: 'Bearer {admin_token}',
    });
  });
});
