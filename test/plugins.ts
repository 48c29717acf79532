/** The folders of the registered plug-ins, for the tests of the whole project. */

import { pluginFolders } from '../sim/platform/program-hash.ts';

export const plugins = pluginFolders();

export const docsFolders = ['docs', ...plugins.map((folder) => `${folder}/docs`)];
