/** Performs the final reads and the probes of a workload, one operation at a time, once all other operations have stopped. */

import type { HostId } from '../../../../protocols/host.ts';
import type { ClientCommand } from '../../scenario/catalogue/session.ts';
import { progressBoundUs } from '../../scenario/progress-bound.ts';
import type { DriverContext, LastClient } from '../driver.ts';
import { orphanedLocksOf } from '../judging/orphans.ts';
import type { Clients } from './clients.ts';
import { LoneClient } from './lone-client.ts';
import { measureProgress } from './measurement.ts';
import { Probes } from './probes.ts';

/**
 * A user's client file picks its own servers. The final reads are repeated this many times per server, so that they likely reach each one.
 */
const clientFileRounds = 4;

export class WorkloadLastClient implements LastClient {
  readonly #run: DriverContext;
  readonly #clients: Clients;
  readonly #client: LoneClient;
  #hasRead = false;

  constructor(clients: Clients) {
    [this.#run, this.#clients, this.#client] = [clients.run, clients, new LoneClient(clients)];
  }

  get lastServer(): string {
    return this.#client.lastServer;
  }

  windDown(): void {
    this.#client.stopAll();
  }

  perform(task: () => Promise<void>): void {
    this.#client.perform(task);
  }

  rest(us: number): Promise<void> {
    return this.#client.rest(us);
  }

  async read(hinderedUs = 0, cutOff: readonly HostId[] = []): Promise<void> {
    const { workload, recorder, world } = this.#run;
    const [client, { finalServers }] = [this.#client, this.#clients];
    const attempt = async (command: ClientCommand) => {
      finalServers.cutOff = world.nowUs < client.hinderedUntilUs ? cutOff : [];
      const reply = await client.attempt(command);
      if (reply !== undefined) client.waitAnew();
      return reply;
    };
    const operations = client.operationsFor(attempt);
    // A refusal may be correct, as for a lock that is taken, so it normally counts as an answer. But if the workload has no probe to show
    // that the system still serves, reads that have succeeded in an earlier round must succeed again.
    const mayBeRefused = workload.probe !== undefined || workload.mayRunDry || !this.#hasRead;
    const orphaned = orphanedLocksOf(this.#run);
    operations.attempt = async (command) => {
      const position = recorder.length;
      const reply = orphaned.has(command.key) ? undefined : await attempt(command);
      if (mayBeRefused && recorder.since(position).some(({ type }) => type === 'fail')) client.waitAnew();
      return reply;
    };
    client.hinderedUntilUs = world.nowUs + hinderedUs;
    client.waitAnew();
    await client.retry(async () => {
      const position = recorder.length;
      for (const server of this.#serversToRead()) {
        finalServers.position = server;
        await workload.readBack!(operations, client.context);
      }
      finalServers.position = undefined;
      const performed = recorder.since(position);
      this.#hasRead ||= performed.some(({ type }) => type === 'ok');
      return (
        performed.length === 0 ||
        performed.some(({ type }) => type === 'ok' || (mayBeRefused && type === 'fail'))
      );
    });
    client.hinderedUntilUs = 0;
    finalServers.cutOff = [];
  }

  /** The position of each server, if a check compares them. Otherwise there is one round, in which the client chooses. */
  #serversToRead(): (number | undefined)[] {
    const { scenario, kind, catalogue, world } = this.#run;
    const compares = scenario.checks.some(({ name }) => catalogue.checks.get(name)!.comparesServers);
    if (!compares || !kind.isClusterOfPrograms || world.nowUs < this.#client.hinderedUntilUs)
      return [undefined];
    const rounds = scenario.workload.settings?.run === undefined ? 1 : clientFileRounds;
    return Array.from({ length: rounds }, () => [...world.servers.keys()]).flat();
  }

  async probe(): Promise<void> {
    const { ending, scenario } = this.#run;
    await this.#client.windDown();
    const probes = new Probes(this.#client, this.#clients.finalServers);
    for (const key of probes.keys) {
      await probes.repeatUntilEffect(key);
      ending.probed += 1;
    }
    if (progressBoundUs(scenario.checks) !== undefined) await measureProgress(probes, this.#client);
  }
}
