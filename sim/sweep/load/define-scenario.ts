/** The types of scenarios that are written in TypeScript, with all built-in kinds of machines and workloads. */

import type { z } from 'zod';
import type { WrittenMachine } from '../../engine/scenario/machines/section.ts';
import type { WrittenScenario } from '../../engine/scenario/notation/schema.ts';
import type { requestKeys } from '../../http/requests/notation.ts';
import type { balancerSchema, mockSchema } from '../../http/servers/notation.ts';

/** A scenario as you write it in a file or module. Durations and probabilities are strings, and most keys are optional. */
export interface ScenarioFile extends WrittenScenario {
  machines?: Record<string, WrittenMachine | z.input<typeof balancerSchema | typeof mockSchema>>;
  workload?: WrittenScenario['workload'] & z.input<z.ZodObject<typeof requestKeys>>;
}

/** Changes to a value: any key of a map may be left out, or be `null` to remove it. */
type Patch<T> = T extends readonly unknown[]
  ? T
  : T extends object
    ? { [Key in keyof T]?: Patch<T[Key]> | null }
    : T;

/** A scenario that uses `extends` to inherit from another scenario and lists only its changes. */
export type ScenarioExtension = Patch<Omit<ScenarioFile, 'extends'>> & { extends: string | string[] };

/**
 * Provides type checking for a scenario in a `*.scenario.ts` module. It returns the scenario unchanged, and skerry validates the
 * values when it loads the module.
 *
 * If you set `extends`, all other keys are optional, and you can remove an inherited key by setting it to `null`.
 *
 * @example
 * import { defineScenario } from 'skerry';
 *
 * export default defineScenario({
 *   name: 'raft with many clients',
 *   protocol: 'raft',
 *   duration: '10s',
 *   workload: { type: 'kv', clients: 50 },
 * });
 */
export const defineScenario = (scenario: ScenarioFile | ScenarioExtension): typeof scenario => scenario;
