/** Settings and limits. Node's JavaScript passes them through arrays of the real binding, which are read and written at once. */
import { nodeInternals, type Untyped } from '../../../../sandbox/modules/node-internals.ts';

export const realBinding = (): Untyped => nodeInternals().binding('http2');

/** RFC 9113 §6.5.2, and RFC 8441 §3. */
export const setting = {
  headerTableSize: 1,
  enablePush: 2,
  maxConcurrentStreams: 3,
  initialWindowSize: 4,
  maxFrameSize: 5,
  maxHeaderListSize: 6,
  enableConnectProtocol: 8,
} as const;

export const windowBytesDefault = 65_535;
const unlimited = 2 ** 32 - 1;

/** In the order of Node's array, with their initial values. */
const standard = new Map<number, number>([
  [setting.headerTableSize, 4096],
  [setting.enablePush, 1],
  [setting.initialWindowSize, windowBytesDefault],
  [setting.maxFrameSize, 16_384],
  [setting.maxConcurrentStreams, unlimited],
  [setting.maxHeaderListSize, unlimited],
  [setting.enableConnectProtocol, 0],
]);
/**
 * In Node's array, the standard settings and their flags are followed by the number of custom settings, and then by
 * their ids and values.
 */
const customCountAt = standard.size + 1;

/** The settings of one end of a connection. */
export class Settings {
  readonly #values = new Map(standard);

  get(id: number): number {
    return this.#values.get(id)!;
  }

  set(id: number, value: number): void {
    this.#values.set(id, value);
  }

  /** @param payload of a SETTINGS frame */
  apply(payload: Buffer): void {
    for (let at = 0; at < payload.length; at += 6)
      this.set(payload.readUInt16BE(at), payload.readUInt32BE(at + 2));
  }

  /** Writes the settings to Node's array, including the custom ones that the program wants to see. */
  publish(isWanted: (id: number) => boolean): void {
    const custom = [...this.#values].filter(([id]) => !standard.has(id) && isWanted(id)).slice(0, 10);
    const values = [...standard.keys()].map((id) => this.get(id));
    realBinding().settingsBuffer.set([...values, 0, custom.length, ...custom.flat()]);
  }
}

/** The payload of a SETTINGS frame with what Node has put into its array. */
export function takeSettings(): Buffer {
  const payload = realBinding().packSettings() ?? Buffer.alloc(0);
  realBinding().settingsBuffer[customCountAt] = 0;
  return payload;
}

/** The options of a new session. */
export function takeLimits() {
  const { optionsBuffer: options, settingsBuffer: settings } = realBinding();
  const option = (index: number, otherwise: number): number =>
    options.at(-1) & (1 << index) ? options[index] : otherwise;
  const customCount = settings[customCountAt];
  settings[customCountAt] = 0;
  return {
    reservedStreams: option(1, 200),
    sentBlockBytes: option(2, 65_536),
    /** The limit that applies until the peer has sent its settings. */
    peerStreams: option(3, 100),
    fields: Math.max(4, option(5, 128)),
    pings: option(6, 10),
    settings: option(7, 10),
    /** The most settings in one frame. */
    settingsEntries: option(9, 32),
    customSettings: Array.from(
      { length: customCount },
      (_, at): number => settings[customCountAt + 1 + 2 * at],
    ),
  };
}

/** How much a peer may send (RFC 9113 §5.2). As in nghttp2, it is told when half of the window has been consumed. */
export class ReceiveWindow {
  size: number;
  /** The bytes received since the last window update was sent to the peer. */
  receivedBytes = 0;
  #consumedBytes = 0;

  constructor(size: number) {
    this.size = size;
  }

  /** Returns the increment that is due, or 0. */
  consume(bytes: number): number {
    this.#consumedBytes += bytes;
    const increment = this.#consumedBytes;
    if (increment < Math.floor(this.size / 2)) return 0;
    this.#consumedBytes = 0;
    this.receivedBytes -= increment;
    return increment;
  }
}
