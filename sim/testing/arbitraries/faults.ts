/** Random faults in the notation of scenario files. Of several alternatives, the first is the simplest. */
import * as fc from 'fast-check';
import type { HostId } from '../../../protocols/host.ts';
import type { FaultKind, WrittenScenario } from '../../engine/index.ts';
import { milliseconds } from './times.ts';

/** One entry in the `faults` list of a scenario file. */
export type FaultLine = NonNullable<WrittenScenario['faults']>[number];
/** A fault without its time. */
type Breakage = Omit<FaultLine, 'at' | 'for' | 'every' | 'when' | 'after' | 'times'>;

/** The kinds of fault that can be generated. The others need spare servers, or a cluster of programs. */
export type DrawnKind = Exclude<FaultKind, 'members' | 'chore' | 'client'>;

/** The machines that faults may affect. */
export interface Ground {
  readonly servers: readonly HostId[];
  readonly clients: readonly HostId[];
}

/** Faults that every correct protocol must survive, because they destroy nothing. */
export const kindsDefault: readonly DrawnKind[] = ['partition', 'kill', 'pause', 'packet', 'clock'];

/** At least one machine, and not all if `isPart`. A minimum length would keep fast-check from trying every single machine. */
const some = (hosts: readonly HostId[], isPart = false) =>
  fc.subarray([...hosts]).filter(({ length }) => length > 0 && !(isPart && length === hosts.length));
const percent = (max: number) => fc.integer({ min: 1, max }).map((value) => `${value}%`);

const breakages: { readonly [K in DrawnKind]: (ground: Ground) => fc.Arbitrary<Breakage> } = {
  partition: ({ servers, clients }) => {
    const isolated = some(servers).map((isolate): Breakage => ({ partition: { isolate } }));
    if (servers.length < 2) return isolated;
    const all = [...servers, ...clients];
    const halves = some(all, true).map((side): Breakage => {
      const rest = all.filter((host) => !side.includes(host));
      return { partition: { groups: [side, rest] } };
    });
    const oneWay = some(servers, true).map((from): Breakage => {
      const to = servers.filter((host) => !from.includes(host));
      return { partition: { 'one-way': { from, to } } };
    });
    return fc.oneof({ withCrossShrink: true }, isolated, halves, oneWay);
  },
  kill: ({ servers }) =>
    fc
      .record({
        targets: some(servers),
        storage: fc.constantFrom(
          'keep' as const,
          'lose-unsynced' as const,
          'lose-all' as const,
          'torn' as const,
        ),
        down: milliseconds(10, 1_000),
      })
      .map(({ targets, storage, down }): Breakage => ({ kill: { targets, storage }, restartAfter: down })),
  restart: ({ servers }) =>
    fc
      .record({
        targets: some(servers),
        how: fc.constantFrom('stop' as const, 'crash' as const),
        down: milliseconds(10, 500),
      })
      .map((restart): Breakage => ({ restart: { ...restart } })),
  pause: ({ servers, clients }) =>
    some([...servers, ...clients]).map((targets): Breakage => ({ pause: { targets } })),
  slow: ({ servers }) =>
    fc
      .record({ targets: some(servers), cost: milliseconds(1, 20) })
      .map((slow): Breakage => ({ slow: { ...slow } })),
  packet: ({ servers }) =>
    fc
      .record({ targets: some(servers), loss: percent(50), delay: milliseconds(0, 100) })
      .map((packet): Breakage => ({ packet: { ...packet } })),
  hold: ({ servers }) =>
    fc
      .record({ targets: some(servers), release: fc.constantFrom('in-order' as const, 'at-once' as const) })
      .map((hold): Breakage => ({ hold: { ...hold } })),
  bandwidth: ({ servers }) =>
    fc
      .record({
        targets: some(servers),
        rate: fc.integer({ min: 1, max: 200 }).map((value) => `${value}KB/s`),
      })
      .map((bandwidth): Breakage => ({ bandwidth: { ...bandwidth } })),
  clock: ({ servers }) =>
    fc
      .record({ targets: some(servers), offset: fc.integer({ min: 1, max: 5_000 }), isBehind: fc.boolean() })
      .map(
        ({ targets, offset, isBehind }): Breakage => ({
          clock: { targets, offset: `${isBehind ? '-' : ''}${offset}ms` },
        }),
      ),
  disk: ({ servers }) =>
    fc
      .tuple(
        some(servers),
        fc.oneof(
          milliseconds(1, 50).map((slow) => ({ slow })),
          percent(20).map((odds) => ({ 'io-error': odds })),
          fc.constant({ full: true as const }),
        ),
      )
      .map(([targets, trouble]): Breakage => ({ disk: { targets, ...trouble } })),
  byzantine: ({ servers }) => some(servers).map((targets): Breakage => ({ byzantine: { targets } })),
  dns: ({ servers }) => some(servers).map((targets): Breakage => ({ dns: { targets } })),
};

export const drawnKinds = Object.keys(breakages) as DrawnKind[];

/** A fault of one of the kinds that starts before `untilMs`. Kills end with a restart, all others after `for`. */
export function faultWithin(
  ground: Ground,
  kinds: readonly DrawnKind[],
  untilMs: number,
): fc.Arbitrary<FaultLine> {
  const of = kinds.map((kind) => breakages[kind](ground));
  const breakage = fc.oneof({ withCrossShrink: true }, ...of);
  const lastsMsMax = Math.max(10, Math.floor(untilMs / 2));
  return fc
    .record({ at: milliseconds(0, untilMs - 1), lasts: milliseconds(10, lastsMsMax), breakage })
    .map(({ at, lasts, breakage: what }): FaultLine => {
      const ends = 'restartAfter' in what || 'restart' in what;
      return { at, ...(!ends && { for: lasts }), ...what };
    });
}
