/** What users' modules can import from `skerry` in a browser: everything that needs neither files nor workers. */
export { clientKind, kvClients, learnerClients, memberClients } from '../../../protocols/clients.ts';
export { catalogue } from '../../../scenarios/catalogue.ts';
export { atTheEnd, defineInvariant, defineSometimes } from '../../../sim/check/invariants/invariant.ts';
export { exposing, withRole } from '../../../sim/check/invariants/selector.ts';
export { defineModel } from '../../../sim/check/models/custom.ts';
export { illegal } from '../../../sim/check/models/model.ts';
export { failed, inconclusive, passed } from '../../../sim/check/verdict.ts';
export { defineWorkload } from '../../../sim/engine/scenario/catalogue/workload.ts';

/** Scenarios next to a protocol are not run here. */
export const defineScenario = <T>(scenario: T): T => scenario;
