/** The signatures and paddings for which OpenSSL draws random numbers, computed with numbers from a stream of bytes instead. */

import {
  constants,
  createHash,
  createPrivateKey,
  type KeyObject,
  privateEncrypt,
  publicEncrypt,
} from 'node:crypto';
import { originalOf } from '../../../sandbox/guards/guards.ts';
import { unsupported } from '../../../sandbox/guards/unsupported.ts';
import { elementsIn, encodeIntegers, integersIn } from './der.ts';
import { bitLength, bytesOf, integerOf, inverse, power } from './integers.ts';
import { groupOf, orderOf, partsOf, pointOf, scalarOf } from './keys.ts';
import type { ByteStream } from './randomness.ts';

// Captured at load, because guards replace it during a run.
const realEncrypt = originalOf(publicEncrypt);
const padding = constants.RSA_NO_PADDING;

export interface Signing {
  readonly key: KeyObject;
  readonly data: readonly Uint8Array[];
  readonly hash: string | undefined;
  readonly padding: number | undefined;
  readonly saltLength: number | undefined;
  /**
   * Whether the two numbers of the signature simply follow each other, as in IEEE P1363, instead of being encoded with
   * DER.
   */
  readonly isPlain: boolean;
}

const digest = (hash: string, ...parts: readonly Uint8Array[]): Buffer =>
  parts.reduce((state, part) => state.update(part), createHash(hash)).digest();

/** Computes a signature; undefined if the scheme uses no random numbers, so that Node can compute it. */
export function signatureFor(signing: Signing, stream: ByteStream): Buffer | undefined {
  const { key } = signing;
  const type = key.asymmetricKeyType as string;
  switch (type) {
    case 'ec': {
      const curve = key.asymmetricKeyDetails!.namedCurve!;
      const xOf = (point: Buffer) => integerOf(point.subarray(1, (point.length + 1) / 2));
      return dsa(signing, orderOf(curve), scalarOf(key), (k) => xOf(pointOf(curve, k)), stream);
    }
    case 'dsa': {
      const { algorithm, secret } = partsOf(key);
      const [p, q, g] = groupOf(algorithm);
      return dsa(signing, q!, integersIn(elementsIn(secret))[0]!, (k) => power(g!, k, p!), stream);
    }
    case 'rsa':
      return signing.padding === constants.RSA_PKCS1_PSS_PADDING ? pss(signing, stream) : undefined;
    case 'rsa-pss':
      return pss(signing, stream);
    case 'ed25519':
    case 'ed448':
      return undefined;
    default:
      return unsupported(`signing with ${type} keys`, 'use an Ed25519, EC or RSA key in the simulation');
  }
}

/** DSA and ECDSA differ only in their group (FIPS 186-4, §4.6 and §6.4). */
function dsa(
  signing: Signing,
  order: bigint,
  secret: bigint,
  raise: (k: bigint) => bigint,
  stream: ByteStream,
): Buffer {
  const hashed = digest(signing.hash ?? 'sha256', ...signing.data);
  const z = integerOf(hashed) >> BigInt(Math.max(0, 8 * hashed.length - bitLength(order)));
  const k = stream.scalar(order);
  const r = raise(k) % order;
  const s = (inverse(k, order)! * (z + r * secret)) % order;
  const { length } = bytesOf(order);
  return signing.isPlain ? Buffer.concat([bytesOf(r, length), bytesOf(s, length)]) : encodeIntegers(r, s);
}

/** `bytes` XOR the mask that MGF1 generates from `seed` (RFC 8017, §B.2.1). */
function masked(bytes: Buffer, seed: Buffer, hash: string): Buffer {
  let mask = Buffer.alloc(0);
  for (let count = 0n; mask.length < bytes.length; count++) {
    mask = Buffer.concat([mask, digest(hash, seed, bytesOf(count, 4))]);
  }
  return Buffer.from(bytes.map((byte, at) => byte ^ mask[at]!));
}

/** Zeros, a one and `bytes`. */
const rightAligned = (bytes: Uint8Array, length: number): Buffer =>
  Buffer.concat([Buffer.alloc(length - bytes.length - 1), Buffer.of(1), bytes]);

/** Signs with the padding PSS (RFC 8017, §9.1.1). */
function pss({ key, data, hash: given, saltLength: wanted }: Signing, stream: ByteStream): Buffer {
  const details = key.asymmetricKeyDetails!;
  const hash = given ?? details.hashAlgorithm ?? 'sha256';
  const hashed = digest(hash, ...data);
  const bits = details.modulusLength! - 1;
  const blockLength = Math.ceil(bits / 8) - hashed.length - 1;
  const saltLength = wanted ?? details.saltLength ?? constants.RSA_PSS_SALTLEN_MAX_SIGN;
  const named = saltLength === constants.RSA_PSS_SALTLEN_DIGEST ? hashed.length : blockLength - 1;
  const salt = stream.bytes(saltLength < 0 ? named : saltLength);
  const salted = digest(hash, Buffer.alloc(8), hashed, salt);
  const block = masked(rightAligned(salt, blockLength), salted, details.mgf1HashAlgorithm ?? hash);
  const encoded = BigInt.asUintN(bits, integerOf(Buffer.concat([block, salted, Buffer.of(0xbc)])));
  // OpenSSL lets a key that is restricted to this scheme do nothing else.
  const plain = createPrivateKey({ key: partsOf(key).secret, type: 'pkcs1', format: 'der' });
  return privateEncrypt({ key: plain, padding }, bytesOf(encoded, Math.ceil(details.modulusLength! / 8)));
}

export interface Encrypting {
  readonly key: KeyObject;
  readonly data: Uint8Array;
  readonly padding: number;
  readonly hash?: string;
  readonly maskHash?: string;
  readonly label?: Uint8Array;
}

/** Encrypts with a random padding (RFC 8017, §7.1.1 and §7.2.1); undefined if the padding uses no random numbers. */
export function ciphertextFor(encrypting: Encrypting, stream: ByteStream): Buffer | undefined {
  const { key, data, hash = 'sha1', maskHash = hash, label = Buffer.alloc(0) } = encrypting;
  const length = Math.ceil(key.asymmetricKeyDetails!.modulusLength! / 8);
  const encrypt = (...parts: Uint8Array[]) => realEncrypt({ key, padding }, Buffer.concat(parts));
  if (encrypting.padding === constants.RSA_PKCS1_PADDING) {
    const filler = stream.bytes(length - data.length - 3).map((byte) => byte || 1);
    return encrypt(Buffer.of(0, 2), filler, Buffer.of(0), data);
  }
  if (encrypting.padding !== constants.RSA_PKCS1_OAEP_PADDING) return undefined;
  const hashed = digest(hash, label);
  const seed = stream.bytes(hashed.length);
  const block = masked(
    Buffer.concat([hashed, rightAligned(data, length - 2 * hashed.length - 1)]),
    seed,
    maskHash,
  );
  return encrypt(Buffer.of(0), masked(seed, block, maskHash), block);
}
