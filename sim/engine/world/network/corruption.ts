/**
 * Flips one bit of a message such that the result is still a message of the same shape and types: a number becomes
 * another number, one character of a string another character, one byte another byte. `null`, empty strings and
 * property names do not change.
 */

/** The two halves of a double, for access to its bits. */
const words = new Uint32Array(2);
const double = new Float64Array(words.buffer);

/**
 * @param body a frozen message
 * @param random 32 bits that choose the value and the bit; 0 changes nothing
 * @returns a frozen message that shares unchanged parts with `body`; `body` itself if nothing can be flipped
 */
export function withFlippedBit(body: unknown, random: number): unknown {
  const values = random === 0 ? 0 : countValues(body);
  if (values === 0) return body;
  return flipAt(body, random % values, Math.floor(random / values));
}

/** How many values in a message have a bit that can be flipped. */
function countValues(value: unknown): number {
  switch (typeof value) {
    case 'number':
    case 'boolean':
      return 1;
    case 'string':
      return value === '' ? 0 : 1;
    default:
      break;
  }
  if (value === null) return 0;
  if (isBytes(value)) return value.length === 0 ? 0 : 1;
  let count = 0;
  for (const part of Object.values(value as object)) count += countValues(part);
  return count;
}

/** Flips a bit of the value with this index, and copies the objects that contain it. */
function flipAt(value: unknown, index: number, bits: number): unknown {
  if (typeof value !== 'object' || value === null || isBytes(value)) return flipValue(value, bits);
  let before = 0;
  for (const [key, part] of Object.entries(value)) {
    const count = countValues(part);
    if (index < before + count) {
      const flipped = flipAt(part, index - before, bits);
      return Object.freeze(
        Array.isArray(value) ? value.with(Number(key), flipped) : { ...value, [key]: flipped },
      );
    }
    before += count;
  }
  return value;
}

function flipValue(value: unknown, bits: number): unknown {
  switch (typeof value) {
    case 'boolean':
      return !value;
    case 'number':
      return flipNumber(value, bits);
    case 'string':
      return flipText(value, bits);
    default: {
      const copy = new Uint8Array(value as Uint8Array);
      const at = (bits >>> 3) % copy.length;
      copy[at] = copy[at]! ^ (1 << (bits & 7));
      return copy;
    }
  }
}

/** An integer stays an integer with the same sign: one of its sixteen lowest bits flips. */
function flipNumber(value: number, bits: number): number {
  if (Number.isSafeInteger(value)) {
    const size = Math.abs(value);
    const low = size % 65_536;
    const flipped = (bit: number) => size - low + (low ^ (1 << (bit & 15)));
    if (value >= 0) return flipped(bits);
    // Messages contain no -0, so another bit flips instead.
    return -(flipped(bits) || flipped(bits + 1));
  }
  double[0] = value;
  // Flips a bit in the low half only, which is part of the fraction, so the number stays finite.
  const low = words[0]!;
  words[0] = low ^ (1 << (bits & 31));
  // The smallest denormal numbers have a single bit set. Flip another one rather than turn them into zero.
  if (double[0] === 0) words[0] = low ^ (1 << ((bits + 1) & 31));
  return double[0]!;
}

/** One of the three lowest bits of a UTF-16 code unit flips, so that half a surrogate pair remains one. */
function flipText(text: string, bits: number): string {
  const at = (bits >>> 2) % text.length;
  const unit = text.charCodeAt(at) ^ (1 << (bits % 3));
  return text.slice(0, at) + String.fromCharCode(unit) + text.slice(at + 1);
}

// Messages of programs in another realm have a `Uint8Array` of their own.
function isBytes(value: unknown): value is Uint8Array {
  return value instanceof Uint8Array || Object.prototype.toString.call(value) === '[object Uint8Array]';
}
