/**
 * When clients act in a run that is compared with serial runs. Each order of overlapping operations may cost a serial run, so a run has a few
 * rounds: in most of them one client acts, and in some, several at the same moment (after Claessen et al., *Finding Race Conditions
 * in Erlang with QuickCheck and PULSE*, ICFP 2009, §3).
 */
import type { HostId } from '../../../protocols/host.ts';
import type { RandomStream } from '../../kernel/choices.ts';
import type { Round } from '../../scenario/content.ts';
import { clientIds } from '../../scenario/hosts.ts';
import { roundsDefault } from '../../scenario/serial.ts';
import { alarm } from '../../world/host.ts';
import type { Clients } from './clients.ts';
import { serialSupportOf } from './serial-support.ts';

/** The clients of all rounds together have at most so many orders. Faults add operations that may be anywhere in an order. */
const ordersMax = { withoutFaults: 24, withFaults: 6 };
/** After so many writes of unknown outcome, there are no further rounds. */
const unknownWritesMax = 2;
/** How far apart the clients of a round may be. Each round has one of these. */
const spreadsUs = [0, 1_000, 4_000, 16_000, 64_000];
/** A cluster needs some time to start. */
const firstRoundUsMax = 1_000_000;

interface Turn extends Round {
  readonly client: HostId;
  readonly atUs: number;
}

export class Rounds {
  readonly #clients: Clients;
  #turns: readonly Turn[] = [];

  constructor(clients: Clients) {
    this.#clients = clients;
  }

  /** Spreads the rounds over the rest of the safety phase. To be called after the set-up. */
  plan(): void {
    const { scenario, world } = this.#clients.run;
    const { workload, durationUs, nemesis, faults } = scenario;
    const { rounds = roundsDefault, clients } = workload;
    const random = world.choices.stream('rounds');
    const leftUs = Math.max(0, durationUs - world.nowUs);
    const waitUs = Math.min(firstRoundUsMax, leftUs / (rounds + 1));
    const hasFaults = nemesis !== undefined || faults.length > 0;
    const sizes = drawSizes(
      leftUs > 0 ? rounds : 0,
      clients,
      ordersMax[hasFaults ? 'withFaults' : 'withoutFaults'],
      random,
    );
    this.#turns = sizes.flatMap((size, round) => {
      // Rounds at regular times would always meet the same phase of a periodic task or fault.
      const position = round + random.below(3) / 4;
      const atUs = Math.floor(world.nowUs + waitUs + (position * (leftUs - waitUs)) / rounds);
      const spreadUs = random.pick(spreadsUs);
      return random
        .shuffled(clientIds(clients))
        .slice(0, size)
        .map((client) => ({ client, round, isShared: size > 1, atUs: atUs + random.below(spreadUs + 1) }));
    });
  }

  /** Resolves at the next turn of a client; never if it has none. A client that is still busy misses its turn. */
  async next(client: HostId): Promise<Round> {
    const { world } = this.#clients.run;
    const turn = this.#turns.find((planned) => planned.client === client && planned.atUs >= world.nowUs);
    if (turn !== undefined) {
      this.#turns = this.#turns.filter((planned) => planned !== turn);
      await alarm(world.machine(client).incarnation!, turn.atUs - world.nowUs);
      if (this.#unknownWrites() < unknownWritesMax) return turn;
    }
    return new Promise(() => {});
  }

  #unknownWrites(): number {
    const { run, context } = this.#clients;
    const { traitsOf } = serialSupportOf(run.workload);
    return run.recorder
      .history()
      .filter((operation) => operation.type === 'info' && operation.return !== null)
      .filter((operation) => !traitsOf(context, operation).isRead).length;
  }
}

/** The number of clients in each round. */
function drawSizes(rounds: number, clients: number, orders: number, random: RandomStream): number[] {
  let left = orders;
  const sizes = Array.from({ length: rounds }, () => {
    const possible = [2, 2, 3].filter((size) => size <= clients && factorial(size) <= left);
    const size = possible.length === 0 ? 1 : random.pick(possible);
    left /= factorial(size);
    return size;
  });
  return random.shuffled(sizes);
}

const factorial = (count: number): number => (count <= 1 ? 1 : count * factorial(count - 1));
