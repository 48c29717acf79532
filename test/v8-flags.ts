/**
 * Options of Node for processes that run many short simulations on a busy machine. Together they save about a sixth of the processor time.
 * Flags of V8 come and go, so those for its compiler are only given to the version on which they were measured.
 */
export const v8Flags: readonly string[] = [
  // Most runs then end before their objects have to be moved to the old generation.
  '--min-semi-space-size=64',
  '--max-semi-space-size=64',
  // Most code is done before its optimization would have paid off.
  ...(process.versions.node.startsWith('20.')
    ? ['--interrupt-budget=400000', '--max-inlined-bytecode-size-cumulative=200']
    : []),
];
