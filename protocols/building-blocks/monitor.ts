/** How code that has no `Host` reaches the simulation in which it runs. */
import type { FactTable, Reportable } from './fact.ts';

/** For an assertion, `kind` says how often the condition must be true. */
export type MonitorCall =
  | [kind: 'always' | 'sometimes', isTrue: boolean, name: string]
  | [kind: 'expose', view: () => object]
  | [kind: 'log', event: string, detail: object | undefined]
  | [kind: 'report', contract: FactTable, fact: Reportable];

/** Under this name, a simulation adds its monitor to the global object while programs run. */
export const monitorKey = Symbol.for('skerry.assert');

/** Does nothing outside a simulation. */
export const tellMonitor = (...call: MonitorCall): void =>
  (globalThis as { [monitorKey]?: ((...call: MonitorCall) => void) | undefined })[monitorKey]?.(...call);
