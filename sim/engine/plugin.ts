/**
 * The only way in which a layer above takes part in the work of the engine. A module lists its plug-ins, and the catalogue carries them.
 * Each part is declared in the folder that calls it.
 */
import type { ExplainPlugin } from './explain/plugin.ts';
import type { RunPlugin } from './run/plugin.ts';
import type { SearchPlugin } from './search/method.ts';

export type Plugin = RunPlugin & SearchPlugin & ExplainPlugin;
