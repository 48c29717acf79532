/** What some small services do one request at a time, as plain data. */

import type { Change } from '../../../sim/engine/world/programs/store.ts';
import type { Call } from '../../races/observation.ts';
import { call, readWriteSetOf, row, type SerialBehaviour, seen } from './observations.ts';

export const times = <T>(count: number, make: (at: number) => T): T[] =>
  Array.from({ length: count }, (_, at) => make(at));

export const ok = call(200);
export const read = (output: unknown, status = 200) =>
  call(status, output, { isRead: true, readWriteSet: readWriteSetOf('r db/log') });

export const counted = (n: number) => (n === 0 ? [] : [row('usage', { n: 0 }, { n })]);
export const added = (table: string, ...ids: number[]) => ids.map((id) => row(table, undefined, { id }));

export const counter: SerialBehaviour = (count) => seen([ok, ok], counted(count));

/** The first request makes some changes, and the second is refused with a status. */
export const once =
  (first: Call, status: number, changes: Change[]): SerialBehaviour =>
  (count) =>
    seen([first, call(status)], count > 0 ? changes : []);

export const token = once(ok, 401, counted(1));

/** Each request returns a number, and a later read lists them all. */
export const listing = (...ids: number[]) =>
  seen(
    ids.map((id) => call(201, { id })),
    [],
    { probes: [read(ids.map((id) => ({ id })))] },
  );
