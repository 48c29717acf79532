/** Wraps Node's globals for good, as `skerry/sim` does. The plugin has Vitest load this small file before every test file. */
import { installWrappers } from '../sandbox/guards/guards.ts';

installWrappers();
