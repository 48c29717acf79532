/** The random numbers of a simulated thread, which follow from the seed of the run. */
import { type Cipheriv, createCipheriv, createHash } from 'node:crypto';
import type { Random } from '../../../../protocols/host.ts';
import type { ProcessHost } from '../../../engine/world/programs/process-host.ts';
import { unguarded } from '../../../sandbox/guards/guards.ts';
import { framesOf, stackHere, whereIn } from '../../../sandbox/guards/nondeterminism.ts';
import { bitLength, integerOf } from './integers.ts';

const word = (random: Random): number => random.below(2 ** 32, 'process');

/** As `Math.random`: 53 random bits. */
export const fractionOf = (random: Random): number =>
  ((word(random) >>> 5) * 2 ** 26 + (word(random) >>> 6)) / 2 ** 53;

/** An endless sequence of bytes that depends on nothing but a text: the key stream of AES. */
export class ByteStream {
  readonly #cipher: Cipheriv;

  constructor(seed: string) {
    this.#cipher = createCipheriv(
      'aes-256-ctr',
      createHash('sha256').update(seed).digest(),
      Buffer.alloc(16),
    );
  }

  bytes(length: number): Buffer {
    return this.#cipher.update(Buffer.alloc(length));
  }

  /** An integer below `2 ** bits`. */
  bits(bits: number): bigint {
    return BigInt.asUintN(bits, integerOf(this.bytes(Math.ceil(bits / 8))));
  }

  /** An integer from 1 to `limit - 1`. */
  scalar(limit: bigint): bigint {
    return (this.bits(bitLength(limit) + 64) % (limit - 1n)) + 1n;
  }
}

/** Where a thread gets its random bytes from. */
export interface RandomSources {
  stream(): ByteStream;
  /**
   * A stream that is the same for all seeds, if the caller is salting a password during the set-up. Every run logs in again, and
   * hashes can only be remembered if their salts repeat. Ids and tokens always follow the seed.
   */
  fixedSalt(): ByteStream | undefined;
  /** A text that no other call returns in the same run, and that is the same in other runs. */
  unique(): string;
}

const isHashingPassword = (): boolean =>
  /node_modules[/\\](bcrypt|bcryptjs|argon2)[/\\]/.test(callerHere() ?? '');

const callerHere = (): string | undefined => unguarded(() => whereIn(framesOf(stackHere()))?.file);

/** The line that has called a running function. Some libraries draw a number for each letter of an id, so this formats no stack trace. */
export function lineCalling(callee: () => unknown): string {
  const { stackTraceLimit, prepareStackTrace } = Error;
  Error.stackTraceLimit = 1;
  Error.prepareStackTrace = (_, [site]) =>
    `${site?.getFileName()?.split(/[/\\]/).at(-1)}:${site?.getLineNumber()}`;
  try {
    const holder = { stack: '' };
    Error.captureStackTrace(holder, callee);
    return holder.stack;
  } finally {
    Object.assign(Error, { stackTraceLimit, prepareStackTrace });
  }
}

/** @param name is unique in the run, so that two threads differ even when shrinking has simplified all choices */
export function sourcesOf({ random, run }: ProcessHost, name: string): RandomSources {
  let stream: ByteStream | undefined;
  let count = 0;
  return {
    stream() {
      stream ??= new ByteStream([name, word(random), word(random)].join());
      return stream;
    },
    fixedSalt: () =>
      run.setUp.isUnderWay && isHashingPassword() ? new ByteStream(`salt ${++run.setUp.salts}`) : undefined,
    unique: () => `${name} ${++count}`,
  };
}
