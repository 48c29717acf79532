/** The machine whose code calls a function of Node, as the replacements in this folder see it. */
import type { ProcessHost } from '../../../engine/world/programs/process-host.ts';
import type { GlobalsSource } from '../../../sandbox/guards/machine-globals.ts';
import type { WrappedCall } from '../../../sandbox/guards/platform.ts';
import type { RandomSources } from '../../process/crypto/randomness.ts';

export interface CallingMachine {
  readonly host: ProcessHost;
  /** Its timers, its clock and `Math.random`. */
  readonly globals: GlobalsSource;
  /** The same with other random numbers, for `crypto`. A library that refills a pool of ids in its module must not shift `Math.random`. */
  readonly entropy: GlobalsSource;
  /** For keys and signatures. */
  readonly sources: RandomSources;
  /** The targets of its weak references, which stay alive for as long as it does. */
  readonly kept: unknown[];
  /** Undefined unless the scenario has programs. */
  fetch?: ((url: string, init?: RequestInit) => Promise<Response>) | undefined;
}

/** For a function that is harmless, or that only calls others which are replaced. */
export const asItIs = ({ args, real }: WrappedCall): unknown => real(...args);

/** By the name of what each replaces. */
export type Replacements = Readonly<Record<string, (call: WrappedCall, machine: CallingMachine) => unknown>>;

/** Replaces the members of `owner` by those of `functions` that are functions, and that need no machine. */
export const fromFunctions = (owner: string, functions: object): Replacements =>
  Object.fromEntries(
    Object.entries(functions)
      .filter(([, value]) => typeof value === 'function')
      .map(([key, replacement]) => [`${owner}.${key}`, ({ args }: WrappedCall) => replacement(...args)]),
  );
