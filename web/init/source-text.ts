/** The text of a project's files, in which to search for a word. */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { relativePath } from '../../sim/platform/paths.ts';
import { foldersBelow, textIn } from '../../sim/programs/commands/files.ts';

const codeFile = /\.([cm]?[jt]sx?|prisma|graphql|gql)$/;
/** Files to ignore, because they may contain accounts and passwords. */
const dataFile =
  /(\b|_)(tests?|specs?|e2e|cypress|fixtures?|seed\w*|mocks?|factor(y|ies)|env|secrets?)(\b|_)/i;

const isSource = (file: string): boolean => codeFile.test(file) && !dataFile.test(file);

/** The names and contents of some files of the project. By default, those are its source files, without tests and seed data. */
export const sourceText = (folder: string, isWanted = isSource): string =>
  foldersBelow(folder, 8)
    .flatMap((inner) => readdirSync(inner).map((name) => relativePath(folder, join(inner, name))))
    .filter(isWanted)
    .map((file) => `/${file}\n${textIn(join(folder, file))}`)
    .join('\n');
