/**
 * The members of a configuration agree on the one that replaces it, by single-decree Paxos (Lamport, *Paxos Made Simple*, 2001; as in RAMBO:
 * Lynch & Shvartsman, DISC 2002). Once a majority has accepted a successor, no other one can be chosen.
 */
import { DurableValue, writeJson } from '../../building-blocks/durable-value.ts';
import { majority } from '../../building-blocks/quorum.ts';
import { TimedOut } from '../../host.ts';
import type { Configuration } from './configuration.ts';
import type { ServerContext } from './context.ts';
import type { Acceptance, Ballot, Vote } from './messages.ts';
import { poll } from './poll.ts';

const isBefore = ([round, node]: Ballot, [otherRound, other]: Ballot): boolean =>
  round < otherRound || (round === otherRound && node < other);

/** What a member has promised and accepted. */
interface Promises extends Omit<Vote, 'granted'> {
  /** The number of the configuration whose successor this is about. */
  readonly replaces: number;
}

const noneFor = (replaces: number): Promises => ({ replaces, promised: [0, ''], accepted: null });

/** A server as a member that votes, and as one that proposes. */
export class Reconfiguration {
  readonly #node: ServerContext;
  /** Opened when it is first needed. */
  #promises: Promise<DurableValue<Promises>> | undefined;
  /** The latest round that this server has heard of. */
  #round = 0;

  constructor(node: ServerContext) {
    this.#node = node;
  }

  prepare(ballot: Ballot): Promise<Vote> {
    return this.#vote(
      ({ promised }) => isBefore(promised, ballot),
      (before) => ({ ...before, promised: ballot }),
    );
  }

  accept(acceptance: Acceptance): Promise<Vote> {
    const { ballot, configuration } = acceptance;
    return this.#vote(
      ({ promised, replaces }) => configuration.number === replaces + 1 && !isBefore(ballot, promised),
      (before) => ({ ...before, promised: ballot, accepted: acceptance }),
    );
  }

  async #vote(agrees: (before: Promises) => boolean, after: (before: Promises) => Promises): Promise<Vote> {
    const { host, placement } = this.#node;
    this.#promises ??= DurableValue.open(host.disk, 'successor', noneFor(0), writeJson);
    const promises = await this.#promises;
    const { number } = placement.membership.current;
    const before = promises.latest.replaces === number ? promises.latest : noneFor(number);
    const granted = agrees(before);
    if (granted) promises.set(after(before));
    const { promised, accepted } = granted ? promises.latest : before;
    await promises.settled();
    return { granted, promised, accepted };
  }

  /**
   * Has the members agree on a successor of the current configuration.
   *
   * @returns the successor, which is another one if the members may have agreed on that before
   * @throws TimedOut no majority has voted for the proposal
   */
  async propose(wanted: Configuration): Promise<Configuration> {
    const { host, placement, call } = this.#node;
    const { nodes } = placement.membership.current;
    const members = [{ nodes, needed: majority(nodes.length) }];
    const ballot: Ballot = [++this.#round, host.id];
    const granted = async (asked: Promise<Vote>) => {
      const vote = await asked;
      this.#round = Math.max(this.#round, vote.promised[0]);
      if (!vote.granted) throw new TimedOut('there is a later ballot');
      return vote;
    };
    const votes = await poll(members, (node) => granted(call(node, 'prepare', { ballot }))).enough;
    let last: Acceptance | null = null;
    for (const { accepted } of votes.values()) {
      if (accepted !== null && (last === null || isBefore(last.ballot, accepted.ballot))) last = accepted;
    }
    const configuration = last?.configuration ?? wanted;
    await poll(members, (node) => granted(call(node, 'accept', { ballot, configuration }))).enough;
    return configuration;
  }
}
