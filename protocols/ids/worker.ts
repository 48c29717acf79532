/**
 * A worker whose number is its position in `host.peers`, which never changes. It makes a bound durable before it uses a
 * time, so that it does not depend on the wall clock after a restart.
 */
import { AtomicFile } from '../building-blocks/atomic-file.ts';
import { decodeJson, encodeJson } from '../building-blocks/json.ts';
import { nothing } from '../building-blocks/shape.ts';
import { type Host, Refused } from '../host.ts';
import type { IdOptions } from './options.ts';
import { encodeId, idEpochMs, type lastSlot, type nextSlot, type Slot, timeText } from './snowflake.ts';

export type IdWire = { generate(request: null): { readonly id: string } };

/** The rules that make ids unique. */
export interface Rules {
  readonly nextSlot: typeof nextSlot;
  readonly lastSlot: typeof lastSlot;
  readonly workerNumber: (position: number, servers: number) => number;
}

/** The exposed state. Times are in milliseconds since `idEpochMs`. */
interface IdView {
  readonly worker: number;
  /** The time of the last id. */
  time: number;
  /** The last time that may be used before the next write to disk. */
  bound: number;
  /** Ids generated since the last boot. */
  generated: number;
}

export const idWorker =
  (options: IdOptions, rules: Rules) =>
  async (host: Host<IdWire>): Promise<void> => {
    const file = new AtomicFile(host.disk, 'bound');
    const bytes = await file.read();
    let bound = bytes && decodeJson<number>(bytes);
    let last = rules.lastSlot(bound, options);
    let written: Promise<void> = Promise.resolve();
    const worker = rules.workerNumber(host.peers.indexOf(host.id), host.peers.length);
    const view: IdView = { worker, time: last.time, bound: bound ?? -1, generated: 0 };
    host.expose(() => view);
    if (bound !== null) {
      const [from, now] = [timeText(last.time), timeText(idTimeOf(host))];
      host.log('worker resumed', { from, bound: timeText(bound), 'wall clock': now });
    }

    host.accept({ generate: nothing });
    host.on('generate', async (_, client) => {
      const slot = rules.nextSlot(last, idTimeOf(host), options);
      const id = idOrRefusal(slot, worker, options);
      last = slot;
      if (bound === null || slot.time > bound) {
        bound = slot.time + options.reserve;
        written = file.write(encodeJson(bound));
      }
      await written;
      view.time = slot.time;
      view.bound = bound;
      view.generated++;
      host.log('id generated', { id, ...slotText(slot, worker), for: client });
      return { id };
    });
  };

/** The wall clock in whole milliseconds since `idEpochMs`. */
export const idTimeOf = (host: Pick<Host, 'clock'>): number => Math.floor(host.clock.now()) - idEpochMs;

/** For log events. */
export const slotText = ({ time, sequence }: Slot, worker: number) => ({
  time: timeText(time),
  worker,
  sequence,
});

/** @throws Refused the id does not fit; its slot has not been used */
export function idOrRefusal(slot: Slot, worker: number, options: IdOptions): string {
  try {
    return encodeId(slot, worker, options);
  } catch (error) {
    throw new Refused((error as Error).message);
  }
}
