/** Tells whether a property of fast-check has made the current call, however many `await`s ago, and has it discard its values. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { createRequire } from 'node:module';
import type { PluginInstance } from 'fast-check';
import { propertiesOf } from '../check/plain.ts';
import { stackHere } from '../sandbox/guards/nondeterminism.ts';

const inProperty = new AsyncLocalStorage<true>();

/** Installs a plugin in the project's fast-check, which marks all that a property starts. */
export function watchProperties(): void {
  try {
    const { installGlobalPlugin }: typeof import('fast-check') = createRequire(import.meta.url)('fast-check');
    installGlobalPlugin(
      (): PluginInstance<unknown> => ({
        decorateRun: (run) => (value, context) => inProperty.run(true, run, value, context),
      }),
    );
  } catch {
    // The project has no fast-check, or its runner has modules of its own.
  }
}

/** In jest and in Vitest's VM pools, tests get a copy of fast-check that lacks the plugin. The stack shows it while it awaits the call. */
export const isCalledByProperty = (): boolean =>
  inProperty.getStore() ?? /node_modules[/\\]fast-check[/\\]/.test(stackHere());

const footprint = Symbol.for('fast-check/PreconditionFailure');

export const isDiscard = (error: unknown): boolean => propertiesOf(error).footprint === footprint;

/** Has fast-check generate other values instead, as `fc.pre(false)` does. */
export function discard(): never {
  throw Object.assign(new Error('this run has proved nothing'), { footprint, interruptExecution: false });
}
