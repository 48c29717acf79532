/**
 * Registers the plug-ins, with one line each. Nothing else in the simulator names them.
 *
 * A plug-in is a top-level folder whose `plugin.ts` exports one small object, and loads the rest when it is needed. `sweep/load/plugins.ts`,
 * `sweep/findings/sources.ts` and `cli/plugins.ts` say what that object has.
 */

export { web } from '../web/plugin.ts';
