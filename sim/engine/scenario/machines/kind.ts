/** What a scenario file needs to know about a kind of machine. `sim/sweep/load/machines.ts` says what each kind runs. */
import type { z } from 'zod';
import type { Context } from '../notation/issues.ts';
import type { MachineSpec, Machines } from './spec.ts';

export interface MachineKind<Spec extends MachineSpec = MachineSpec> {
  readonly name: Spec['kind'];
  /** Reads an entry of a file. The keys of an entry tell which kind it has. */
  readonly schema: z.ZodType<Spec>;
  /** The inverse of `schema`. */
  write(spec: Spec): object;
  /** Reports what is wrong between an entry and the others. Paths begin with the name of the entry. */
  checkEntry?(name: string, spec: Spec, machines: Machines, context: Context): void;
  /** Whether its machines expose the calls that they have received as `effects`, which invariants can read. */
  readonly recordsCalls?: boolean;
}
