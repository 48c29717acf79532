import type { Machine } from '../../../world/machines/machine.ts';
import type { Attacker } from '../../nemesis/attacker.ts';

/** This replica and the next ones. They are always the same, so that a run only loses those that the system has been seen to do without. */
export function lostWith({ replicas }: Attacker, replica: Machine, count: number): Machine[] {
  const at = replicas.indexOf(replica);
  return [...replicas.slice(at), ...replicas.slice(0, at)].slice(0, count);
}
