/** A machine's call of a method, as `Forbidden.onMachine` gets it. */
import type { GlobalsSource } from './machine-globals.ts';

export interface MethodCall {
  readonly self: object;
  readonly args: readonly unknown[];
  /** The machine whose code is running, now or at any later time. */
  machineInTurn(): GlobalsSource | undefined;
  /** The function behind a wrapper. */
  originalOf<F>(wrapper: F): F;
  real(): unknown;
  refuse(): unknown;
}
