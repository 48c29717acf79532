/** A bug in the simulator, never in a simulated program. */
export class BrokenInvariant extends Error {
  override readonly name = 'BrokenInvariant';
}

/**
 * Checks a fact that the simulator itself guarantees. These checks stay on in every run, so `fact` must be a literal that costs nothing.
 *
 * @throws BrokenInvariant `fact` does not hold
 */
export function invariant(holds: boolean, fact: string): asserts holds {
  if (!holds) throw new BrokenInvariant(`skerry assumes that ${fact}, but that is not so`);
}
