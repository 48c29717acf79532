/**
 * The processor that programs see through `cpuid`: one core of the level x86-64-v3, without the instructions for random numbers. Libraries
 * choose their code by it, so a seed takes the same path on any computer that has these features. See Intel's manual, volume 2A, "CPUID".
 */

type Registers = readonly number[];

/** The leaf of `cpuid` and the register that announce some features, and the bit of each. */
const featureTable: readonly (readonly [
  leaf: number,
  register: number,
  bits: Readonly<Record<string, number>>,
])[] = [
  [
    1,
    2,
    {
      pni: 0,
      pclmulqdq: 1,
      ssse3: 9,
      fma: 12,
      cx16: 13,
      sse4_1: 19,
      sse4_2: 20,
      movbe: 22,
      popcnt: 23,
      aes: 25,
      xsave: 26,
      osxsave: 27,
      avx: 28,
      f16c: 29,
    },
  ],
  [1, 3, { fpu: 0, tsc: 4, cx8: 8, cmov: 15, clflush: 19, mmx: 23, fxsr: 24, sse: 25, sse2: 26 }],
  [7, 1, { bmi1: 3, avx2: 5, bmi2: 8 }],
  [0x80000001, 2, { lahf_lm: 0, abm: 5 }],
  [0x80000001, 3, { syscall: 11, nx: 20, rdtscp: 27, lm: 29 }],
];

export const processorName = 'Simulated x86-64 processor';
const wordsOf = (text: string, count: number) =>
  Array.from({ length: count }, (_, index) => Buffer.from(text.padEnd(48, '\0')).readUInt32LE(4 * index));

/** The answers apart from the features, by leaf. Any other leaf is all zeros. */
const fixedLeaves: Readonly<Record<number, Registers>> = {
  0: [0xd, ...wordsOf('GenuntelineI', 3)],
  1: [0x306c3, 0x10800, 0, 0],
  // This says that leaf 4 describes the caches.
  2: [0xff01, 0, 0, 0],
  2147483648: [0x80000008, 0, 0, 0],
  ...Object.fromEntries(
    [0, 1, 2].map((part) => [0x80000002 + part, wordsOf(processorName, 12).slice(4 * part, 4 * part + 4)]),
  ),
  2147483656: [0x302e, 0, 0, 0],
};
/** Leaf 4: 32 KiB each for data and code, 256 KiB, and 8 MiB. */
const caches: readonly Registers[] = [
  [0x121, 0x1c0003f, 63, 0],
  [0x122, 0x1c0003f, 63, 0],
  [0x143, 0x1c0003f, 511, 0],
  [0x163, 0x3c0003f, 8191, 0],
];
/** Leaf 11: one thread in one core. */
const topology: readonly Registers[] = [
  [0, 1, 0x100, 0],
  [0, 1, 0x201, 0],
];
const zeros: Registers = [0, 0, 0, 0];

export class Processor {
  /** False if `cpuid` cannot be trapped, so that programs see the real processor. */
  readonly isSimulated: boolean;
  /** Those of the table that the real processor has, by their names in /proc/cpuinfo. */
  readonly features: string[] = [];
  readonly #askReal: (leaf: number, subleaf: number) => Registers;
  readonly #leaves = new Map(Object.entries(fixedLeaves).map(([leaf, answer]) => [Number(leaf), answer]));

  constructor(askReal: (leaf: number, subleaf: number) => Registers, isSimulated: boolean) {
    this.#askReal = askReal;
    this.isSimulated = isSimulated;
    for (const [leaf, register, bits] of featureTable) {
      const real = askReal(leaf, 0)[register]!;
      const present = Object.entries(bits).filter(([, bit]) => (real >>> bit) & 1);
      const word = present.reduce((sum, [, bit]) => sum | (1 << bit), 0);
      this.features.push(...present.map(([name]) => name));
      this.#leaves.set(leaf, (this.#leaves.get(leaf) ?? zeros).with(register, word));
    }
  }

  /** Returns eax, ebx, ecx and edx. */
  cpuid(leaf: number, subleaf: number): Registers {
    if (leaf === 4) return caches[subleaf] ?? zeros;
    if (leaf === 11) return topology[subleaf] ?? zeros;
    // The real processor decides how much room `xsave` takes.
    if (leaf === 13) return this.#askReal(leaf, subleaf);
    return (leaf === 7 && subleaf > 0 ? undefined : this.#leaves.get(leaf)) ?? zeros;
  }
}
