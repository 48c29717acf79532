/**
 * Checks a fact that the simulator itself guarantees.
 *
 * @throws Error `fact` does not hold: a bug in the simulator, never in a simulated program
 */
export function invariant(holds: boolean, fact: string): asserts holds {
  if (!holds) throw new Error(`broken invariant: ${fact}`);
}
