/** Primes from a stream of bytes. */
import { checkPrimeSync } from 'node:crypto';
import { bitLength } from './integers.ts';
import type { ByteStream } from './randomness.ts';

/** The options of `crypto.generatePrime`. */
export interface PrimeShape {
  readonly bits: number;
  /** Half of its predecessor is a prime, too. */
  readonly safe?: boolean;
  /** Divided by `add`, it leaves `rem`. */
  readonly add?: bigint;
  readonly rem?: bigint;
}

const smallPrimes = Array.from({ length: 2000 }, (_, index) => index + 2)
  .filter((number, _, all) => all.every((other) => other * other > number || number % other !== 0))
  .map(BigInt);

const hasNoSmallFactor = (value: bigint) =>
  smallPrimes.every((prime) => value <= prime || value % prime !== 0n);

/** Far more than any size needs that can be computed in minutes. */
const attemptsMax = 20_000_000;

/** Undefined if there seems to be none. Without `add`, the two highest bits are set, as the factors of an RSA key need. */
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
