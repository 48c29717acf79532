/** Primes from a stream of bytes. */
import { checkPrimeSync } from 'node:crypto';
import { bitLength } from './integers.ts';
import type { ByteStream } from './randomness.ts';

/** The options of `crypto.generatePrime`. */
export interface PrimeShape {
  readonly bits: number;
  /** Whether the prime `p` must be safe: `(p - 1) / 2` is a prime, too. */
  readonly safe?: boolean;
  /** The prime must leave the remainder `rem` when it is divided by `add`. */
  readonly add?: bigint;
  readonly rem?: bigint;
}

const smallPrimes = Array.from({ length: 2000 }, (_, index) => index + 2)
  .filter((number, _, all) => all.every((other) => other * other > number || number % other !== 0))
  .map(BigInt);

const hasNoSmallFactor = (value: bigint) =>
  smallPrimes.every((prime) => value <= prime || value % prime !== 0n);

/** The most candidates to try. That is far more than a prime of any practical size needs. */
const attemptsMax = 20_000_000;

/**
 * Finds a prime of the given shape; undefined if there seems to be none. Without `add`, the two highest bits are set,
 * as the factors of an RSA key require.
 */
export function findPrime(stream: ByteStream, shape: PrimeShape): bigint | undefined {
  const { bits, safe = false, add = safe ? 4n : 2n, rem = safe ? 3n : 1n } = shape;
  const top =
    shape.add === undefined && (!safe || bits > 8) ? 3n << BigInt(bits - 2) : 1n << BigInt(bits - 1);
  for (let attempts = Math.min(attemptsMax, 100 * bits * bits); attempts > 0; attempts--) {
    const drawn = stream.bits(bits) | top;
    const candidate = drawn - (drawn % add) + rem;
    const all = safe ? [candidate, candidate >> 1n] : [candidate];
    if (bitLength(candidate) !== bits || !all.every(hasNoSmallFactor)) continue;
    if (all.every((value) => checkPrimeSync(value))) return candidate;
  }
  return undefined;
}
