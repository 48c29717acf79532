/** The route handlers and API routes of Next.js. Server actions are not found. */
import { routesAt } from '../paths.ts';
import type { RouteReader } from '../reader.ts';
import type { ApplicationRoute } from '../route.ts';

export const next: RouteReader = {
  name: 'Next.js',
  async read({ objectsWith, ask, refresh }) {
    const [server] = objectsWith('pagesManifest', 'nextConfig');
    if (server === undefined) return [];
    const pages = [
      ...Object.keys(server.appPathsManifest ?? {}).filter((page) => page.endsWith('/route')),
      ...Object.keys(server.pagesManifest).filter((page) => /^\/api(\/|$)/.test(page)),
    ];
    const patternOf = (page: string) =>
      server.nextConfig.basePath +
      page
        .replace(/\/\([^/]*\)|\/route$/g, '')
        .replace(/\[+\.\.\..*/, '*')
        .replace(/\[(.*?)\]/g, (_, name) => `:${name.replace(/\W/g, '_')}`);
    // A request makes the server load the module, whose exports are the methods.
    for (const page of pages) await ask('OPTIONS', patternOf(page).replace(/:\w+|\*/g, '1') || '/');
    refresh();
    const modules = objectsWith('definition');
    return pages.flatMap((page): ApplicationRoute[] => {
      const exported = modules.find(
        (module) => module.definition?.page === page && module.userland,
      )?.userland;
      const methods = Object.keys(exported ?? {}).filter((name) => /^[A-Z]+$/.test(name));
      return routesAt(methods.length > 0 ? methods : 'ALL', patternOf(page));
    });
  },
};
