/** Tracking and undoing changes in the embedded engines. */
import { describe, test } from 'vitest';
import { postgresSteps, redisSteps } from '../services/changes.ts';
import { inSteps } from '../world/tracked.ts';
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
