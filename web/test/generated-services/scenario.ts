/** Writes the scenario of a service, as a user who follows the guides would, and the folder that contains all its files. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { stringify } from 'yaml';
import { features } from './catalogue/features.ts';
import { mentions, noiseOf, programOf, schemaOf } from './program.ts';
import { labelOf, nameOf, type Spec, UsageError } from './spec.ts';

/** The folder that has pg, ioredis and Sequelize. npm and vitest both run in the root of the repository. */
export const packagesFolder = resolve('scenarios/packages/node_modules');

export const envelopeOf = (spec: Spec): string | undefined =>
  noiseOf(spec).find((noise) => noise.envelope)?.envelope;

export function scenarioOf(spec: Spec): string {
  const { defect } = labelOf(spec);
  const verdict = defect === undefined ? 'passed' : `failed. In ${defect.feature}, ${defect.flaw}`;
  const scenario = {
    schema: 1,
    name: 'requests behave as if they came one at a time',
    machines: machinesOf(spec),
    workload: workloadOf(spec),
    ...(spec.deployments.includes('crashes') && crashesOf(spec)),
  };
  const text = stringify(scenario, { aliasDuplicateObjects: false, version: '1.1', directives: false });
  return `# ${nameOf(spec)}\n# The right verdict is ${verdict}.\n${text}`;
}

function machinesOf(spec: Spec) {
  const program = programOf(spec);
  const [hasRedis, hasProvider] = [mentions(program, 'redis'), mentions(program, 'callProvider')];
  const env = {
    DATABASE_URL: 'postgres://postgres@db/postgres',
    ...(hasRedis && { REDIS_URL: 'redis://redis' }),
    ...(hasProvider && { PROVIDER_URL: 'http://provider' }),
  };
  const workers = spec.parts.flatMap(({ feature }) => {
    const count = features[feature]!.worker?.count;
    if (count === undefined) return [];
    return [[`${feature}-worker`, { run: './server.js', count, env: { ...env, WORKER: feature } }]];
  });
  const routes = spec.parts
    .filter(({ feature }) => program.includes(`callProvider('/${feature}'`))
    .map(({ feature }) => [`POST /${feature}`, { json: { id: 'call_{id}' } }]);
  return {
    app: { run: './server.js', count: spec.deployments.includes('replicas') ? 2 : 1, env },
    ...Object.fromEntries(workers),
    db: { service: 'postgres', init: './schema.sql' },
    ...(hasRedis && { redis: { service: 'redis' } }),
    ...(hasProvider && { provider: { faults: {}, routes: Object.fromEntries(routes) } }),
  };
}

function workloadOf(spec: Spec) {
  const pathTo = (field: string) =>
    ['$', envelopeOf(spec), field].filter((step) => step !== undefined).join('.');
  const ofFeatures = spec.parts.flatMap(({ feature }) => [
    ...Object.entries(features[feature]!.writes).map(([write, { json, capture, startsJob, retries }]) => [
      `${feature}-${write}`,
      {
        request: `POST /${feature}/${write}`,
        json,
        capture: capture && { [capture]: pathTo('id') },
        background: startsJob,
        retries,
      },
    ]),
    [feature, `GET /${feature}`],
  ]);
  const ofNoise = noiseOf(spec).flatMap(({ read }) =>
    read === undefined ? [] : [[read.slice(1), `GET ${read}`]],
  );
  const variables = spec.parts.flatMap(({ feature }) => Object.entries(features[feature]!.variables ?? {}));
  const logins = noiseOf(spec).flatMap(({ login }) => login ?? []);
  return {
    model: 'self',
    target: 'http://app:3000',
    headers: {
      'x-user': '{client}',
      ...Object.fromEntries(logins.map((name) => [`x-${name}`, `{${name}}`])),
    },
    ...(logins.length > 0 && {
      login: logins.map((name) => ({ request: `POST /${name}`, capture: { [name]: pathTo('token') } })),
    }),
    ...(variables.length > 0 && { variables: Object.fromEntries(variables) }),
    requests: Object.fromEntries([...ofFeatures, ...ofNoise]),
  };
}

function crashesOf({ parts, deployments }: Spec) {
  const servers = deployments.includes('replicas') ? ['app1', 'app2'] : ['app'];
  const workers = parts.filter(({ feature }) => features[feature]!.worker?.crashes);
  const victims = [...servers, ...workers.map(({ feature }) => `${feature}-worker`)];
  // The service only recovers once the lease of a dead process has run out.
  // Only processes crash. After a power failure, Postgres would really keep the locks of any guard for hours.
  return {
    recovery: '15s',
    nemesis: { faults: ['kill'], storage: ['keep'], targets: victims.map((name) => [name]) },
  };
}

/**
 * Writes a service to a new folder below `<workspace>/services`, and returns that folder.
 * @throws UsageError the packages that services import are not installed
 */
export function writeService(spec: Spec, workspace: string): string {
  if (!existsSync(packagesFolder))
    throw new UsageError('The services need published packages. Run npm ci in scenarios/packages.');
  const folder = resolve(workspace, 'services', folderNameOf(spec));
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  const link = join(workspace, 'node_modules');
  if (!existsSync(link)) symlinkSync(packagesFolder, link, 'junction');
  writeFileSync(join(folder, 'package.json'), '{ "type": "module", "private": true }\n');
  writeFileSync(join(folder, 'server.js'), programOf(spec));
  writeFileSync(join(folder, 'schema.sql'), schemaOf(spec));
  writeFileSync(join(folder, 'skerry.yaml'), scenarioOf(spec));
  return folder;
}

/** Archives of CI runs may not contain colons, and file systems limit the length of a name. */
function folderNameOf(spec: Spec): string {
  const name = nameOf(spec).replaceAll(':', '_');
  if (name.length <= 160) return name;
  return `${name.slice(0, 150)}-${createHash('sha256').update(name).digest('hex').slice(0, 9)}`;
}
