/** Importing this module adds the plug-in's hooks to findings, sweeps and reports. It exports what the plug-in adds to catalogues. */

import { reportPlugins } from '../plugin-api/reports.ts';
import { findingsPlugins, sweepPlugins } from '../plugin-api/sweep.ts';
import { reportPlugin } from './reports/plugin.ts';
import { findingsPlugin, sweepPlugin } from './sweep/plugin.ts';

export { checks, plugins } from './catalogue.ts';
export { withRouteKeys as extendWorkload } from './routes/notation.ts';

findingsPlugins.push(findingsPlugin);
sweepPlugins.push(sweepPlugin);
reportPlugins.push(reportPlugin);
