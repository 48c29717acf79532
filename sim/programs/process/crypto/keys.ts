/**
 * Private keys from a stream of bytes. Node generates a key of the wanted kind as a *template*, which also checks the options. Its
 * secrets are then replaced.
 */
import { createECDH, createPrivateKey, generateKeyPairSync, type KeyObject } from 'node:crypto';
import { originalOf, unguarded } from '../../../sandbox/guards/guards.ts';
import { unsupported } from '../../../sandbox/guards/unsupported.ts';
import { elementsIn, encode, encodeInteger, encodeIntegers, integersIn, membersOf, tags } from './der.ts';
import { bitLength, bytesOf, integerOf, inverse, power } from './integers.ts';
import { memoized } from './memo.ts';
import { findPrime } from './primes.ts';
import type { ByteStream } from './randomness.ts';

// Captured at load, because guards replace them during a run.
const [realECDH, realGenerate] = [originalOf(createECDH), originalOf(generateKeyPairSync)];

/** The parts of a key in PKCS #8 (RFC 5208, §5). */
export function partsOf(key: KeyObject): { readonly algorithm: Buffer; readonly secret: Buffer } {
  const [, algorithm, secret] = membersOf(key.export({ type: 'pkcs8', format: 'der' }));
  return { algorithm: algorithm!.whole, secret: secret!.content };
}

/** The numbers of a group: `p`, `q` and `g` for DSA; `p` and `g` for Diffie-Hellman. */
export const groupOf = (algorithm: Buffer): bigint[] => integersIn(membersOf(membersOf(algorithm)[1]!.whole));

export function keyOf(algorithm: Buffer, secret: Buffer): KeyObject {
  const key = encode(tags.sequence, encodeInteger(0n), algorithm, encode(tags.octets, secret));
  return createPrivateKey({ key, type: 'pkcs8', format: 'der' });
}

/** The order of the base point of a curve, from its parameters (SEC 1, §C.2). */
export const orderOf = (namedCurve: string): bigint =>
  memoized(`order ${namedCurve}`, () => {
    const { privateKey } = unguarded(() => realGenerate('ec', { namedCurve, paramEncoding: 'explicit' }));
    return groupOf(partsOf(privateKey).algorithm)[4]!;
  });

/** The multiple of the base point: 4, then its two coordinates. */
export function pointOf(namedCurve: string, scalar: bigint): Buffer {
  const curve = realECDH(namedCurve);
  curve.setPrivateKey(bytesOf(scalar));
  return curve.getPublicKey();
}

/** A key of the same kind as `template`. For RSA, see `rsaSecret`. */
export function keyLike(template: KeyObject, stream: ByteStream): KeyObject {
  // These curves have no identifier, so their keys cannot be encoded.
  if (template.asymmetricKeyDetails?.namedCurve?.startsWith('Oakley')) return refuseGenerating('Oakley');
  const { algorithm, secret } = partsOf(template);
  switch (template.asymmetricKeyType as string) {
    case 'ec':
      return keyOf(algorithm, curveSecret(template.asymmetricKeyDetails!.namedCurve!, stream));
    case 'dh':
      return keyOf(algorithm, encodeInteger(exponentFor(groupOf(algorithm)[0]!, stream)));
    case 'ed25519':
    case 'ed448':
    case 'x25519':
    case 'x448':
      return keyOf(algorithm, encode(tags.octets, stream.bytes(elementsIn(secret)[0]!.content.length)));
    default:
      return refuseGenerating(template.asymmetricKeyType!);
  }
}

export const refuseGenerating = (type: string): never =>
  unsupported(`generating ${type} keys`, 'generate the key beforehand, and read it from a file');

/** A private key of Diffie-Hellman. Like OpenSSL's, it is shorter than a large prime. */
export const exponentFor = (prime: bigint, stream: ByteStream): bigint =>
  stream.scalar(1n << BigInt(Math.min(224, bitLength(prime) - 2)));

/** RFC 5915, §3. */
function curveSecret(namedCurve: string, stream: ByteStream): Buffer {
  const order = orderOf(namedCurve);
  const scalar = stream.scalar(order);
  const point = encode(tags.bits, Buffer.of(0), pointOf(namedCurve, scalar));
  const secret = encode(tags.octets, bytesOf(scalar, bytesOf(order).length));
  return encode(tags.sequence, encodeInteger(1n), secret, encode(tags.second, point));
}

/** The content of an RSA key (RFC 8017, §A.1.2). */
export function rsaSecret(bits: number, e: bigint, stream: ByteStream): Buffer {
  const factor = (size: number): bigint => {
    for (;;) {
      const prime = findPrime(stream, { bits: size })!;
      if (inverse(e, prime - 1n) !== undefined) return prime;
    }
  };
  const [p, q] = [factor(Math.ceil(bits / 2)), factor(Math.floor(bits / 2))];
  const d = inverse(e, (p - 1n) * (q - 1n))!;
  return encodeIntegers(0n, p * q, e, d, p, q, d % (p - 1n), d % (q - 1n), inverse(q, p)!);
}

const dsaIdentifier = Buffer.from('06072a8648ce380401', 'hex');

/** The algorithm of a DSA key, with a new group (RFC 3279, §2.3.2). */
export function dsaAlgorithm(bits: number, orderBits: number, stream: ByteStream): Buffer {
  const q = findPrime(stream, { bits: orderBits })!;
  const p = findPrime(stream, { bits, add: 2n * q, rem: 1n })!;
  return encode(tags.sequence, dsaIdentifier, encodeIntegers(p, q, power(2n, (p - 1n) / q, p)));
}

export const dsaKeyOf = (algorithm: Buffer, stream: ByteStream): KeyObject =>
  keyOf(algorithm, encodeInteger(stream.scalar(groupOf(algorithm)[1]!)));

/** The secret number of an EC key. */
export const scalarOf = (key: KeyObject): bigint => integerOf(membersOf(partsOf(key).secret)[1]!.content);
