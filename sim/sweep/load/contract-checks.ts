/** Lets a user's system have the checks of every contract to which it reports, whatever the workload of its scenario. */
import { contracts } from '../../../scenarios/contracts/index.ts';
import { replicationChecks } from '../../engine/scenario/catalogue/key-writes.ts';
import type { Resolved } from './protocols.ts';

export function withContractChecks(resolved: Resolved): Resolved {
  const { catalogue } = resolved;
  const defaults = contracts.flatMap(({ workload }) => catalogue.workloads.get(workload)!.checks);
  const contractChecks = [...new Set([...defaults, ...replicationChecks])].filter(
    (name) => catalogue.checks.get(name)?.facts !== undefined,
  );
  return { ...resolved, catalogue: { ...catalogue, contractChecks } };
}
