/** The programs in web/scenarios/packages. Their `node_modules` is a link to the packages that are installed in scenarios/packages. */
import { fileURLToPath } from 'node:url';

/** The absolute path of a file in that folder. */
export const inWebPackages = (path: string): string =>
  fileURLToPath(new URL(`../../scenarios/packages/${path}`, import.meta.url));
