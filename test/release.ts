/** CI tries every feature once. `.ci/release` runs the tests that import this module again, with more seeds, cases and versions. */
export const isRelease = process.env.SKERRY_RELEASE === '1' || process.env.SKERRY_LONG === '1';
