/** The sources of randomness in Node's modules, drawn from the seed of a run. */
import type { Random } from '../../protocols/host.ts';

type Callback<T> = (error: null, value: T) => void;

export function randomnessOf(random: Random) {
  const word = (): number => random.below(2 ** 32, 'process');
  /** As `Math.random`: 53 random bits. */
  const fraction = (): number => ((word() >>> 5) * 2 ** 26 + (word() >>> 6)) / 2 ** 53;
  const randomFillSync = <T extends ArrayBufferView>(array: T): T => {
    const bytes = new Uint8Array(array.buffer, array.byteOffset, array.byteLength);
    for (let at = 0; at < bytes.length; at++) bytes[at] = word() >>> 24;
    return array;
  };
  /** Returns the value, or passes it to the callback in a later microtask. */
  const given = <T>(value: T, callback?: Callback<T>): T | undefined => {
    if (callback === undefined) return value;
    queueMicrotask(() => callback(null, value));
    return undefined;
  };
  const randomBytes = (size: number, callback?: Callback<Buffer>) =>
    given(randomFillSync(Buffer.alloc(size)), callback);
  const randomInt = (...args: readonly (number | Callback<number>)[]) => {
    const numbers = args.filter((one) => typeof one === 'number');
    const [min, max] = numbers.length > 1 ? [numbers[0]!, numbers[1]!] : [0, numbers[0]!];
    const callback = args.find((one) => typeof one === 'function');
    return given(min + Math.floor(fraction() * (max - min)), callback);
  };
  const randomUUID = (): string => {
    const bytes = randomFillSync(Buffer.alloc(16));
    bytes[6] = (bytes[6]! & 0x0f) | 0x40;
    bytes[8] = (bytes[8]! & 0x3f) | 0x80;
    return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5');
  };
  return { fraction, functions: { randomBytes, randomInt, randomUUID, randomFillSync } };
}
