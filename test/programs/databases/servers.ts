/** The installed servers, for tests that skip themselves without them. */
import { onTestFinished } from 'vitest';
import type { ServiceSpec } from '../../sim/scenario/machines/spec.ts';
import { type Image, ServiceError } from '../../sim/services/engine.ts';
import { kinds } from '../../sim/services/kinds.ts';
import { Standalone } from '../../sim/services/standalone.ts';

type Name = ServiceSpec['service'];

function isInstalled(name: Name): boolean {
  try {
    kinds[name].installed();
    return true;
  } catch (error) {
    if (error instanceof ServiceError) return false;
    throw error;
  }
}

export const hasServers = isInstalled('postgres') && isInstalled('redis');

/** For the titles of tests that need them. */
export const withoutServers = 'skipped without Postgres, Redis and a C compiler on Linux';

const images = new Map<Name, Image>();

/** A fresh service outside a world. It is released when the test ends. */
export function freshService(service: Name, settings: ServiceSpec['settings'] = {}) {
  const { dialect, installed } = kinds[service];
  const spec: ServiceSpec = { kind: 'service', service, init: [], settings };
  if (!images.has(service)) images.set(service, installed().emptyImage(spec));
  const instance = installed().instantiate(images.get(service)!, spec);
  let isReleased = false;
  const release = () => {
    if (!isReleased) instance.release();
    isReleased = true;
  };
  onTestFinished(release);
  return {
    spec,
    dialect,
    instance,
    release,
    start: (options?: ConstructorParameters<typeof Standalone>[2]) =>
      new Standalone(instance, dialect, options),
  };
}
