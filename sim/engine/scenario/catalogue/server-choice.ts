/** Which of several servers a client of a cluster turns to. */
import type { Host, HostId } from '../../../../protocols/host.ts';
import type { WorkloadContext } from './workload.ts';

interface Candidate {
  readonly id: string;
  readonly machine: HostId | undefined;
}

/**
 * Unless the search or a script has chosen, a client picks servers at random until one has failed it or sent it elsewhere. From then on it follows the one that served it last,
 * which is the leader if there is one. Until the recovery phase it still tries others now and then, since they may answer wrongly.
 */
export class ServerChoice {
  readonly #context: WorkloadContext;
  readonly #host: Host<never>;
  readonly #home: number | undefined;
  #serving: HostId | undefined;
  #failed: HostId | undefined;
  /** The servers that have failed this client since its last successful operation. */
  readonly #failedSince = new Set<HostId>();

  /** @param home if given, the client keeps to the server at this position, modulo their number, instead of picking one at random */
  constructor(context: WorkloadContext, host: Host<never>, home?: number) {
    this.#home = home;
    this.#context = context;
    this.#host = host;
  }

  /** Returns the id of one of the candidates. That need not be the name of its machine. */
  next(candidates: readonly Candidate[]): string {
    const firstOn = (name?: HostId) => candidates.find(({ machine }) => name && machine === name);
    // Make the client's own random choice even if the search or a script overrides it, so that a replay draws the same random numbers as
    // the original run.
    const id = this.#ownChoice(candidates);
    this.#context.noteEntryPoints?.(candidates.flatMap(({ machine }) => machine ?? []));
    if (candidates.length === 1) return id;
    const { machine } = candidates.find((candidate) => candidate.id === id)!;
    const canBeRecorded = firstOn(machine)?.id === id;
    const wanted = this.#context.takeWantedServer?.(this.#host.id, canBeRecorded ? machine : undefined);
    const chosen = firstOn(wanted)?.id ?? id;
    if (this.#context.finalServers) this.#context.finalServers.chosen = chosen;
    return chosen;
  }

  #ownChoice(candidates: readonly Candidate[]): string {
    const { position, cutOff, again } = this.#context.finalServers ?? {};
    if (candidates.some(({ id }) => id === again)) {
      this.#context.finalServers!.again = undefined;
      return again!;
    }
    // Clients only learn in the recovery phase that a server has been removed.
    const isGone = (machine: HostId) => this.#context.isRecovering && this.#context.isRemoved?.(machine);
    const reachable = candidates.filter(({ machine = '' }) => !cutOff?.includes(machine) && !isGone(machine));
    const servers = (reachable.length > 0 ? reachable : candidates).map(({ id }) => id);
    const wanted = position === undefined ? undefined : servers[position % servers.length];
    if (wanted !== undefined && !this.#failedSince.has(wanted)) return wanted;
    if (this.#home !== undefined && this.#failed === undefined) return servers[this.#home % servers.length]!;
    const { random } = this.#host;
    const strays = !this.#context.isRecovering && random.chance([1, 4], 'tries another server');
    if (this.#failed === undefined || strays) return servers[random.below(servers.length, 'server')]!;
    if (servers.includes(this.#serving!)) return this.#serving!;
    return servers[(servers.indexOf(this.#failed) + 1) % servers.length]!;
  }

  served(server: HostId): void {
    this.#serving = server;
    this.#failedSince.clear();
  }

  failed(server: HostId): void {
    this.#failed = server;
    this.#failedSince.add(server);
    if (this.#serving === server) this.#serving = undefined;
  }
}
