/**
 * Everything that `skerry init` guesses from words: the habits with which programmers name routes, fields, tables, variables, scripts and
 * files, and phrase their messages. A guess chooses what to try first, and never overrules what the application has shown. Each row has a case
 * in the tests that fails without it. Syntax, standards and facts about a particular tool do not belong here.
 */
import { writeSync } from 'node:fs';
import { debuglog } from 'node:util';
import { unguarded } from '../sandbox/guards/guards.ts';

/** `from account id` for `fromAccountId`. */
export const wordsOf = (name: string): string =>
  name
    .replace(/([a-z\d])([A-Z])/g, '$1 $2')
    .toLowerCase()
    .replace(/[^a-z\d]+/g, ' ')
    .trim();

export class Guess<Value = unknown> {
  name = '';
  /** A row that is switched off matches nothing, and suggests nothing. */
  isOff = false;
  readonly example: string;
  readonly #pattern: RegExp;
  readonly #values: readonly Value[];
  /** Turns a text into the form for which the pattern is written. */
  readonly #normalised: (text: string) => string;
  /** With `NODE_DEBUG=skerry`, its first match is printed. */
  #isLogged = debuglog('skerry').enabled;

  constructor(
    pattern: RegExp,
    example: string,
    values: readonly Value[],
    normalised = (text: string) => text,
  ) {
    this.example = example;
    this.#pattern = new RegExp(pattern, `${pattern.flags}g`);
    this.#values = values;
    this.#normalised = normalised;
  }

  get values(): readonly Value[] {
    return this.isOff ? [] : this.#values;
  }

  readonly test = (text: string): boolean => this.matchesIn(text).length > 0;

  matchesIn(text: string): RegExpMatchArray[] {
    const matches = this.isOff ? [] : [...this.#normalised(text).matchAll(this.#pattern)];
    if (matches.length > 0 && this.#isLogged) {
      this.#isLogged = false;
      unguarded(() => writeSync(2, `the guess ${this.name} matches "${matches[0]![0].slice(0, 60)}"\n`));
    }
    return matches;
  }

  removedFrom(text: string): string {
    return this.test(text) ? this.#normalised(text).replace(this.#pattern, '').trim() : text;
  }
}

/** A row for names in any style. Its pattern sees their `wordsOf`. */
const words = <Value>(pattern: RegExp, example: string, ...values: Value[]) =>
  new Guess(pattern, example, values, wordsOf);
/** A row whose pattern sees a text as it is. */
const text = <Value>(pattern: RegExp, example: string, ...values: Value[]) =>
  new Guess(pattern, example, values);
/** A row that only has names to try. The first is its example. */
const list = (...names: string[]) => new Guess(/$^/, names[0]!, names);

/** The values of the rows that match a name, in the order of the table. */
export const suggestedBy = <Value>(rows: Readonly<Record<string, Guess<Value>>>, name: string): Value[] =>
  Object.values(rows).flatMap((row) => (row.test(name) ? row.values : []));

/** A marker value that means "send a list with one element". The element is then guessed as a separate field. */
export const someList = ['…'] as const;

/** The name of a field in a sentence, and a list of such names. */
export const fieldName = String.raw`["'\x60]?[A-Za-z_][\w./[\]-]*["'\x60]?`;
export const fieldNames = `${fieldName}(?:(?:, and |, or |, ?| and | or )${fieldName})*`;

/** What to send in a field. Numbers are small, so that stock runs out. Durations are long, so that nothing expires before requests collide. */
// biome-ignore format: a row for each line
export const fieldValues = {
  flag: words(/^(is|has|can|allow|accept|agree)\b|\b(completed?|done|active|enabled|published|public|terms)$/, 'acceptTerms', true, false),
  email: words(/e ?mail( address)?$/, 'contactEmail', 'user{key}@example.com'),
  userName: words(/^(user ?name|login|handle|identifier)$/, 'username', 'tester{key}'),
  personName: words(/\b(first|last|full|given|family|sur) ?name$/, 'firstName', 'Taylor'),
  redirect: words(/\b(callback url|redirect\b)/, 'redirectTo', '/'),
  url: words(/\b(url|uri|link|image|avatar|website|homepage|endpoint|href|photo)$/, 'avatar', 'https://example.com/{key}'),
  phone: words(/\b(phone|mobile)\b/, 'phone', '+14155552671', '4155552671'),
  duration: words(/\b(ttl|timeout|ms|seconds|lease|expires in)\b/, 'ttl', 60_000, 3_600, 60),
  card: words(/\bcard( number)?$/, 'cardNumber', '4242424242424242'),
  stock: words(/\b(stock|balance|capacity|inventory)\b/, 'stock', 3, 100),
  number: words<unknown>(/\b(amount|quantity|qty|count|price|cost|total|seats|rating|score|number|points|cents|order|position|version|page|duration|days|lat|lng|l\w+itude)$/, 'price', 1, 100, '1'),
  size: words(/^(age|limit|take|size)$/, 'age', 20),
  year: words(/\byear$/, 'releaseYear', 2025),
  colour: words(/\bcolou?r$/, 'color', '#336699'),
  currency: words(/\bcurrency\b/, 'currency', 'USD', 'usd'),
  country: words(/\bcountry\b/, 'countryCode', 'US'),
  language: words(/\b(locale|language|lang)\b/, 'locale', 'en'),
  timeZone: words(/\btime ?zone$/, 'timezone', 'UTC'),
  postcode: words(/\b(zip|postal)/, 'zipCode', '94103'),
  domain: words(/\b(domain|host ?name)$/, 'domain', '{key}.example.com'),
  idempotencyKey: words(/\bidempotency\b/, 'Idempotency-Key', '{uuid}'),
  object: words(/^(meta ?data|settings|options|config|attributes|data|input|payload)$/, 'metadata', {}),
  list: words<unknown>(/\b(ids|tags|items|list|lines|roles|permissions)$/, 'tags', someList, []),
};

/** What to set a variable to. The first row that matches counts. */
// biome-ignore format: a row for each line
export const variableValues = {
  mailHost: text(/(SMTP|MAIL)\w*_HOST$/, 'SMTP_HOST', 'smtp.example.com'),
  mailPort: text(/(SMTP|MAIL)\w*_PORT$/, 'SMTP_PORT', '587'),
  port: text(/PORT$/, 'HTTP_PORT', '3000'),
  listeningHost: text(/^((APP|API|SERVER|HTTP|LISTEN)_)?HOST$/, 'APP_HOST', '0.0.0.0'),
  logLevel: text(/LEVEL$/, 'LOG_LEVEL', 'info'),
  ownUrl: text(/(URL|URI|ORIGINS?|ENDPOINT)$/, 'CORS_ORIGIN', 'http://localhost:3000'),
  sender: text(/(EMAIL|FROM|SENDER)$/, 'MAIL_FROM', 'service@example.com'),
  tokenLifetime: text(/EXPIRES_IN$/, 'JWT_EXPIRES_IN', '1d'),
  count: text(/(ROUNDS|SIZE|MAX|LIMIT|COUNT)$/, 'SALT_ROUNDS', '10'),
  period: text(/(AGE|TTL|TIMEOUT|SECONDS|MINUTES|DAYS|MS|EXPIR\w+)$/, 'CACHE_TTL', '3600'),
  feature: text(/ENABLED?|SECURE$/, 'METRICS_ENABLED', 'false'),
  region: text(/REGION$/, 'AWS_REGION', 'us-east-1'),
};

/** What a variable says about a database, by the part of its name after `databaseVariable`. */
export const databaseSettings = {
  databaseUrl: text(/^(URL|URI|DSN|CONNECTION(_?(STRING|URL))?)$/, 'DSN', 'url'),
  databaseHost: text(/^HOST(_?NAME)?$/, 'HOST', 'host'),
  databasePort: text(/^PORT$/, 'PORT', 'port'),
  databaseUser: text(/^USER(_?NAME)?$/, 'USERNAME', 'user'),
  databasePassword: text(/^(PASS(WORD)?|PWD)$/, 'PASS', 'password'),
  databaseName: text(/^(NAME|DATABASE|DB|)$/, 'NAME', 'database'),
  databaseDialect: text(/^(DIALECT|TYPE)$/, 'DIALECT', 'dialect'),
  databaseClient: text(/^CLIENT$/, 'CLIENT', 'client'),
  databaseTls: text(/^(SSL|TLS)$/, 'SSL', 'ssl'),
};

// biome-ignore format: a row for each line
export const guesses = {
  ...fieldValues,
  ...variableValues,
  ...databaseSettings,

  // Scripts and files
  startScript: list('start:prod', 'serve', 'server', 'start:server', 'start:api', 'start:dev', 'dev', 'develop', 'dev:server', 'dev:api'),
  migrationScript: text(/^((db|database|prisma|drizzle|knex|typeorm|orm)[:-])?migrat(e|ions?)([:-](up|run|latest|deploy|apply))?([:-](dev|prod|local))?$|^db[:-](push|setup|init|deploy)$/, 'db:migrate'),
  seedScript: text(/^((db|database|prisma|drizzle|knex|typeorm|orm)[:-])?seeds?([:-](run|all|db|dev|up))?([:-](dev|postgres|pg))?$/, 'db:seed'),
  resetScript: text(/\b(setup|init|reset)$/, 'db:setup'),
  workerScript: text(/^((start|dev)[-_:])?(worker|consumer|job|queue)s?([-_:](start|dev|prod))?$/, 'start:worker'),
  entryFile: list('server', 'app', 'index', 'main'),
  serverFile: text(/server\.\w+$/, 'server.js'),
  schemaFile: list('migrations', 'drizzle', 'schema.sql', 'init.sql', 'database.sql', 'db.sql', 'setup.sql'),
  seedFile: list('seed.sql', 'seeds.sql'),
  exampleFile: text(/^\.?(env[._-](example|sample|template|dist)([._-]\w+)?|(example|sample)[._-]env)$/, '.env.sample'),
  notProgram: text(/\b(tests?|fixtures|examples?)\b|\.(d|min|spec)\.\w+$/, 'fixtures'),
  packagesFolder: list('apps', 'packages', 'services'),
  taskContainer: words(/\b(migrat\w+|seed\w*|init|setup)\b/, 'db-migrate'),
  serviceWord: words(/\b(services?|svc|srv|server|api|app)\b/, 'service'),

  // Variables
  databaseVariable: text(/(?:^|_)(REDIS|POSTGRES(?:QL)?|PG|DATABASE|DB)_?(.*)$/, 'APP_DB_HOST'),
  addressVariable: text(/HOST|ADDR|SERVER|ENDPOINT|UR[LI]/i, 'STORE_HOST'),
  rateLimit: text(/(RATE_?LIMIT|THROTTL).*_(MAX|LIMIT|POINTS|REQUESTS)$/, 'RATE_LIMIT_MAX', '10000'),
  aboutRateLimit: text(/RATE_?LIMIT|THROTTL|LIMITER|ATTEMPTS/, 'THROTTLE_TTL'),
  secret: text(/SECRET|(KEY|TOKEN|JWT)$/, 'SIGNING_KEY'),
  jwtSecret: text(/JWT.*(SECRET|KEY$)|JWT$/, 'JWT_SECRET'),
  signingSecret: text(/(TOKEN|\bAUTH|SIGN|SESSION|APP).*(SECRET|KEY$)|^SECRET/, 'ACCESS_TOKEN_SECRET'),
  neededSecret: text(/SECRET|JWT(_?KEY)?$/, 'COOKIE_SECRET'),
  passwordVariable: text(/(?<!BY)PASS(WORD)?$/, 'ADMIN_PASSWORD'),
  harmlessVariable: text(/^PORT$|(SMTP|MAIL)\w*_(HOST|PORT|FROM|USER)$|EXPIRES_IN$/, 'SMTP_USER'),
  variableInMessage: text(/\b([A-Z][A-Z\d]*_[A-Z\d_]+|PORT|HOST|SECRET)\b/, 'S3_BUCKET is not set'),
  placeholder: text(/[<>]|\byour|change.?me/i, '<your bucket>'),
  tlsOption: text(/\b(ssl|secure)["']?:/, 'new Pool({ ssl: isProduction })'),
  apiKey: text(/(API|ADMIN|MASTER|AUTH|ACCESS)_?(KEY|TOKEN|SECRET)S?$/, 'API_KEY'),
  issuer: text(/ISS(UER)?$/, 'JWT_ISSUER'),
  audience: text(/AUD(IENCE)?$/, 'JWT_AUDIENCE'),
  clientId: text(/(CLIENT|APP|PROJECT)_?IDS?$/, 'GOOGLE_CLIENT_ID'),

  // Accounts that seeds have made
  adminLogin: text(/(ADMIN|OWNER|ROOT|AUTH|USER).*(EMAIL|USER(NAME)?|LOGIN)$/, 'ADMIN_EMAIL'),
  foreignLogin: text(/DB|DATABASE|PG|POSTGRES|REDIS|SMTP|^E?MAIL/, 'SMTP_PASSWORD'),
  accountsFile: text(/(fixture|migrat|admin|schema|init).*\.([cm]?[jt]s|sql|json)$|readme\.md$/i, 'README.md'),
  seedingFile: text(/seed.*\.([cm]?[jt]s|sql|json)$/i, 'seed.ts'),
  passwordInCode: text(/(?:password\w*["']?\s*(?:[:=]|\?\?|\|\|)|(?:hash|crypt|make|md5|sha|digest)\w*\()\s*["'`]([^"'`\s$][^"'`\s]{2,40})["'`]/i, "await hash('sesame')"),
  passwordInProse: text(/(?:password\W{0,3}(?::|\bis\b)|password(?= [`'"])|(?:@[\w.]+|admin|`)\W{0,3}[/|](?= |`))[\s*`'"]*([^\s*`'",;()]{4,40})/i, 'The password is sesame'),

  // Where an application describes itself
  apiPrefix: words(/^(api|v\d+)$/, 'api', '/api', '/api/v1', '/v1'),
  documentRoute: text(/(openapi|swagger|[/-](docs?|specs?|oas|documentation))([-./](json|ya?ml))?$|-json$/i, '/api-docs'),
  documentPath: list('/openapi.json', '/swagger.json', '/api/openapi.json', '/api/swagger.json', '/docs/openapi.json', '/docs/swagger.json'),
  documentFolder: list('docs', 'api', 'spec', 'src', 'src/docs'),
  graphqlRoute: text(/(graphql|gql)(\/\w+)?$/i, '/v2/gql', '/graphql', '/api/graphql'),
  essentialField: words(/^(id|uuid|slug|jwt|success|ok|message|status|state|balance|field|error.*)$|token$/, 'accessToken'),

  // Routes
  verb: words(/\b(create|add|new|update|edit|delete|remove|get|find|all|list|by id|one|many|my)\b/, 'createPost'),
  update: words(/\b(update|edit|set)\b/, '/notes/update'),
  removal: words(/\b(delete|remove|destroy|revoke)\b/, '/notes/remove'),
  // "Sign off" usually means approval.
  logout: words(/\b(log ?(out|off)|sign ?out)(all)?\b/, '/auth/sign-out'),
  refresh: words(/refresh|renew/, '/auth/refresh'),
  ownAccount: words(/\b(me|profile|session|current|user|whoami)$/, '/me'),
  aboutAccount: words(/password|\b(me|user|account)\b/, '/change-password'),
  sendsMail: words(/forg[oe]t|reset|resend|recover|verif|confirm|magic|send (code|otp|e?mail)/, '/forgot-password'),

  // Routes that let clients in
  firstAdmin: words(/\b(setup|install|bootstrap|(create|register|init) admin|first (register|user))( (admin|owner|user|account))?$/, '/setup'),
  signUp: words(/sign ?up|regist(er|ration)\b/, '/auth/register'),
  users: words(/((user|account|customer|member)s?( (create|new))?|\bjoin)$/, '/users'),
  logIn: words(/log ?in|sign ?in|authenticate/, '/login'),
  newSession: words(/\b(sessions?|tokens?|credentials|callback|auth\w*( \w+)?)$(?<!regist\w*|up|out)/, '/sessions'),
  confirmation: words(/\b(verif|confirm|activat)/, '/verify'),
  notEntrance: words(/\b(refresh|resend|send|google|facebook|apple|social|2fa|mfa|totp|delete|update|remove)\b/, '/login/google'),
  tokenExchange: words(/auth|log ?in|sign ?in|session|sso|oidc/, '/auth/google'),
  // These routes refuse a wrong password or code just as others refuse a client without a session, so their refusals prove nothing.
  aboutSessions: words(/log ?in|sign ?(in|up)|regist|refresh|authenticat|token|verif|confirm|password|callback|webhook|setup|install|bootstrap|(create|init) admin|first user|oauth/, '/webhook'),

  // Credentials
  password: words(/pass ?word|^(pass|pwd?|passwd|passphrase)$/, 'passwd', 'Correct-horse-1!', 'Horse7Battery@', 'Horse7Batt'),
  repetition: words(/confirm|repeat|2$/, 'confirmPassword'),
  loginName: words(/mail|user ?name|login|identi/, 'identifier'),
  accountFields: list('email', 'username', 'name', 'password'),
  credential: words(/token|jwt|session|secret|credential|(key|access|auth(entication|orization)?)$/, 'accessToken'),
  notCredential: words(/refresh|expir|type|[cx]srf|verif|idempotency|\bat$/, 'refreshToken'),
  tokenScheme: list('Token', 'JWT'),
  credentialHeader: words(/api key|(auth|access|[cx]srf) token/, 'x-api-key'),
  requestHeader: words(/idempotency|^if match$|^x .*(?<!access|auth|srf) token$/, 'x-lock-token'),
  csrf: words(/[cx]srf|\bauthenticity/, 'csrfToken'),
  csrfCookie: words(/^[cx]srf ?token$/, 'XSRF-TOKEN'),
  code: words(/(token|code|hash|otp)$/, 'otp'),
  admin: words(/admin/, 'ADMIN'),
  role: words(/\b(role( id)?|(user|account) type|access level)$|^type$/, 'role'),
  superAdmin: words(/super/, 'super_admin'),

  // Fields that identify things
  id: words(/\b(ids?|uu?id)$|(?<=\w{4})(?<!pa|val)id$/, 'showId'),
  mainKey: words(/^(id|uu?id|slug)$/, 'slug'),
  naturalKey: words(/\b(slug|code|sku|key)$/, 'sku'),
  issuedValue: words(/\b(token|hash|otp|version|revision)$/, 'version'),
  otherKey: words(/\b(secret|name|username|email|handle|number|ref|reference|identifier|alias)$/, 'bookingReference'),
  commonKey: words(/^(id|name)$/, 'name'),
  ownId: words(/^(public|object|document|external|inserted) u?u?id$/, 'publicId'),
  person: words(/(user|member|owner|author|assignee|recipient|receiver|sender|friend|customer|profile|follow\w*)$/, 'assignee'),
  inputWrapper: words(/^(input|data|where|ids)$/, 'where'),
  outputWrapper: words(/^(data|items|results?|records|rows|docs|json|nodes?|edges|payload|attributes)$/, 'results'),

  // Other fields, columns and tables
  date: words(/\b(date|time|at|deadline|dob)$|^(date|start|end|birth|check ?(in|out))/, 'startsAt'),
  endDate: words(/\b(ends?|until|to|out|due|expir\w+)\b/, 'endDate'),
  birthday: words(/birth|dob/, 'dateOfBirth', '1990-06-10'),
  category: words(/\b(type|kind|status|state|role|mode|method|provider)$/, 'paymentMethod'),
  funds: words(/amount|credit|balance|stock|quantity/, 'amount', 100),
  content: words(/\b(name|title|description|text|content|body|amount|quantity|stock|balance)$/, 'title'),
  oftenRequired: words(/(id|name|title|password|email)$/, 'title'),
  generatedColumn: words(/^id$|ed at$/, 'created_at'),
  confirmedColumn: words(/(?<!un|not )(verified|confirmed)|(?<!in|not )active$/, 'email_verified'),
  migrationsTable: text(/(?<!im|e)migration|^SequelizeMeta$/, 'knex_migrations'),
  bookkeeping: text(/^sess(ions?$|:)|_session$|rate.?limit|throttl|^rl:|\.log$/i, 'rate_limits'),

  // The keys of an error
  errorPlace: list('field', 'instancePath', 'dataPath', 'path', 'property', 'param', 'pointer', 'loc'),
  envelope: words(/^(errors?|messages?|msg|details?|issues|(field|form|validation) ?errors|validation|fields|properties|constraints|data|json|zod error|extensions|original error|response|result|reason|cause|meta|error ?(message|description))$/, 'errors'),
  errorLabel: words(/^(code|type|status|name)$/, 'code'),
  noise: words(/^(stack ?(trace)?|timestamp|time|locations|url|method|instance|target|value|status code|(request|trace|correlation) ?id)$/, 'requestId'),

  // Which fields a message is about
  missingFields: text(new RegExp(`(?:missing|required|provide)(?: (?:an?|the|required|mandatory|valid|body|query|fields?|param\\w*|propert\\w+|keys?))*:? (?!at |in |for |to |when |type |and |or )(${fieldNames})`, 'i'), 'Please provide title and price'),
  faultyFields: text(new RegExp(`(${fieldNames})(?: (?:fields?|query|param\\w*|property|header))* (?:must|should|cannot|can't|can not|(?:is |are )?(?:an? )?(?:required|missing|mandatory)|is not allowed|of required type)\\b`, 'i'), 'title must not be empty'),
  labelledField: text(new RegExp(`^(${fieldName}): (?:required|invalid|expected)`, 'i'), 'title: Invalid input'),
  ordinaryWord: text(/^(is|are|it|you|this|that|an?|the|all|one|some|have|be|and|or|at|error|fields?|input|request|string|number|array|required|missing|invalid|param\w*|propert\w+|arguments?|credentials|authentication)\.?$/i, 'You'),

  // What a message asks for
  absence: text(/required|missing|undefined/i, 'slot is required'),
  unwanted: text(/should not exist|not allowed(?! to)|unrecognized|unknown (key|field|arg|prop)|additional ?prop|not defined by type|does not exist in|no column named|of relation \S+ does not exist/i, 'property note should not exist'),
  header: text(/header/i, 'X-Tenant header is required'),
  wantsList: text(/^[^.]*(expected|must be an?) array/i, 'Expected array'),
  listLength: text(/(?:at least|>=|fewer than) ?(\d)\b/, 'options must have at least 2 items'),
  textLength: text(/char|length|long|short|string/i, 'must be at least 12 characters'),
  lettersOnly: text(/alpha|only.*letters|identifier/i, 'must be alphanumeric', 'sample{key}', 'Sample', 'SAMPLE'),
  choices: text(/(?:one of(?: the following)?(?: values)?|either|\b(?:allowed|valid) \w+(?: are|:)|(?:expected|must be)(?= \\?["'[(])|must be(?= \w+(?:,| or) ))(.*?)(?:received|\}|$)/i, 'must be one of gold, tin'),
  filler: text(/^(or|the|allowed|values)$/, 'or'),
  rejectedValue: text(/\b(received|got|but)\b[^,}]*/i, 'expected number, received array'),
  kindOfValue: words(/\b(url|domain|email|phone|colou?r|currency|country|date|amount|number)\b/, 'The URL is not valid'),

  // Why a request was refused
  notFound: text(/not.(found|find)/i, 'Could not find the show'),
  unknownThing: text(/not.found|unknown|no such|not exist|foreign key|uuid/i, 'No such show'),
  upload: text(/multipart|no files? |\bfiles?\W+(is )?(required|expected|should be provided)/i, 'No file uploaded'),
  asksForSession: text(/unauthori[sz]ed|unauthenticated|forbidden|not (currently )?(logged|signed|authori|authenti)|must be (logged|signed)|authori[sz]ation (header|token)|no (auth\w* )?token|access denied|jwt m/i, 'You must be logged in'),
  crossSite: text(/\borigin\b|_origin|csrf|xsrf|cross-site/i, 'Invalid origin'),
};

const switchedOff = process.env.SKERRY_WITHOUT_GUESS?.split(',') ?? [];
for (const [name, row] of Object.entries(guesses))
  Object.assign(row, { name, isOff: switchedOff.includes(name) });
