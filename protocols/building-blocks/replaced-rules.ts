/**
 * The rules of a protocol, with some of them replaced, which is how a known bug is planted. The benchmarks are built with another version
 * of this file, in which the bug can be switched off in the middle of a run.
 */
export const withReplaced = <Rules extends object>(
  sound: Rules,
  replaced: NoInfer<Partial<Rules>> = {},
): Rules => ({ ...sound, ...replaced });
