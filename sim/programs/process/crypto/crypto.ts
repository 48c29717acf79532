/**
 * The module `crypto` of a thread, with `crypto.subtle`: Node's own JavaScript on a binding that never uses the thread pool or
 * OpenSSL's random numbers. Where these would matter, Node still does the operation first, so that errors are its own.
 */
import { constants, createHash, type KeyObject } from 'node:crypto';
import { unguarded } from '../../../sandbox/guards/guards.ts';
import { unsupported } from '../../../sandbox/guards/unsupported.ts';
import type { Untyped } from '../../../sandbox/modules/node-internals.ts';
import type { ThreadPool } from '../loop/event-loop.ts';
import { derive, type LibraryPart } from '../node-library.ts';
import {
  agreementClasses,
  arrayBufferOf,
  generatingJobs,
  privateKeyOf,
  publicKeyOf,
  viewOf,
} from './generators.ts';
import { clearErrors, jobClass, mapped, type Prepare, realBinding, realJob } from './jobs.ts';
import { memoized, rememberingRejections } from './memo.ts';
import type { RandomSources } from './randomness.ts';
import { ciphertextFor, signatureFor } from './schemes.ts';

/**
 * The crypto modules that each process evaluates again. The excluded ones define classes that Node's native code knows,
 * or only compute.
 */
const copies = /^(crypto|internal\/crypto\/(?!(keys|util|x509|webidl|hashnames|certificate)$).*)$/;

/** How many arguments describe a key: its data, format, type, passphrase and curve. */
const keyArguments = 5;

export const cryptoPart = (loop: ThreadPool, sources: RandomSources): LibraryPart => ({
  copies,
  modules: {
    'internal/crypto/keys'(below) {
      const keys = unguarded(below);
      return derive(keys, {
        createPublicKey: rememberingRejections(keys.createPublicKey),
        createPrivateKey: rememberingRejections(keys.createPrivateKey),
      });
    },
  },
  bindings: {
    crypto: () => createBinding(loop, sources),
    // `crypto` adds a property to its constants. If they were shared, that would restart the first run of each thread.
    constants: (below) => derive(below(), { crypto: copyOf(below().crypto) }),
  },
});

const copyOf = (table: object): object => Object.create(null, Object.getOwnPropertyDescriptors(table));

let jobNames: readonly string[] | undefined;

function createBinding(loop: ThreadPool, sources: RandomSources): object {
  const real = realBinding();
  clearErrors();
  const randomFillSync = (target: ArrayBufferView, offset: number, size: number) =>
    viewOf(target).set((sources.fixedSalt() ?? sources.stream()).bytes(size), offset);
  const jobs: Record<string, Prepare> = {
    ...generatingJobs(sources),
    ...Object.fromEntries(['PBKDF2Job', 'ScryptJob', 'Argon2Job'].map((name) => [name, slowJob(name)])),
    RandomBytesJob: ([target, offset, size]) => {
      const salt = sources.fixedSalt();
      return () => [void viewOf(target).set((salt ?? sources.stream()).bytes(size), offset)];
    },
    SignJob: (args) => signJob(args, sources),
    RSACipherJob: (args) => cipherJob(args, sources),
    KEMEncapsulateJob: () => unsupported('crypto.encapsulate', 'agree on a key with ECDH in the simulation'),
  };
  jobNames ??= Object.getOwnPropertyNames(real).filter((name) => /^[A-Z]\w+Job$/.test(name));
  const classes = jobNames.map((name) => [
    name,
    jobClass(name, jobs[name] ?? ((args) => realJob(name, args)), loop),
  ]);
  return derive(real, {
    ...Object.fromEntries(classes),
    ...agreementClasses(sources),
    Sign: signClass(sources),
    publicEncrypt: (...args: unknown[]) => publicEncrypt(args, sources),
    randomFillSync,
    setupFipsIndicatorChannel() {},
  });
}

/** Derives a key from a password, which is meant to take long. */
const slowJob =
  (name: string): Prepare =>
  (args) => {
    const compute = realJob(name, args);
    const describe = (arg: Untyped) =>
      arg?.export?.() ?? (arg?.byteLength === undefined ? String(arg) : viewOf(arg));
    const key = args.map((arg) => createHash('sha256').update(describe(arg)).digest('base64'));
    return mapped(
      () => memoized(`${name} ${key}`, compute),
      (bytes: ArrayBuffer) => bytes.slice(0),
    );
  };

/** Removes the arguments that describe a key from the start of `args`, and returns the key. */
function takeKey(args: Untyped[], type: 'Private' | 'Public'): KeyObject {
  const real = realBinding();
  const description = args.splice(0, keyArguments);
  let [handle] = description;
  if (!(handle instanceof real.KeyObjectHandle)) {
    handle = new real.KeyObjectHandle();
    handle.init(real[`kKeyType${type}`], ...description);
  }
  return type === 'Private' ? privateKeyOf(handle) : publicKeyOf(handle);
}

function signJob(args: Untyped[], sources: RandomSources): ReturnType<Prepare> {
  const { kSignJobModeSign, kSigEncP1363 } = realBinding();
  const [mode, ...rest] = args;
  const compute = realJob('SignJob', args);
  if (mode !== kSignJobModeSign) return compute;
  return mapped(compute, (signature) => {
    const key = takeKey(rest, 'Private');
    const [data, hash, saltLength, padding, encoding] = rest;
    const signing = {
      key,
      data: [viewOf(data)],
      hash,
      saltLength,
      padding,
      isPlain: encoding === kSigEncP1363,
    };
    const computed = signatureFor(signing, sources.stream());
    return computed === undefined ? signature : arrayBufferOf(computed);
  });
}

function signClass(sources: RandomSources) {
  const real = realBinding();
  return class Sign extends real.Sign {
    readonly #data: Uint8Array[] = [];
    #hash = '';

    init(hash: string): void {
      super.init(hash);
      this.#hash = /^dss1$/i.test(hash) ? 'sha1' : hash;
    }

    update(data: string | ArrayBufferView, encoding?: BufferEncoding): void {
      super.update(data, encoding);
      const known = encoding !== undefined && Buffer.isEncoding(encoding) ? encoding : 'utf8';
      this.#data.push(typeof data === 'string' ? Buffer.from(data, known) : Buffer.from(viewOf(data)));
    }

    sign(...args: Untyped[]): Buffer {
      const signature = super.sign(...args);
      const key = takeKey(args, 'Private');
      const [padding, saltLength, encoding] = args;
      const isPlain = encoding === real.kSigEncP1363;
      const signing = { key, data: this.#data, hash: this.#hash, padding, saltLength, isPlain };
      return signatureFor(signing, sources.stream()) ?? signature;
    }
  };
}

function publicEncrypt(args: Untyped[], sources: RandomSources): Buffer {
  const ciphertext = realBinding().publicEncrypt(...args);
  const key = takeKey(args, 'Public');
  const [data, padding, hash, label, maskHash] = args;
  const encrypting = { key, data: viewOf(data), padding, hash, maskHash, label: label && viewOf(label) };
  return ciphertextFor(encrypting, sources.stream()) ?? ciphertext;
}

function cipherJob(args: Untyped[], sources: RandomSources): ReturnType<Prepare> {
  const [mode, handle, data, , hash, label] = args;
  const compute = realJob('RSACipherJob', args);
  if (mode !== realBinding().kWebCryptoCipherEncrypt) return compute;
  return mapped(compute, () => {
    const padding = constants.RSA_PKCS1_OAEP_PADDING;
    const encrypting = {
      key: publicKeyOf(handle),
      data: viewOf(data),
      padding,
      hash,
      label: label && viewOf(label),
    };
    return arrayBufferOf(ciphertextFor(encrypting, sources.stream())!);
  });
}
