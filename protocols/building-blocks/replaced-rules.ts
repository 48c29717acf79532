/** The rules of a protocol, with some of them replaced, which is how a known bug is planted. */
export const withReplaced = <Rules extends object>(
  sound: Rules,
  replaced: NoInfer<Partial<Rules>> = {},
): Rules => ({ ...sound, ...replaced });
