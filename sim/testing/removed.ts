/** Functions that `skerry` no longer exports. Without these stand-ins, an old import would fail with no word of what to use instead. */

const replacedBy = (name: string, replacement: string) => (): never => {
  throw new TypeError(`${name} was removed from skerry; use ${replacement}`);
};

/**
 * Throws an error that names its replacement.
 * @deprecated Use `defineInvariant`.
 * @hidden
 */
export const always = replacedBy(
  'always',
  'defineInvariant, or import the assertion always from skerry/assert',
);

/**
 * Throws an error that names its replacement.
 * @deprecated Use `defineCoveragePoint`.
 * @hidden
 */
export const sometimes = replacedBy(
  'sometimes',
  'defineCoveragePoint, or import the assertion sometimes from skerry/assert',
);

/**
 * Throws an error that names its replacement.
 * @deprecated Use `assertHolds`.
 * @hidden
 */
export const check = replacedBy(
  'check',
  'assertHolds in a test, or loadScenario and sweep to get the outcomes',
);

/**
 * Throws an error that names its replacement.
 * @deprecated Use `assertBody`.
 * @hidden
 */
export const checkBody = replacedBy('checkBody', 'assertBody');
