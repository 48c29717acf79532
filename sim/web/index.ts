/** The data that the web layer hands to reports. */
import './additions.ts';

export type * from './evidence.ts';
export type { Pattern } from './explain/patterns.ts';
export type * from './races/results.ts';
export type { RouteRow } from './routes/tested-routes.ts';
