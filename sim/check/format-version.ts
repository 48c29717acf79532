/** Every file that users store has the version of its format in the key `schema`. One without it has version 1. */

/** The latest format of scenarios and kept tests. */
export const scenarioFormat = 1;

/** Why a file is refused, if its format is newer than the latest that this skerry reads. */
export function newerFormat(
  schema: unknown,
  latest: number,
): { readonly message: string; readonly hint: string } | undefined {
  if (typeof schema !== 'number' || schema <= latest) return undefined;
  return {
    message: `it has format version ${schema}, but this skerry only reads up to version ${latest}`,
    hint: 'upgrade skerry',
  };
}
