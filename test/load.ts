/** The loaders, with the plug-ins that the entry points hand to them. */

import { plugins } from '../sim/plugins.ts';
import * as catalogues from '../sim/sweep/load/catalogue.ts';
import * as files from '../sim/sweep/load/load.ts';
import * as loadable from '../sim/sweep/load/plugins.ts';
import * as inputs from '../sim/testing/input.ts';

export const loadScenario = files.loadScenario.bind(undefined, plugins);
export const loadFromValue = files.loadFromValue.bind(undefined, plugins);
export const loadCatalogue = catalogues.loadCatalogue.bind(undefined, plugins);
export const withPlugins = loadable.withPlugins.bind(undefined, plugins);
export const loadInput = inputs.loadInput.bind(undefined, plugins);
