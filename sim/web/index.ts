/** The data that the web layer hands to reports. */
// It adds the fields that hold this data to the types of the engine.
import './additions.ts';

export type * from './end-states.ts';
export type * from './evidence.ts';
export type { Pattern } from './explain/patterns.ts';
export type * from './races/results.ts';
export type { RouteRow } from './routes/tested-routes.ts';
