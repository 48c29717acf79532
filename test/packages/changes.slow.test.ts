/** Tracking and undoing changes in the embedded engines. */
import { describe, test } from 'vitest';
import { inSteps } from '../engine/world/tracked.ts';
import { postgresSteps, redisSteps } from '../programs/databases/changes.ts';
import { hasPackages, inPackages, withoutPackages } from './installed.ts';

describe.skipIf(!hasPackages)(`changes (${withoutPackages})`, () => {
  test.for([
    ['postgres', postgresSteps],
    ['redis', redisSteps],
  ] as const)('in the embedded %s are listed and undone', ([service, steps]) =>
    inSteps({ machines: { db: { service, engine: 'embedded' } } }, steps, {
      packages: inPackages('node_modules'),
    }),
  );
});
