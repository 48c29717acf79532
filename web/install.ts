/** What the plug-in adds to the catalogue of a scenario on this computer: the race finder, with its hooks for findings, sweeps and reports. */

import { plugins as inBrowsers } from './catalogue.ts';
import { reportPlugin } from './reports/plugin.ts';
import { findingsPlugin, sweepPlugin } from './sweep/plugin.ts';

export { checks } from './catalogue.ts';
export { withRouteKeys as extendWorkload } from './routes/notation.ts';

export const plugins = inBrowsers.map((plugin) => ({
  ...plugin,
  findings: findingsPlugin,
  sweeps: sweepPlugin,
  reports: reportPlugin,
}));
