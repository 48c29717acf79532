/** The published packages in scenarios/packages, which `npm ci` in the root does not install. */
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** The absolute path of a file in scenarios/packages. */
export const inPackages = (path: string): string =>
  fileURLToPath(new URL(`../../scenarios/packages/${path}`, import.meta.url));

export const hasPackages = existsSync(inPackages('node_modules'));

/** For the titles of tests that need them. */
export const withoutPackages = 'skipped without npm ci in scenarios/packages';

export const hasPrisma = hasPackages && existsSync(inPackages('prisma/generated'));

/** For the titles of tests that need Prisma's generated clients. */
export const withoutPrisma = 'skipped without npm run generate in scenarios/packages';
