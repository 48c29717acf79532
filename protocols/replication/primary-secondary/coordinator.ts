/**
 * A failover, coordinated by the first secondary that misses the primary: it asks whether others miss the primary as well, has
 * enough of them promise a new epoch, and makes the one with the freshest log primary.
 */
import { answerOf } from '../../building-blocks/calls.ts';
import { configurationsInForce } from '../../building-blocks/log/configuration.ts';
import type { LogEnd } from '../../building-blocks/log/log.ts';
import type { Replica } from '../../building-blocks/log/replica.ts';
import type { HostId, ReplyOf } from '../../host.ts';
import type { Members, PrimarySecondaryWire } from './messages.ts';
import type { PrimaryContext } from './primary.ts';

/** What a coordinator needs from its server, besides what a primary does. */
export interface CoordinatorContext extends PrimaryContext {
  /** How long it waits for a reply. */
  readonly replyTimeoutMs: number;
  /** The primaries of this epoch and of earlier ones have handed over; 0 if none has. */
  readonly ended: number;
  onEnded(epoch: number): void;
  /** Whether this server still misses a primary, and has promised nothing later than `epoch`. */
  isVacant(epoch: number): boolean;
  /** Makes this server promise an epoch to itself. */
  promiseItself(epoch: number): Promise<void>;
  /** Makes this server primary; false if it has promised a later epoch. */
  becomePrimary(epoch: number): Promise<boolean>;
}

/** Attempts a failover. Resolves to whether it started a new epoch. */
export async function failOver(context: CoordinatorContext): Promise<boolean> {
  const { host, options, replica, rules, statistics } = context;
  const epoch = context.epoch + 1;
  const agreeing = new Set([host.id]);
  const quorums = ({ length }: readonly HostId[]) => rules.quorums(options, length);
  const agreed = () => {
    const { voters } = replica.configuration;
    return voters.filter((id) => agreeing.has(id)).length >= quorums(voters).promises;
  };
  await askOthers(
    context,
    'suspect',
    epoch,
    () => replica.configuration.voters,
    (reply, from) => {
      context.onEpoch(reply.epoch);
      if (reply.agrees) agreeing.add(from);
      return agreed();
    },
  );
  if (!agreed() || !context.isVacant(epoch - 1)) return false;

  host.log('failover started', { epoch });
  await context.promiseItself(epoch);
  if (!context.isVacant(epoch)) return true;
  const ends = new Map<HostId, LogEnd & Members>([[host.id, endOf(replica)]]);
  const members = () => rules.electorate(endOf(replica), ends);
  const promised = () => {
    const { voters, earlier } = members();
    const promisesOf = (servers: readonly HostId[]) => servers.filter((id) => ends.has(id)).length;
    // A primary that never saw the latest configuration may have acknowledged writes in an earlier one.
    const haveWitness = earlier.every((servers) => promisesOf(servers) >= quorums(servers).witnesses);
    return haveWitness && promisesOf(voters) >= quorums(voters).promises;
  };
  const asked = () => [members().voters, ...members().earlier].flat();
  await askOthers(context, 'promise', epoch, asked, (reply, from) => {
    context.onEpoch(reply.epoch);
    if (reply.granted) ends.set(from, reply.end);
    return promised();
  });
  // These logs need not contain everything that was acknowledged: a server that replies a little later may have more.
  if (options.mode === 'asynchronous') await host.clock.sleep(options.heartbeatInterval);
  if (!promised() || !context.isVacant(epoch)) return true;

  const chosen = rules.freshest(ends);
  if (chosen === host.id) {
    if (await context.becomePrimary(epoch)) statistics.failovers++;
    return true;
  }
  host.log('primary named', { epoch, primary: chosen });
  const callOptions = { timeoutMs: context.replyTimeoutMs };
  const reply = await answerOf(host.call(chosen, 'promote', { epoch }, callOptions));
  if (reply?.accepted) statistics.failovers++;
  return true;
}

export function endOf(replica: Replica): LogEnd & Members {
  const { lastIndex, lastTerm } = replica.log;
  const inForce = configurationsInForce(replica).map(({ voters }) => voters);
  return { lastIndex, lastTerm, voters: inForce.at(-1)!, earlier: inForce.slice(0, -1) };
}

/**
 * Asks the members at once, and those that become known by a reply. Resolves when `isEnough` returns true for a reply, or when all
 * have replied or failed.
 */
function askOthers<K extends 'suspect' | 'promise'>(
  { host, replyTimeoutMs, ended }: CoordinatorContext,
  kind: K,
  epoch: number,
  members: () => readonly HostId[],
  isEnough: (reply: ReplyOf<PrimarySecondaryWire, K>, from: HostId) => boolean,
): Promise<void> {
  const request = ended > 0 ? { epoch, ended } : { epoch };
  return new Promise((resolve, reject) => {
    const asked = new Set([host.id]);
    let waitingFor = 0;
    const ask = async (peer: HostId) => {
      const reply = await answerOf(host.call(peer, kind, request, { timeoutMs: replyTimeoutMs }));
      waitingFor--;
      if (reply !== undefined && isEnough(reply, peer)) resolve();
      else askAll();
    };
    const askAll = () => {
      for (const peer of members()) {
        if (asked.has(peer)) continue;
        asked.add(peer);
        waitingFor++;
        ask(peer).catch(reject);
      }
      if (waitingFor === 0) resolve();
    };
    askAll();
  });
}
