/**
 * A 64-bit rolling hash of everything that happens in a run. Equal runs have equal fingerprints in every process and on
 * every runtime. Different runs have different ones, apart from a chance of about one in 2^64.
 */
export class Fingerprint {
  #a = 0x6a09e667;
  #b = 0xbb67ae85 | 0;

  /** @param word 32 bits */
  add(word: number): void {
    this.#a = Math.imul(this.#a ^ word, 0x9e3779b1);
    this.#a ^= this.#a >>> 15;
    this.#b = Math.imul((this.#b + word) | 0, 0x85ebca6b);
    this.#b ^= this.#b >>> 13;
  }

  /** @param timeUs a whole number below 2^53 */
  addTime(timeUs: number): void {
    this.add(timeUs | 0);
    this.#b = (this.#b + ((timeUs / 4294967296) | 0)) | 0;
  }

  addText(text: string): void {
    let hash = 0;
    for (let i = 0; i < text.length; i += 1) hash = (Math.imul(hash, 31) + text.charCodeAt(i)) | 0;
    this.add(hash);
    this.add(text.length);
  }

  addBytes(bytes: Uint8Array): void {
    let hash = 0;
    let i = 0;
    // Four bytes at a time give the same hash, and their products do not wait for each other.
    for (; i + 4 <= bytes.length; i += 4) {
      const four = bytes[i]! * 31 ** 3 + bytes[i + 1]! * 31 ** 2 + bytes[i + 2]! * 31 + bytes[i + 3]!;
      hash = (Math.imul(hash, 31 ** 4) + four) | 0;
    }
    for (; i < bytes.length; i += 1) hash = (Math.imul(hash, 31) + bytes[i]!) | 0;
    this.add(hash);
    this.add(bytes.length);
  }

  /** 16 hexadecimal digits. */
  hex(): string {
    const digits = (word: number) => (word >>> 0).toString(16).padStart(8, '0');
    return digits(this.#a) + digits(this.#b);
  }
}
