/**
 * What is known of a member, and which updates override it: Das, Gupta & Motivala, *SWIM: Scalable Weakly-consistent
 * Infection-style Process Group Membership Protocol*, DSN 2002, §4.2.
 *
 * In the paper a failed member never returns under its name. Here it may, with a higher incarnation; so `dead` has an
 * incarnation too, and overrides only up to that one. `left` is what a member says of itself when it leaves voluntarily
 * (§3.2), and final for that incarnation.
 */
import type { HostId } from '../host.ts';

export type Status = 'alive' | 'suspect' | 'dead' | 'left';

export type MemberState = {
  readonly status: Status;
  /** Only the member itself increases it. */
  readonly incarnation: number;
};

export type Update = MemberState & { readonly member: HostId };

const ranks: Readonly<Record<Status, number>> = { alive: 0, suspect: 1, dead: 2, left: 3 };

/** One state overrides another if its rank is higher. */
export const rankOf = ({ status, incarnation }: MemberState): number => 4 * incarnation + ranks[status];

/** The state with this rank, for people: `dead in incarnation 2`. */
export function rankText(rank: number): string {
  const status = Object.keys(ranks)[rank % 4];
  return `${status} in incarnation ${Math.floor(rank / 4)}`;
}

/** Whether an update replaces what is known: it has a higher incarnation, or a worse status in the same one. */
export function overrides(update: MemberState, known: MemberState): boolean {
  return rankOf(update) > rankOf(known);
}

/** The incarnation with which a member refutes a claim about itself; undefined if there is nothing to refute. */
export function refutation(ownIncarnation: number, claim: MemberState): number | undefined {
  if (
    claim.incarnation < ownIncarnation ||
    (claim.status === 'alive' && claim.incarnation === ownIncarnation)
  )
    return undefined;
  return claim.incarnation + 1;
}

/** The incarnation with which a server joins. It may have left with incarnation `last`, which is final. */
export function joiningIncarnation(last: number): number {
  return last + 1;
}

/** How often each member repeats an update: λ log n times, with λ = 3 (§4.1). */
export function transmissionsMax(members: number): number {
  return 3 * Math.max(1, 32 - Math.clz32(members));
}

/**
 * How long a suspect has to refute, in milliseconds: `suspicion` in a group of up to ten, and proportional to log n in
 * larger ones, because updates take longer to get there and back (as in HashiCorp's memberlist).
 */
export function suspicionMs(suspicion: number, members: number): number {
  // Rounded, because the last bits of a logarithm differ between platforms.
  return (suspicion * Math.max(1000, Math.round(1000 * Math.log10(members)))) / 1000;
}
