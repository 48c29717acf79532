/** Converts the contents of messages to size-limited JSON for traces. */
import { Envelope } from './envelope.ts';

const textMax = 500;
const entriesMax = 40;
const bytesMax = 64;

/** A message with bytes as hexadecimal. Long texts, lists and objects are cut, and say how much is missing. */
export function contentsOf(message: unknown): unknown {
  if (typeof message === 'string' && message.length > textMax) {
    return `${message.slice(0, textMax)}… (${message.length} characters)`;
  }
  if (typeof message !== 'object' || message === null) return message;
  if (message instanceof Envelope) return contentsOf(message.shown);
  if (ArrayBuffer.isView(message)) {
    const bytes = new Uint8Array(message.buffer, message.byteOffset, Math.min(message.byteLength, bytesMax));
    const digits = [...bytes].map((byte) => byte.toString(16).padStart(2, '0')).join('');
    return message.byteLength > bytesMax ? `${digits}… (${message.byteLength} bytes)` : digits;
  }
  if (Array.isArray(message)) {
    const more = message.length - entriesMax;
    return [...message.slice(0, entriesMax).map(contentsOf), ...(more > 0 ? [`… ${more} more`] : [])];
  }
  const entries = Object.entries(message);
  const kept = entries.slice(0, entriesMax).map(([key, value]) => [key, contentsOf(value)]);
  if (entries.length > entriesMax) kept.push(['…', `${entries.length - entriesMax} more`]);
  return Object.fromEntries(kept);
}
