/** Keeps the larger part of each outcome of a long sweep in a temporary file, so that millions of them fit into memory. */

import { closeSync, openSync, readSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import type { Outcome } from '../../engine/index.ts';

/** The fields that are moved to the file, because they are large and are read only a few times. */
const inFile: ReadonlySet<string> = new Set<keyof Outcome>([
  'availability',
  'checks',
  'messages',
  'drawn',
  'longestFaultsUs',
  'damage',
  'figures',
  'exposed',
  'observed',
  'methodResults',
]);
/** The fields whose values are often the same in many runs. */
const shared: ReadonlySet<string> = new Set<keyof Outcome>([
  'violations',
  'reasons',
  'faults',
  'sometimes',
  'handled',
  'undelivered',
  'clientFaults',
  'serverFaults',
  'faultVariants',
  'reportedFacts',
]);
const sharedMax = 10_000;

const blockLength = 64;
const plainMaxDefault = 10_000;

type Details = Readonly<Record<string, unknown>>;
const place = Symbol('place');

/** Closes the temporary file once none of its outcomes is in use. */
const files = new FinalizationRegistry<number>((file) => closeSync(file));

export class SpillFile {
  readonly #plainMax: number;
  readonly #shared = new Map<string, unknown>();
  /** A property that reads the file, by its name. All outcomes have the same ones. */
  readonly #properties: ReadonlyMap<string, PropertyDescriptor>;
  /** Where each block begins in the file, and where the last one ends. */
  readonly #startsAt = [0];
  /** The blocks for which the disk had no room, by their number. */
  readonly #unwritten = new Map<number, Buffer>();
  #file: number | undefined;
  #added = 0;
  /** The block that is not full yet. */
  #next: Details[] = [];
  #read: { readonly block: number; readonly details: readonly Details[] } | undefined;

  /** @param plainMax the first outcomes remain as they are */
  constructor(plainMax = plainMaxDefault) {
    this.#plainMax = plainMax;
    const spillFile = this;
    this.#properties = new Map(
      [...inFile].map((name) => [
        name,
        {
          enumerable: true,
          get(this: { readonly [place]: number }) {
            return spillFile.#detailsAt(this[place])[name];
          },
        },
      ]),
    );
  }

  /** Returns an equal outcome, of a run or in a report, that takes less memory. */
  add<Known extends object>(outcome: Known): Known {
    this.#added += 1;
    if (this.#added <= this.#plainMax) return outcome;
    const kept = Object.defineProperty({}, place, { value: this.#put(outcome) });
    for (const [name, value] of Object.entries(outcome)) {
      if (inFile.has(name)) Object.defineProperty(kept, name, this.#properties.get(name)!);
      else Reflect.set(kept, name, shared.has(name) ? this.#sharedOf(value) : value);
    }
    return kept as Known;
  }

  #sharedOf(value: unknown): unknown {
    const text = JSON.stringify(value);
    const known = this.#shared.get(text);
    if (known === undefined && this.#shared.size < sharedMax) this.#shared.set(text, value);
    return known ?? value;
  }

  #put(outcome: object): number {
    if (this.#next.length === blockLength) this.#write();
    const details = Object.entries(outcome).filter(([name]) => inFile.has(name));
    this.#next.push(Object.fromEntries(details));
    return (this.#startsAt.length - 1) * blockLength + this.#next.length - 1;
  }

  #write(): void {
    const bytes = deflateRawSync(JSON.stringify(this.#next), { level: 1 });
    const startsAt = this.#startsAt.at(-1)!;
    const isWritten = this.#tryToWrite(bytes, startsAt);
    if (!isWritten) this.#unwritten.set(this.#startsAt.length - 1, bytes);
    this.#startsAt.push(startsAt + (isWritten ? bytes.length : 0));
    this.#next = [];
  }

  #tryToWrite(bytes: Buffer, position: number): boolean {
    try {
      this.#file ??= this.#open();
      return writeSync(this.#file, bytes, 0, bytes.length, position) === bytes.length;
    } catch {
      return false;
    }
  }

  #open(): number {
    const path = join(tmpdir(), `skerry-${process.pid}-${performance.now()}`);
    const file = openSync(path, 'wx+');
    // The file has no name from here on, and disappears with this process.
    rmSync(path);
    files.register(this, file);
    return file;
  }

  #readBlock(block: number): Buffer {
    const [from, to] = [this.#startsAt[block]!, this.#startsAt[block + 1]!];
    const bytes = Buffer.allocUnsafe(to - from);
    readSync(this.#file!, bytes, 0, bytes.length, from);
    return bytes;
  }

  #detailsAt(index: number): Details {
    const block = Math.floor(index / blockLength);
    if (block === this.#startsAt.length - 1) return this.#next[index % blockLength]!;
    if (this.#read?.block !== block) {
      const bytes = this.#unwritten.get(block) ?? this.#readBlock(block);
      this.#read = { block, details: JSON.parse(inflateRawSync(bytes).toString()) };
    }
    return this.#read.details[index % blockLength]!;
  }
}
