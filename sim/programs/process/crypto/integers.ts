/** Arithmetic on integers that are not negative. It need not take constant time: simulated keys protect nothing. */

export const integerOf = (bytes: Uint8Array): bigint => BigInt(`0x0${Buffer.from(bytes).toString('hex')}`);

export const bitLength = (value: bigint): number => value.toString(2).length;

/** Big-endian, with leading zeros up to `length`. */
export const bytesOf = (value: bigint, length = Math.ceil(bitLength(value) / 8)): Buffer =>
  Buffer.from(value.toString(16).padStart(2 * length, '0'), 'hex');

export function power(base: bigint, exponent: bigint, modulus: bigint): bigint {
  let result = 1n;
  for (const bit of exponent.toString(2)) result = (result * result * (bit === '1' ? base : 1n)) % modulus;
  return result;
}

/** The modular inverse, by the extended Euclidean algorithm; undefined if the arguments have a common divisor. */
export function inverse(value: bigint, modulus: bigint): bigint | undefined {
  let [rest, nextRest, factor, nextFactor] = [modulus, value % modulus, 0n, 1n];
  while (nextRest !== 0n) {
    const quotient = rest / nextRest;
    [rest, nextRest] = [nextRest, rest - quotient * nextRest];
    [factor, nextFactor] = [nextFactor, factor - quotient * nextFactor];
  }
  return rest === 1n ? (factor + modulus) % modulus : undefined;
}
