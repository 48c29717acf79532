/** The parts of the binding `crypto` that generate keys and primes. */
import { createPublicKey, createSecretKey, type KeyObject } from 'node:crypto';
import { unsupported } from '../../../sandbox/guards/unsupported.ts';
import { nodeInternals, type Untyped } from '../../../sandbox/modules/node-internals.ts';
import { bytesOf, integerOf } from './integers.ts';
import { mapped, type Prepare, realBinding, realJob } from './jobs.ts';
import {
  dsaAlgorithm,
  dsaKeyOf,
  exponentFor,
  keyLike,
  keyOf,
  orderOf,
  partsOf,
  refuseGenerating,
  rsaSecret,
} from './keys.ts';
import { memoized } from './memo.ts';
import { findPrime, type PrimeShape } from './primes.ts';
import { ByteStream, type RandomSources } from './randomness.ts';

const keyClasses = (): Untyped => nodeInternals().require('internal/crypto/keys');

const handleOf = (key: KeyObject): Untyped =>
  keyClasses().getKeyObjectHandle?.(key) ??
  Reflect.get(key, nodeInternals().require('internal/crypto/util').kHandle);

export const privateKeyOf = (handle: unknown): KeyObject => new (keyClasses().PrivateKeyObject)(handle);
export const publicKeyOf = (handle: unknown): KeyObject => new (keyClasses().PublicKeyObject)(handle);

export const viewOf = (data: ArrayBuffer | ArrayBufferView): Uint8Array =>
  ArrayBuffer.isView(data)
    ? new Uint8Array(data.buffer, data.byteOffset, data.byteLength)
    : new Uint8Array(data);

export const arrayBufferOf = (bytes: Uint8Array): ArrayBuffer => new Uint8Array(bytes).buffer;

/** Large primes take so long to find that all runs share them. */
const shared = <T>(sources: RandomSources, what: string, compute: (stream: ByteStream) => T): T => {
  const key = `${sources.unique()} ${what}`;
  return memoized(key, () => compute(new ByteStream(key)));
};

const sharedBitsMin = 256;

function primeOf(sources: RandomSources, shape: PrimeShape): bigint | undefined {
  if (shape.bits < sharedBitsMin) return findPrime(sources.stream(), shape);
  return shared(sources, [shape.bits, shape.safe, shape.add, shape.rem].join(), (stream) =>
    findPrime(stream, shape),
  );
}

/** The groups of RFC 2409 and RFC 3526, by their size in bits. */
const knownGroups: Readonly<Record<number, string>> = {
  768: 'modp1',
  1024: 'modp2',
  1536: 'modp5',
  2048: 'modp14',
  3072: 'modp15',
  4096: 'modp16',
};

/** A prime for which 2 generates a large subgroup. Finding one takes seconds or minutes, so a known one is preferred. */
function groupPrime(sources: RandomSources, bits: number): Buffer {
  if (bits in knownGroups) return new (realBinding().DiffieHellmanGroup)(knownGroups[bits]).getPrime();
  return bytesOf(primeOf(sources, { bits, safe: true, add: 24n, rem: 23n })!);
}

/** The smallest RSA key or group that OpenSSL generates. */
const modulusBitsMin = 512;

/** Arguments that describe the result: two formats, two types, a cipher and a passphrase. Four describe a `CryptoKey`. */
const outputArguments = { node: 6, web: 4 };
const asHandles = Array.from({ length: outputArguments.node });

/** @param generate gets the arguments that describe the key */
const pairJob =
  (generate: (args: Untyped[]) => ReturnType<Prepare>): Prepare =>
  (args, isWeb) => {
    const output = args.splice(-outputArguments[isWeb ? 'web' : 'node']);
    return mapped(generate(args), (key: KeyObject) =>
      (isWeb ? webPair : encodedPair)(handleOf(createPublicKey(key)), handleOf(key), output),
    );
  };

function encodedPair(publicKey: Untyped, privateKey: Untyped, output: Untyped[]): unknown[] {
  const { kKeyFormatJWK, kKeyFormatPEM, kKeyFormatDER } = realBinding();
  const encoded = (handle: Untyped, [format, ...rest]: unknown[]) => {
    if (format === undefined) return handle;
    if (format === kKeyFormatJWK) return handle.exportJwk({}, false);
    if (format === kKeyFormatPEM || format === kKeyFormatDER) return handle.export(format, ...rest);
    return unsupported('generating keys in a raw format', 'generate key objects, and export them');
  };
  return [encoded(publicKey, output.slice(0, 2)), encoded(privateKey, output.slice(2))];
}

function webPair(publicKey: unknown, privateKey: unknown, [algorithm, ...rest]: unknown[]): object {
  const [publicUsages, privateUsages, isExtractable] = rest;
  const { InternalCryptoKey } = keyClasses();
  return {
    publicKey: new InternalCryptoKey(publicKey, algorithm, publicUsages, true),
    privateKey: new InternalCryptoKey(privateKey, algorithm, privateUsages, isExtractable),
  };
}

const template = (name: string, args: readonly unknown[]) =>
  mapped(realJob(name, [...args, ...asHandles]), ([, handle]) => privateKeyOf(handle));

export function generatingJobs(sources: RandomSources): Record<string, Prepare> {
  const like = (name: string, args: readonly unknown[]) =>
    mapped(template(name, args), (key) => keyLike(key, sources.stream()));
  const simple = ['EcKeyPairGenJob', 'NidKeyPairGenJob'];
  return {
    ...Object.fromEntries(simple.map((name) => [name, pairJob((args) => like(name, args))])),
    // `crypto.subtle` spells the names of key types differently.
    NamedKeyPairGenJob: pairJob(([type]) => like('NamedKeyPairGenJob', [type.toLowerCase()])),
    DhKeyPairGenJob: pairJob(([group, ...rest]) => {
      const isSize = typeof group === 'number' && group >= modulusBitsMin;
      return like('DhKeyPairGenJob', [isSize ? groupPrime(sources, group) : group, ...rest]);
    }),
    DsaKeyPairGenJob: pairJob(([bits, divisorBits]) => {
      const orderBits = divisorBits < 0 ? (bits < 2048 ? 160 : 224) : divisorBits;
      if (bits < modulusBitsMin || ![160, 224, 256].includes(orderBits)) {
        return mapped(template('DsaKeyPairGenJob', [bits, divisorBits]), () => refuseGenerating('such DSA'));
      }
      const algorithm = shared(sources, `dsa ${bits} ${orderBits}`, (stream) =>
        dsaAlgorithm(bits, orderBits, stream),
      );
      return () => [undefined, dsaKeyOf(algorithm, sources.stream())];
    }),
    RsaKeyPairGenJob: pairJob(([variant, bits, exponent, ...rest]) =>
      mapped(
        template('RsaKeyPairGenJob', [variant, Math.min(bits, modulusBitsMin), exponent, ...rest]),
        (key) =>
          keyOf(
            partsOf(key).algorithm,
            shared(sources, `rsa ${bits} ${exponent}`, (stream) => rsaSecret(bits, BigInt(exponent), stream)),
          ),
      ),
    ),
    SecretKeyGenJob:
      ([bits, ...web], isWeb) =>
      () => {
        const handle = handleOf(
          createSecretKey(sources.stream().bytes(Math[isWeb ? 'ceil' : 'floor'](bits / 8))),
        );
        return [undefined, isWeb ? new (keyClasses().InternalCryptoKey)(handle, ...web) : handle];
      },
    RandomPrimeJob(args) {
      // Node checks the arguments.
      realJob('RandomPrimeJob', args);
      const [bits, safe] = args;
      const [add, rem] = args.slice(2).map((bytes) => bytes && integerOf(viewOf(bytes)));
      return () => {
        const prime = primeOf(sources, { bits, safe, add, rem: add === undefined ? undefined : rem });
        if (prime === undefined) return [new Error('there is no such prime')];
        return [undefined, arrayBufferOf(bytesOf(prime))];
      };
    },
  };
}

/** The classes for key agreement. */
export function agreementClasses(sources: RandomSources): object {
  const real = realBinding();
  class DiffieHellman extends real.DiffieHellman {
    constructor(prime: unknown, generator: unknown) {
      const isSize = typeof prime === 'number' && prime >= modulusBitsMin;
      super(isSize ? groupPrime(sources, prime) : prime, generator);
    }

    generateKeys(): Buffer {
      try {
        this.getPrivateKey();
      } catch {
        this.setPrivateKey(bytesOf(exponentFor(integerOf(this.getPrime()), sources.stream())));
      }
      return super.generateKeys();
    }
  }
  class DiffieHellmanGroup extends DiffieHellman {
    constructor(name: string) {
      const group = new real.DiffieHellmanGroup(name);
      super(group.getPrime(), group.getGenerator());
    }
  }
  class ECDH extends real.ECDH {
    readonly #curve: string;

    constructor(curve: string) {
      super(curve);
      this.#curve = curve;
    }

    generateKeys(): void {
      this.setPrivateKey(bytesOf(sources.stream().scalar(orderOf(this.#curve))));
    }
  }
  return { DiffieHellman, DiffieHellmanGroup, ECDH };
}
