/** Options of Node with which most short simulations end before their objects have to be moved to the old generation. */
export const v8Flags: readonly string[] = ['--min-semi-space-size=64', '--max-semi-space-size=64'];
