/** Importing this module adds the plug-in's hooks to findings, sweeps and reports. It exports what the plug-in adds to catalogues. */

import { reportPlugins } from '../reports/plugin.ts';
import { findingsPlugins } from '../sim/sweep/findings/plugin.ts';
import { sweepPlugins } from '../sim/sweep/runner/plugin.ts';
import { reportPlugin } from './reports/plugin.ts';
import { findingsPlugin, sweepPlugin } from './sweep/plugin.ts';

export { checks, plugins } from './catalogue.ts';
export { withRouteKeys as extendWorkload } from './routes/notation.ts';

findingsPlugins.push(findingsPlugin);
sweepPlugins.push(sweepPlugin);
reportPlugins.push(reportPlugin);
