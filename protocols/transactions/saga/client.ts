import { clientKind } from '../../clients.ts';
import { type Host, type HostId, Refused, TimedOut } from '../../host.ts';
import { execute } from '../client.ts';
import type { Results, SagaWire, Step } from './messages.ts';
import type { SagaOptions } from './options.ts';

/** Executes sagas. */
export interface SagaClient {
  readonly services: readonly HostId[];
  /**
   * Executes the steps in order, except for those marked as parallel. Resolves with their results, keyed by step name.
   *
   * @throws Refused if a step failed and all executed steps were compensated. The message says which step failed and why.
   * @throws TimedOut if the outcome is unknown, or if the saga is parked because a step could not be compensated.
   */
  run(steps: readonly Step[]): Promise<Results>;
}

/**
 * The client kind for protocols that execute sagas. Use it with `sim.use` or in a workload to get a `SagaClient`.
 *
 * @example
 * import { sagaClients } from 'skerry/protocols/transactions';
 * import type { ScenarioSim } from 'skerry/sim';
 *
 * export const travel = (sim: ScenarioSim, guest: string) =>
 *   sim.use(sagaClients, (sagas) =>
 *     sagas.run([
 *       { name: 'room', service: 'hotel1', request: { guest } },
 *       { name: 'flight', service: 'airline1', request: { guest }, timeoutMs: 500, attempts: 5, backoffMs: 50 },
 *     ]),
 *   );
 */
export const sagaClients = clientKind<SagaClient>('sagas');

/** Orchestrators are called o1, o2 …; a machine's role follows from the prefix of its name. */
export const orchestratorPrefix = 'o';
const isOrchestrator = (id: HostId) => new RegExp(`^${orchestratorPrefix}\\d+$`).test(id);

export function sagaClient(
  host: Host<SagaWire>,
  servers: readonly HostId[],
  options: Pick<SagaOptions, 'attemptTimeout' | 'requestTimeout'>,
): SagaClient {
  const orchestrators = servers.filter(isOrchestrator);
  return {
    services: servers.filter((id) => !isOrchestrator(id)),
    async run(steps) {
      const orchestrator = orchestrators[host.random.below(orchestrators.length, 'orchestrator')]!;
      const { id, outcome: ending } = await execute(
        host.clock,
        options,
        async (timeoutMs) => (await host.call(orchestrator, 'begin', null, { timeoutMs })).saga,
        async (saga, timeoutMs) => {
          const answer = await host.call(orchestrator, 'submit', { saga, steps }, { timeoutMs });
          return answer.outcome === null ? null : answer;
        },
      );
      const { outcome, reason = 'no step was executed', results = {} } = ending;
      if (outcome === 'compensated') throw new Refused(`saga ${id} was compensated: ${reason}`);
      if (outcome === 'parked')
        throw new TimedOut(`saga ${id} is parked, because a step could not be compensated: ${reason}`);
      return results;
    },
  };
}
