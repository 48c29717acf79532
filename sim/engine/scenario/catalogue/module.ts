/** What a protocol family or a user's module exports. */
import type { Protocol } from '../../../../protocols/protocol.ts';
import type { Model } from '../../../check/models/model.ts';
import type { MachineKind } from '../machines/kind.ts';
import type { Check } from './content.ts';
import type { ScenarioPlugin } from './plugin.ts';
import type { Workload } from './workload.ts';

export interface Module {
  readonly protocols?: readonly Protocol[];
  readonly workloads?: readonly Workload[];
  readonly checks?: readonly Check[];
  readonly models?: readonly Model[];
  /** Only built-in modules can add these. */
  readonly machineKinds?: readonly MachineKind[];
  /** Only built-in modules can add these. `sim/engine/plugin.ts` has all that they can do. */
  readonly plugins?: readonly ScenarioPlugin[];
}
