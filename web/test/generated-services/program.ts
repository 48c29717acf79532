/** Puts together the program and the schema of a service. */
import type { Noise } from './catalogue/entries.ts';
import { features } from './catalogue/features.ts';
import { library } from './catalogue/library.ts';
import { noises } from './catalogue/noise.ts';
import { guardOf, type Part, type Spec } from './spec.ts';

/** The kinds of noise of a service, in the order of the catalogue. */
export const noiseOf = (spec: Spec): Noise[] =>
  Object.entries(noises).flatMap(([name, noise]) => (spec.noise.includes(name) ? noise : []));

const fromNoise = (spec: Spec, slot: 'schema' | 'id' | 'page' | 'setup' | 'before' | 'after'): string[] =>
  noiseOf(spec).flatMap((noise) => noise[slot] ?? []);

export function schemaOf(spec: Spec): string {
  const [id = 'serial primary key'] = fromNoise(spec, 'id');
  const ofFeatures = spec.parts.flatMap((part) => {
    const tables = features[part.feature]!.schema?.(id);
    if (tables === undefined) return [];
    const changes = noiseOf(spec).map(({ alter }) => alter?.(part.feature));
    return [tables, guardOf(part).schema?.(part.feature), ...changes];
  });
  return indented([...ofFeatures, ...fromNoise(spec, 'schema')].join('\n'));
}

/** The program is a web server, unless the variable `WORKER` names the feature whose jobs it should do. */
export function programOf(spec: Spec): string {
  const hasWorker = spec.parts.some(({ feature }) => features[feature]!.worker !== undefined);
  const main = `${fromNoise(spec, 'setup').join('\n')}

    ${spec.parts.map((part) => codeOf(part, spec)).join('\n\n')}

    async function handle(route, request) {
      ${fromNoise(spec, 'before').join('\n')}
      let status, body, isSuccess = false;
      try {
        [status, body] = await route(request);
        isSuccess = status < 300;
      } catch (error) {
        if (!(error instanceof Conflict)) console.error(error);
        [status, body] = error instanceof Conflict ? [error.status, error.body] : [500, { error: 'internal' }];
      }
      ${fromNoise(spec, 'after').join('\n')}
      return [status, body];
    }

    ${hasWorker ? `${workerLoop}\n\n` : ''}${server}`;
  const pieces = Object.entries(library).flatMap(([name, code]) => (mentions(main, name) ? code : []));
  return indented([imports, ...pieces, '', core, '', main].join('\n'));
}

/** Whether code calls a piece of the library, or passes it on. */
export const mentions = (code: string, name: string): boolean =>
  new RegExp(`(?<![\\w.])${name}[.()]`).test(code);

function codeOf(part: Part, spec: Spec): string {
  const name = part.feature;
  const { setup, writes, read, worker } = features[name]!;
  const { wrapper, sections = {} } = guardOf(part);
  const [page = 'order by id'] = fromNoise(spec, 'page');
  const guarded = (section: string | undefined) => {
    if (section === undefined) throw new Error(`The guard ${part.guard} lacks a section for ${name}.`);
    return `(request) => guarded(request, async (query) => {\n${section}\n});`;
  };
  const routes = Object.entries(writes).map(([write, { section, startsJob }]) => {
    const code = sections[write] ?? section;
    const handler = startsJob ? `async (request, query = sql) => {\n${code}\n};` : guarded(code);
    return `routes['POST /${name}/${write}'] = ${handler}`;
  });
  const list = `return [200, { items: await sql('select * from ${name} ${page}') }];`;
  const lines = [
    setup,
    `const guarded = ${wrapper?.(name) ?? '(request, section) => section(sql)'};`,
    ...routes,
    `routes['GET /${name}'] = async (request) => {\n${sections.read ?? read ?? list}\n};`,
    worker && `workers.${name} = ${guarded(sections.worker ?? worker.section)}`,
  ];
  return `{\n${lines.filter((line) => line !== undefined).join('\n')}\n}`;
}

const imports = `import { createServer } from 'node:http';
  import { text } from 'node:stream/consumers';
  import pg from 'pg';`;

const core = `const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on('error', console.error);
  const queriesOf = (client) => async (statement, values) => (await client.query(statement, values)).rows;
  const sql = queriesOf(pool);
  const routes = {};
  const workers = {};

  class Conflict extends Error {
    constructor(status = 409, body = { error: 'busy' }) {
      super('A rival request came first.');
      Object.assign(this, { status, body });
    }
  }`;

/** Idle workers wake up at the same moments, as those that cron starts do. */
const workerLoop = `const pollMs = Number(process.env.POLL_MS ?? 2000);
  if (process.env.WORKER) console.log('ready');
  while (process.env.WORKER) {
    const hadJob = await workers[process.env.WORKER]({ attempts: 1 }).catch((error) => {
      if (!(error instanceof Conflict)) console.error(error);
    });
    if (!hadJob) await sleep(pollMs - (Date.now() % pollMs));
  }`;

const server = `createServer(async (incoming, response) => {
    const { method, url: path, headers } = incoming;
    const route = routes[method + ' ' + path];
    const content = await text(incoming).catch(() => undefined);
    if (!route || content === undefined) return response.writeHead(route ? 400 : 404).end();
    const request = { path, headers, user: headers['x-user'], isWrite: method === 'POST', body: JSON.parse(content || '{}'), attempts: 1 };
    const [status, body] = await handle(route, request);
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  }).listen(process.env.PORT ?? 3000, process.env.HOST, function () {
    console.log('ready', this.address().port);
  });`;

/** Indents lines by the brackets at their ends, because people read the program when its verdict is wrong. */
function indented(code: string): string {
  let depth = 0;
  const lines = code.split('\n').map((line) => {
    const content = line.trim();
    if (/^[})\]]/.test(content)) depth -= 1;
    const result = content === '' ? '' : '  '.repeat(depth) + content;
    if (/[{([]$/.test(content)) depth += 1;
    return result;
  });
  return `${lines
    .join('\n')
    .replace(/\n{3,}/g, '\n\n')
    .trim()}\n`;
}
