/** Leases worker numbers. Every change of the table is durable before a worker learns of it. */

import { AtomicFile } from '../building-blocks/atomic-file.ts';
import { decodeJson, encodeJson } from '../building-blocks/json.ts';
import { count, integer, object, text } from '../building-blocks/shape.ts';
import { viewKind } from '../building-blocks/view-kind.ts';
import { type Host, Refused } from '../host.ts';
import { type Grant, LeaseTable, type Row } from './lease-table.ts';
import type { LeasedIdOptions } from './options.ts';
import { timeEnd, timeText } from './snowflake.ts';

/** Times are the wall clock of the worker, in milliseconds since `idEpochMs`. */
export type AllocatorWire = {
  /** @throws Refused every number is in use */
  lease(request: { readonly holder: string; readonly time: number }): Grant;
  /** `bound` is null if the number now belongs to another holder. */
  renew(request: { readonly holder: string; readonly number: number; readonly time: number }): {
    readonly bound: number | null;
  };
};

const timeMax = timeEnd - 1;

/** The exposed state. */
export interface AllocatorView {
  readonly role: 'allocator';
  /** How often a number was assigned to another worker since the last boot. */
  readonly reassigned: number;
  /** The last time that ids with a number may use. */
  readonly boundOf: (number: number) => number | undefined;
}

export const allocatorView = viewKind<AllocatorView>('allocator');

export const allocator =
  ({ workerBits, lease, reserve }: LeasedIdOptions) =>
  async (host: Host<AllocatorWire>): Promise<void> => {
    const file = new AtomicFile(host.disk, 'numbers');
    const bytes = await file.read();
    const rows = bytes === null ? [] : decodeJson<Row[]>(bytes);
    const now = () => host.clock.elapsed();
    const table = new LeaseTable(rows, { count: 1 << workerBits, lease, reserve }, now());
    const boundOf = (number: number) => table.rows[number]?.bound;
    host.expose(() => allocatorView.mark({ role: 'allocator', reassigned: table.reassigned, boundOf }));

    let written: Promise<void> = Promise.resolve();
    const persist = () => {
      written = file.write(encodeJson(table.rows));
      return written;
    };
    const holder = { holder: text, time: integer(-timeMax, timeMax) };
    host.accept({ lease: object(holder), renew: object({ ...holder, number: count }) });
    host.on('lease', async ({ holder, time }, worker) => {
      const { reassigned } = table;
      const grant = table.grant(holder, time, now());
      if (grant === undefined) throw new Refused('every worker number is in use');
      const event = table.reassigned > reassigned ? 'number reassigned' : 'number assigned';
      host.log(event, { number: grant.number, to: worker, 'used until': timeText(grant.floor) });
      await persist();
      return grant;
    });
    host.on('renew', async ({ holder, number, time }) => {
      const before = table.rows[number]?.bound;
      const bound = table.renew(holder, number, time, now());
      if (bound === undefined) return { bound: null };
      // An unchanged bound may still be on its way to disk.
      await (bound === before ? written : persist());
      return { bound };
    });
  };
