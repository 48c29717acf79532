/**
 * How far each turn and message is from a violation, along the links of cause and effect (Weiser, *Program Slicing*, 1981, applied to
 * one run). Happened-before alone would not do: it includes everything that a machine has ever done.
 */

import { isContinuing } from '../continuation.ts';
import { fieldsOf } from '../notes.ts';
import { isSignal } from '../socket-messages.ts';
import { eachLeaf, textOf } from '../values.ts';
import type { Gists } from './gist.ts';
import { type Bearing, isOnTopic, type Topic } from './topic.ts';
import type { TracedMessage, Turn, Turns } from './turns.ts';
import { weights } from './weights.ts';

/** What is further away than this has nothing to do with the violation. */
export const distanceMax = 90;
/** The votes of a quorum are looked for among this many turns of the machine that counts them. */
const quorumTurnsMax = 40;

type Node = Turn | TracedMessage;

export class Distances {
  readonly #turns: Turns;
  readonly #topic: Topic;
  readonly #distances = new Map<Node, number>();
  /** By distance: the nodes whose links are still to be followed. */
  readonly #open: Node[][] = Array.from({ length: distanceMax + 1 }, () => []);
  /** For each turn, the last one before it in which its machine has decided something. */
  readonly #decisions = new Map<Turn, Turn>();

  constructor(turns: Turns, topic: Topic, gists: Gists) {
    this.#turns = turns;
    this.#topic = topic;
    const last = new Map<string, Turn>();
    for (const turn of turns.all) {
      const { host, notes, differences } = turn;
      if (last.has(host)) this.#decisions.set(turn, last.get(host)!);
      const hasDecided =
        notes.some((note) => topic.bearingOf(fieldsOf(note)) !== 'other') ||
        gists.relevanceOfAll(differences, host) > 0;
      if (hasDecided) last.set(host, turn);
    }
  }

  of(node: Node | undefined): number {
    return (node && this.#distances.get(node)) ?? Number.POSITIVE_INFINITY;
  }

  /** Says that something is at most this far away. */
  put(node: Node | undefined, distance: number): void {
    if (node === undefined || distance > distanceMax || distance >= this.of(node)) return;
    this.#distances.set(node, distance);
    this.#open[distance]!.push(node);
  }

  /** Follows the links from everything that has been put, closest first. */
  spread(): void {
    for (const [distance, nodes] of this.#open.entries()) {
      for (const node of nodes) {
        if (this.of(node) < distance) continue;
        if ('end' in node) this.#followMessage(node, distance);
        else this.#followTurn(node, distance);
      }
      nodes.length = 0;
    }
  }

  /** An answer is about whatever its request was about. */
  bearingOf({ end, request }: TracedMessage): Bearing {
    const stated = this.#topic.bearingOf(end.body);
    const asked = request === undefined ? 'none' : this.#topic.bearingOf(request.end.body);
    const bearing = asked === 'other' || stated === 'none' ? asked : stated;
    return bearing === 'none' && this.#topic.isAdopted([end.body, request?.end.body]) ? 'key' : bearing;
  }

  /** Like `put`, but a message about something else is further away. */
  link(message: TracedMessage | undefined, distance: number): void {
    if (message !== undefined)
      this.put(message, distance + (this.bearingOf(message) === 'other' ? weights.detour : 0));
  }

  #followTurn(turn: Turn, distance: number): void {
    const { first, cause, received } = turn;
    if (received !== undefined) {
      for (const vote of [received, ...turn.alsoReceived, ...this.#votesBefore(turn, received)])
        this.link(vote, distance + weights.message);
    } else if (isContinuing(first)) this.put(cause, distance);
    else if (first.type === 'timeout') this.link(this.#turns.timedOutIn(turn), distance + weights.message);
    // Most timers only keep a loop going.
    else if (cause !== undefined && this.isAboutTopic(cause)) this.put(cause, distance + weights.timer);
    this.put(this.#decisions.get(turn), distance + weights.memory);
    for (const next of turn.continuations) this.put(next, distance + weights.message);
    for (const message of turn.sent)
      if (!isSignal(message.end) && !isEcho(message)) this.link(message, distance + weights.effect);
  }

  #followMessage(message: TracedMessage, distance: number): void {
    const { sender, receiver, request, round, answers } = message;
    this.put(sender, distance + weights.message);
    this.put(receiver, distance + weights.effect);
    // TCP sends a lost segment again, and a reader must not think that it never arrived.
    this.put(message.retransmission, distance);
    // A request is never shown without its answer, nor a vote without the others.
    for (const other of [request, ...round, ...answers])
      if (other && (other === request || !isEcho(other))) this.put(other, distance);
  }

  isAboutTopic({ received, notes, differences }: Turn): boolean {
    return [
      ...(received === undefined ? [] : [this.bearingOf(received)]),
      ...notes.map((note) => this.#topic.bearingOf(fieldsOf(note))),
      ...differences.map((difference) => this.#topic.bearingOfDifference(difference)),
    ].some(isOnTopic);
  }

  /**
   * Votes that are not answers to calls: the latest message of the same kind from each other machine, if it is about the same
   * key, transaction, epoch or position.
   */
  #votesBefore(turn: Turn, last: TracedMessage): TracedMessage[] {
    if (last.end.role !== 'send') return [];
    const turns = this.#turns.on(turn.host);
    const at = turns.indexOf(turn);
    const votes = new Map([[last.end.from, last]]);
    for (const { received } of turns.slice(Math.max(0, at - quorumTurnsMax), at).reverse()) {
      if (received?.end.message !== last.end.message || votes.has(received.end.from)) continue;
      if (isSameBallot(received, last)) votes.set(received.end.from, received);
    }
    return [...votes.values()].slice(1);
  }
}

/** Whether a message only repeats an earlier one, and has had no effect besides another answer. */
export function isEcho(message: TracedMessage): boolean {
  const { isCopy, receiver, request, end } = message;
  const answers = request?.isCopy ? request.round.flatMap((each) => each.answers) : [];
  const isRepeated =
    isCopy || answers.some((other) => !other.lost && other.end.call === end.call && other.end.seq < end.seq);
  if (!isRepeated || receiver === undefined) return isRepeated;
  return (
    receiver.events.length === 1 &&
    receiver.differences.length === 0 &&
    receiver.sent.every((sent) => sent.request?.end.packet === end.packet)
  );
}

/** Whether two messages follow from one broadcast, or say the same apart from who has sent them and whether it agrees. */
function isSameBallot(left: TracedMessage, right: TracedMessage): boolean {
  const occasionOf = ({ sender }: TracedMessage) => {
    while (sender !== undefined && isContinuing(sender.first)) sender = sender.cause;
    return sender?.received?.round;
  };
  const subjectOf = ({ end: { body, from } }: TracedMessage) => {
    const parts: unknown[] = [];
    eachLeaf(body, (field, leaf) => leaf !== from && typeof leaf !== 'boolean' && parts.push(field, leaf));
    return textOf(parts);
  };
  const occasion = occasionOf(left);
  return (occasion !== undefined && occasion === occasionOf(right)) || subjectOf(left) === subjectOf(right);
}
