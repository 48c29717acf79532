/**
 * Makes sweeps use one worker unless a test asks for more. Vitest keeps all processors busy already, and each further worker spends
 * seconds on loading and optimizing the same code. `test/package.slow.test.ts` and the commands in `.ci/run` keep the real default.
 */
require('node:os').availableParallelism = () => 1;
require('node:module').syncBuiltinESMExports();
