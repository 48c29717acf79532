import { type HostId, isCallError, TimedOut } from '../../host.ts';
import type { Quorum } from './regions.ts';

export interface Poll<T> {
  /**
   * The answers received when there were enough.
   * @throws TimedOut too many servers did not answer
   */
  readonly enough: Promise<ReadonlyMap<HostId, T>>;
  /** All answers, once every server has answered or failed. */
  readonly all: Promise<ReadonlyMap<HostId, T>>;
}

/** Asks all servers of some quorums at once. Both promises reject with errors that are not failures of a call. */
export function poll<T>(quorums: readonly Quorum[], ask: (node: HostId) => Promise<T>): Poll<T> {
  const answers = new Map<HostId, T>();
  const answered = ({ nodes }: Quorum) => nodes.filter((node) => answers.has(node)).length;
  const missing = () => quorums.find((quorum) => answered(quorum) < quorum.needed);
  let isEnough = false;
  let reached = () => {};
  const quorum = new Promise<ReadonlyMap<HostId, T>>((resolve) => {
    reached = () => resolve(new Map(answers));
  });
  const asked = [...new Set(quorums.flatMap(({ nodes }) => nodes))].map(async (node) => {
    try {
      answers.set(node, await ask(node));
    } catch (error) {
      if (!isCallError(error)) throw error;
      return;
    }
    if (isEnough || missing() !== undefined) return;
    isEnough = true;
    reached();
  });
  const all = Promise.all(asked).then(() => answers);
  const failure = all.then(() => {
    const quorum = missing();
    if (quorum === undefined) return answers;
    const { nodes, needed } = quorum;
    throw new TimedOut(`${answered(quorum)} of ${nodes.length} nodes answered, but ${needed} are needed`);
  });
  const enough = Promise.race([quorum, failure]);
  // Callers may only be interested in `all`.
  enough.catch(() => {});
  return { enough, all };
}
