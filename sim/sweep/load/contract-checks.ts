/** Gives programs the checks of the contracts to which they report, whatever the workload of their scenario. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { contracts } from '../../../scenarios/contracts/index.ts';
import { replicationChecks } from '../../engine/scenario/catalogue/key-writes.ts';
import type { WithMachines } from './machines.ts';

/**
 * A contract counts if a source file that imports `skerry/contracts` names it. That is only a guess, but a check that gets no facts
 * judges nothing.
 */
export function withContractChecks<T extends WithMachines>(loaded: T, workloadType: string | undefined): T {
  const { catalogue, module } = loaded;
  const texts = module.modules
    .filter((file) => /\.[cm]?[jt]sx?$/.test(file))
    .map((file) => readFileSync(resolve(module.file, file), 'utf8'))
    .filter((text) => text.includes('skerry/contracts'));
  const contractChecks = contracts.flatMap(({ name: contract, facts, workload }) => {
    if (!texts.some((text) => text.includes(Object.values(facts)[0]!.exportName))) return [];
    return [...new Set([...catalogue.workloads.get(workload)!.checks, ...replicationChecks])].filter(
      (name) => {
        const needs = catalogue.checks.get(name)?.facts?.needs.flat() ?? [];
        // The workload `mutex` reports who holds a lock by itself, and judges that with its own allowance for lost leases.
        return needs.some(
          ({ id, contract: its }) => its === contract && !(workloadType === 'mutex' && id === 'lock/holds'),
        );
      },
    );
  });
  return { ...loaded, catalogue: { ...catalogue, contractChecks } };
}
