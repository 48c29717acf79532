/**
 * The name of a global function that tells a program with planted bugs whether the one with this index is active. An instance
 * that is created while there is no such function has no bugs.
 */
export const activeMutant = 'skerryMutant';
