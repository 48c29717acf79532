/** What has arrived at a pipe or a socket, and has not been read. */
import type { OpenFile } from './open-file.ts';

/** What one call has sent, or one call receives. */
export interface SocketParcel {
  readonly bytes: Uint8Array;
  /** A `sockaddr`: that of the receiver when it is sent, and that of the sender when it is received. */
  readonly address?: Buffer | undefined;
  /** The descriptors that travel with it. Whoever has the parcel must release them. */
  readonly files?: readonly OpenFile[] | undefined;
}

export class Inbox {
  /** The bytes of all parcels. */
  length = 0;
  readonly #parcels: SocketParcel[] = [];

  get first(): SocketParcel | undefined {
    return this.#parcels[0];
  }

  add(parcel: SocketParcel): void {
    this.#parcels.push(parcel);
    this.length += parcel.bytes.length;
  }

  /** Takes the first parcel as a whole. Undefined if there is none. */
  takeParcel(peeks = false): SocketParcel | undefined {
    const { first } = this;
    if (peeks) return first && { ...first, files: undefined };
    this.length -= this.#parcels.shift()?.bytes.length ?? 0;
    return first;
  }

  /** Takes bytes regardless of their parcels, except that one with descriptors is the last. Undefined if there are none. */
  takeBytes(length: number, peeks = false): SocketParcel | undefined {
    if (this.first === undefined) return undefined;
    const parts: Uint8Array[] = [];
    let [count, files]: [number, SocketParcel['files']] = [0, undefined];
    for (const parcel of this.#parcels) {
      if (count === length || files !== undefined) break;
      parts.push(parcel.bytes.subarray(0, length - count));
      count += parts.at(-1)!.length;
      files = parcel.files;
    }
    const bytes = parts.length === 1 ? parts[0]! : Buffer.concat(parts);
    if (peeks || count === 0) return { bytes };
    const rest = this.#parcels.splice(0, parts.length).at(-1)!.bytes.subarray(parts.at(-1)!.length);
    if (rest.length > 0) this.#parcels.unshift({ bytes: rest });
    this.length -= count;
    return { bytes, files };
  }

  clear(): void {
    this.length = 0;
    for (const { files = [] } of this.#parcels.splice(0)) for (const file of files) file.release();
  }
}
