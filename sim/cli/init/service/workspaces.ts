/** Finds the services in a repository with several packages. */
import { readdirSync, readFileSync } from 'node:fs';
import { isFile } from './commands.ts';

/** Folders that hold packages. */
const shelves = ['apps', 'packages', 'services'];
const framework = /"(express|fastify|koa|hono|restify|@hapi\/hapi|@nestjs\/core)"\s*:/;

/** The folders near the working directory whose packages depend on a web framework. */
export function serviceFolders(): string[] {
  const inside = (parent: string) =>
    readdirSync(parent, { withFileTypes: true })
      .filter((entry) => entry.isDirectory() && !/^(\.|node_modules$)/.test(entry.name))
      .map(({ name }) => (parent === '.' ? name : `${parent}/${name}`));
  return inside('.')
    .flatMap((folder) => (shelves.includes(folder) ? inside(folder) : [folder]))
    .filter((folder) => {
      const manifest = `${folder}/package.json`;
      return isFile(manifest) && framework.test(readFileSync(manifest, 'utf8'));
    })
    .sort();
}
