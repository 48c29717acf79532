/** Programs that send mail, and the mock that takes it. */

import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { hasPackages, inPackages } from '../../packages/installed.ts';
import { projectOf } from '../../programs/process/projects.ts';

export const mail = { host: 'smtp.post.com', smtp: 1025, faults: {} };

/** Returns the path of a program that can import the installed packages. */
export function programOf(code: string): string {
  const project = projectOf({ 'main.mjs': code });
  if (hasPackages) symlinkSync(inPackages('node_modules'), join(project, 'node_modules'));
  return join(project, 'main.mjs');
}
