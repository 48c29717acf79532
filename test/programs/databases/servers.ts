/** The installed servers, for tests that skip themselves without them. */
import { onTestFinished } from 'vitest';
import type { DatabaseSpec } from '../../../sim/engine/scenario/machines/spec.ts';
import { DatabaseError, type Image } from '../../../sim/programs/databases/engine.ts';
import { kinds } from '../../../sim/programs/databases/kinds.ts';
import { Standalone } from '../../../sim/programs/databases/standalone.ts';

type Name = DatabaseSpec['service'];

function isInstalled(name: Name): boolean {
  try {
    kinds[name].installed();
    return true;
  } catch (error) {
    if (error instanceof DatabaseError) return false;
    throw error;
  }
}

export const hasServers = isInstalled('postgres') && isInstalled('redis');

/** For the titles of tests that need them. */
export const withoutServers = 'skipped without Postgres, Redis and a C compiler on Linux';

const images = new Map<Name, Image>();

/** A fresh service outside a world. It is released when the test ends. */
export function freshService(service: Name, settings: DatabaseSpec['settings'] = {}) {
  const { dialect, installed } = kinds[service];
  const spec: DatabaseSpec = { kind: 'service', service, init: [], settings };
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
