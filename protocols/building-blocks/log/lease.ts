/** Reads without a round of messages (Gray & Cheriton, *Leases*, SOSP 1989; *VR Revisited*, §6.3; Ongaro's thesis, §6.4.1). */

const million = 1_000_000;

/**
 * How long a leader may answer reads alone after sending a message that enough followers have answered. They wait for at
 * least `timeoutMs` before they replace the leader, counted from the later moment at which they received it. Their
 * clocks may be fast and the leader's slow, by `driftPpm` each. One millisecond is subtracted for the clocks' resolution.
 */
export function leaseMs(timeoutMs: number, driftPpm: number): number {
  return Math.floor((timeoutMs * (million - driftPpm)) / (million + driftPpm)) - 1;
}
