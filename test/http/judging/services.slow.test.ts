/** Correct services of many shapes pass the default checks under the default nemesis, and each fails with one defect. */

import { fileURLToPath } from 'node:url';
import { describe } from 'vitest';
import { isRelease } from '../../release.ts';
import { type Service, testService } from './services.ts';

const api = 'http://api:8080';
const catalog = 'catalog';

const services: Readonly<Record<string, Service>> = {
  'a gateway': { machines: { catalog, api: 'gateway' }, by: 'requests-answered' },
  'a streaming proxy': { machines: { catalog, api: 'streaming' }, by: 'requests-answered' },
  'server-sent events': {
    machines: { events: 'events', api: 'dashboard' },
    workload: { requests: { publish: 'POST http://events:8080/{value}', latest: `GET ${api}/` } },
    by: 'no-uncaught-error',
  },
  'long polling': {
    machines: { api: 'long-polling', left: 'poller', right: 'poller' },
    workload: { writesUntil: '4s', requests: { change: `POST ${api}/ {value}`, read: `GET ${api}/` } },
    by: 'requests-answered',
  },
  'file uploads': {
    machines: { api: 'upload' },
    workload: {
      model: 'kv',
      keys: 2,
      requests: { put: `PUT ${api}/{key} {value}`, get: `GET ${api}/{key}` },
    },
    by: 'linearizable',
  },
  'a worker with a queue': {
    machines: { queue: 'queue', worker: 'worker' },
    workload: {
      requests: { submit: 'POST http://queue:8080/jobs/{value}', done: 'GET http://queue:8080/done' },
    },
    by: 'progress',
  },
  'a cache': {
    machines: { catalog, api: 'cache' },
    workload: { keys: 2, requests: { read: `GET ${api}/{key}` } },
    by: 'progress',
  },
  'a circuit breaker': { machines: { catalog, api: 'breaker' }, by: 'progress' },
  'a pool of connections': { machines: { lines: 'lines', api: 'pool' }, by: 'requests-answered' },
  'a limit on concurrency': { machines: { catalog, api: 'limiter' }, by: 'progress' },
  'a ledger that starts slowly': {
    machines: { api: 'ledger' },
    workload: { model: 'counter', requests: { add: `POST ${api}/{value}`, read: `GET ${api}/` } },
    by: 'progress',
  },
  'a session with another service': { machines: { tokens: 'tokens', api: 'session' }, by: 'progress' },
};

const folder = fileURLToPath(new URL('fixtures/services', import.meta.url));

/** Only a release has several shapes whose defects fail the same check. */
const chosen = Object.entries(services).filter(
  ([, service]) => isRelease || service === Object.values(services).find(({ by }) => by === service.by),
);

describe.each(chosen)('%s', (_, service) => testService(folder, service));
