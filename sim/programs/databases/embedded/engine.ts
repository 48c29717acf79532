/** `engine: embedded`: servers from npm, which need neither Linux nor a compiler, and cannot show everything. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { DatabaseSpec } from '../../../engine/scenario/machines/spec.ts';
import { version as ownVersion, runsFromSource } from '../../../platform/installation.ts';
import { cachedFile, digest } from '../../../platform/user-cache.ts';
import {
  findOptional,
  installedVersion,
  MissingPackageError,
} from '../../../sandbox/modules/optional-packages.ts';
import { installCommand, packageManagerOf } from '../../../sandbox/modules/package-manager.ts';
import { type DatabaseEngine, DatabaseError, EmbeddedLimit, type Image } from '../engine.ts';
import { type Apply, instanceOf, type Remote, type ServerEffect } from '../remote.ts';
import type { Creation } from './messages.ts';
import { ServerThread } from './thread.ts';

/** The adapters rely on details of these releases. */
const packages = {
  postgres: { name: '@electric-sql/pglite', release: '0.6', title: 'PGlite', path: '' },
  redis: { name: 'js-redis-server', release: '0.3', title: 'js-redis-server', path: '/core' },
} as const;

/** The settings of Redis that the adapter honours, or that make no difference without power loss. */
const redisSettings = ['appendonly', 'appendfsync', 'port', 'tcp-keepalive'];

/** The only file of an image. */
const dataFile = 'data';

let workerEntry: Promise<URL> | undefined;

/**
 * @param from the folder of the scenario, from which the package is looked for
 * @throws DatabaseError the package is missing, or the database needs what it cannot do
 */
export async function embeddedEngine(spec: DatabaseSpec, from: string): Promise<DatabaseEngine> {
  checkSpec(spec);
  const { entry, version } = findPackage(spec.service, from);
  workerEntry ??= findWorker();
  const worker = await workerEntry;
  const title = `${packages[spec.service].title} ${version}`;
  const open = (instanceSpec: DatabaseSpec, data: Uint8Array | undefined, apply: Apply) =>
    openRemote(ServerThread.take(worker), { type: 'create', entry, spec: instanceSpec, data }, apply);
  const initdb = (path: string) => {
    const remote = open(
      { kind: 'service', service: 'postgres', init: [], settings: {} },
      undefined,
      () => undefined,
    );
    writeFileSync(path, gzipSync(remote.snapshot().get(dataFile)!, { level: 1 }));
    remote.release();
  };
  return {
    title,
    emptyImage: (): Image =>
      spec.service === 'redis'
        ? new Map()
        : new Map([
            [dataFile, gunzipSync(readFileSync(cachedFile(`pglite-${digest(title, ownVersion())}`, initdb)))],
          ]),
    instantiate: (image, instanceSpec) =>
      instanceOf((apply) => open(instanceSpec, image.get(dataFile) ?? undefined, apply)),
  };
}

function checkSpec({ service, replicaOf, locale, user = 'default', settings }: DatabaseSpec): void {
  if (replicaOf !== undefined) throw new EmbeddedLimit('a replica');
  if (locale !== undefined) throw new EmbeddedLimit('a locale');
  if (service === 'postgres') return;
  if (user !== 'default') throw new EmbeddedLimit('a Redis user');
  const setting = Object.keys(settings).find((name) => !redisSettings.includes(name));
  if (setting !== undefined) throw new EmbeddedLimit(`the setting ${setting}`);
}

function findPackage(service: DatabaseSpec['service'], from: string) {
  const { name, release, path } = packages[service];
  try {
    return findOptional('engine: embedded', { name, release }, from, path);
  } catch (error) {
    if (!(error instanceof MissingPackageError)) throw error;
    throw new DatabaseError(
      error.message,
      `install it: ${commandsToInstall([service], from).join(', then ')}`,
    );
  }
}

/** The commands that install the packages of these databases. There are none if the project in `from`, an absolute path, has them. */
export function commandsToInstall(services: readonly DatabaseSpec['service'][], from: string): string[] {
  const manifest = join(from, 'package.json');
  const missing = [...new Set(services)]
    .map((service) => packages[service])
    .filter(({ name, release }) =>
      [manifest, import.meta.url].every(
        (importer) => !installedVersion(name, importer)?.startsWith(`${release}.`),
      ),
    );
  if (missing.length === 0) return [];
  // js-redis-server names ioredis 5 as an optional peer, for a part that skerry does not use. npm refuses any other version next to it.
  const ioredis = Number.parseInt(installedVersion('ioredis', manifest) ?? '5', 10);
  const conflicts =
    missing.includes(packages.redis) && ioredis !== 5 && packageManagerOf(from).name === 'npm';
  return [
    ...(conflicts ? [`npm pkg set overrides.js-redis-server.ioredis=${ioredis}`] : []),
    installCommand(
      missing.map(({ name, release }) => `${name}@${release}`),
      from,
    ),
  ];
}

async function findWorker(): Promise<URL> {
  if (!runsFromSource) return new URL('./embedded-worker.js', import.meta.url);
  const { bundle } = await import('../../../sandbox/threads/bundle.ts');
  return new URL(await bundle(fileURLToPath(new URL('./worker.ts', import.meta.url))));
}

function openRemote(thread: ServerThread, creation: Creation, apply: Apply): Remote {
  thread.ask(creation);
  /**
   * The effects that are not applied yet. A call from inside an effect applies them first, so that they keep their
   * order.
   */
  const pending: ServerEffect[] = [];
  let deadlineUs = Number.POSITIVE_INFINITY;
  let isKilled = false;
  return {
    call(call, environment) {
      if (call.type === 'deadline') return deadlineUs;
      if (call.type === 'losePower') throw powerLoss();
      if (call.type === 'kill') {
        // A kill must not throw, so the thread is told about it only before the next call.
        [isKilled, deadlineUs, pending.length] = [true, Number.POSITIVE_INFINITY, 0];
        return undefined;
      }
      if (isKilled) thread.ask({ ...call, type: 'kill' });
      isKilled = false;
      const answer = thread.ask(call, call.type === 'start' ? undefined : environment?.turnMsMax);
      deadlineUs = answer.deadlineUs;
      pending.push(...answer.effects);
      while (pending.length > 0) apply(pending.shift()!);
      return 1;
    },
    snapshot: () => new Map([[dataFile, thread.ask({ type: 'snapshot' }).data!]]),
    release: () => thread.release(),
  };
}

const powerLoss = () =>
  new EmbeddedLimit(
    'a power loss',
    'kill it with "storage: keep", or use the real server, in skerry\'s container or with SKERRY_ENGINE=installed',
  );
