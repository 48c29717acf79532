/**
 * The plug-ins. Only the entry points beside this file import them, and hand them down to the command line and the loader. That puts the
 * ones which a scenario needs into its catalogue, where sweeps, findings and reports find their hooks.
 *
 * A plug-in is a top-level folder whose `plugin.ts` exports one small `CommandPlugin`, and loads the rest when it is needed.
 */

import { web } from '../web/plugin.ts';
import type { CommandPlugin } from './cli/command.ts';

export const plugins: readonly CommandPlugin[] = [web];
