/** What clients do in scenarios with `machines`, and what is guaranteed there. */
import { programClients } from '../../protocols/clients.ts';
import { defineWorkload } from '../../sim/engine/scenario/catalogue/workload.ts';
import {
  httpChecks,
  httpMachineKinds,
  httpPlugin,
  httpWorkload,
  patientAnswers,
} from '../../sim/http/index.ts';
import { keepsLeases } from '../../sim/programs/functions/checks.ts';
import { createMutexWorkload } from '../../sim/programs/functions/workloads.ts';

const none = defineWorkload<unknown>({
  name: 'none',
  about: 'Clients do nothing: the servers work by themselves.',
  // It also fits a protocol that has no clients at all.
  needs: {
    ...programClients,
    of: (protocol) =>
      Object.keys(protocol.clients).length === 0 ? () => undefined : programClients.of(protocol),
  },
  operations: [],
  checks: ['requests-answered', 'graceful-shutdown'],
  checkOptions: patientAnswers,
  handlers: () => ({}),
  async generate() {},
});

export const workloads = [none, httpWorkload, createMutexWorkload()];
export const checks = [...httpChecks, keepsLeases];
export const machineKinds = httpMachineKinds;
export const plugins = [httpPlugin];
