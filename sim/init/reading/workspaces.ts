/** Finds the applications in a repository with several packages. */
import { readdirSync } from 'node:fs';
import { guesses } from '../../http/guesses.ts';
import { textIn } from '../../programs/commands/files.ts';

export const webFrameworks = ['express', 'fastify', 'koa', 'hono', 'restify', '@hapi/hapi', '@nestjs/core'];
const framework = new RegExp(`"(${webFrameworks.join('|')})"\\s*:`);

/** The folders in which a repository usually has its packages. */
export function nearbyFolders(): string[] {
  const inside = (parent: string) =>
    readdirSync(parent, { withFileTypes: true })
      .filter((entry) => entry.isDirectory() && !/^(\.|node_modules$)/.test(entry.name))
      .map(({ name }) => (parent === '.' ? name : `${parent}/${name}`));
  return inside('.')
    .flatMap((folder) => (guesses.packagesFolder.values.includes(folder) ? inside(folder) : [folder]))
    .sort();
}

/** The folders near the working directory whose packages depend on a web framework. */
export function applicationFolders(): string[] {
  const folders = nearbyFolders();
  const using = (pattern: RegExp) =>
    folders.filter((folder) => pattern.test(textIn(`${folder}/package.json`)));
  // Next to an API, a Next.js application is usually only its front end.
  return using(framework).length > 0 ? using(framework) : using(/"next start/);
}
