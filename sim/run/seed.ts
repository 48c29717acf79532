/**
 * The seeds of runs. The seed `17` decides all random choices of a run. A seed can add how the run searches for failures:
 *
 * - `17+events`: random faults may wait for an event (`world/faults/event-kinds.ts`).
 * - `17+firsts`: the same, and further faults follow the first event of a kind.
 * - `17+priorities`: a few activities fall far behind the others (`world/order/priorities.ts`, `world/faults/starvation.ts`).
 * - `17+majorities`: the servers are always partitioned, and the majority keeps changing (`world/faults/bare-majorities.ts`).
 * - `17+fault-free`: there are no random faults, and network and disks are as fast and reliable as they can be.
 * - `17+fault-free~label~3~9`: the same, but the draw with this label and ordinal is 9 (`exploration.ts`).
 * - `17+events~5000000.3`: the run of `17+events` until 5 s, given in microseconds. All later choices are drawn anew, and 3 is the
 *   number of this attempt. It can have branches in turn: `17~5000000.3~7500000.1`.
 *
 * So a seed identifies one run, and a plain seed never changes its meaning because of these.
 */
import { Choices, type ChoicesOptions, type Tape } from '../kernel/choices.ts';
import { readPacketLabel } from '../world/packet-draws.ts';

export interface Seed {
  /** Decides all random choices. */
  readonly choices: string;
  readonly strategy: 'random' | 'events' | 'firsts' | 'priorities' | 'majorities' | 'fault-free';
  /** Draws that have these values instead. */
  readonly changes: Tape;
  /** When choices are drawn anew, and from what; in the order of time. */
  readonly redraws: readonly { readonly atUs: number; readonly seed: string }[];
}

export function parseSeed(seed: string): Seed {
  const [, choices = seed, strategy = 'random', written = '', branches = ''] =
    /^(.*?)(?:\+(events|firsts|priorities|majorities|fault-free)((?:~[^~]+~\d+~\d+)*))?((?:~\d+\.\d+)*)$/s.exec(
      seed,
    ) ?? [];
  const changes = new Map<string, Map<number, number>>();
  for (const [, label = '', ordinal, value] of written.matchAll(/~([^~]+)~(\d+)~(\d+)/g)) {
    const values = changes.get(label) ?? new Map<number, number>();
    changes.set(label, values.set(Number(ordinal), Number(value)));
  }
  const redraws = [...branches.matchAll(/~(\d+)\.\d+/g)]
    .map(({ 0: text, 1: atUs, index }) => ({
      atUs: Number(atUs),
      seed: choices + branches.slice(0, index + text.length),
    }))
    // A branch also replaces what an earlier one has drawn after that time.
    .filter(({ atUs }, place, all) => all.slice(place + 1).every((next) => next.atUs > atUs));
  return { choices, strategy: strategy as Seed['strategy'], changes, redraws };
}

/** The seed of a run that is equal to that of `seed` before this time. */
export const branchSeed = (seed: string, atUs: number, number: number): string => `${seed}~${atUs}.${number}`;

/** Network, disks and crashes, where 0 is the fault-free outcome. The choices of programs and clients have no such outcome. */
export const isEnvironment = (label: string): boolean =>
  /^\S+ (crashes|disk (read|write|sync))$/.test(label) || readPacketLabel(label) !== undefined;

/** The random choices of a run. `options.replay` takes precedence over the changes that the seed names. */
export const createChoices = ({ choices, strategy, changes }: Seed, options: ChoicesOptions = {}): Choices =>
  new Choices(choices, {
    ...(strategy === 'fault-free' && {
      replay: { tape: changes, fallback: 'seeded' },
      isZero: isEnvironment,
    }),
    ...options,
  });
