/** The known-bad protocols whose bugs the default effort does not find from one line. Their passes name a scenario that does. */
export const bugsOutOfReach: readonly string[] = [];
