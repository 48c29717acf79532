/** The data that the web layer hands to reports. */
// This import adds the fields that hold the web layer's data to the engine's types.
import '../sim/http/additions.ts';

export type * from './end-states.ts';
export type * from '../sim/http/evidence.ts';
export type { Pattern } from './explain/patterns.ts';
export type * from './races/results.ts';
export type { RouteRow } from './routes/tested-routes.ts';
