import { isAhead, type Position } from '../../protocols/locks/replicated/failover.ts';
import type { ReplicatedView } from '../../protocols/locks/replicated/server.ts';
import { majority } from '../../protocols/quorum.ts';
import { type Invariant, shownByStates } from '../../sim/check/index.ts';

const viewOf = (state: unknown): ReplicatedView | undefined =>
  (state as Partial<ReplicatedView> | undefined)?.stored?.epoch === undefined
    ? undefined
    : (state as ReplicatedView);

const textOf = ({ epoch, offset }: Position): string => `change ${offset} of epoch ${epoch}`;

/** Clients only notice a missing copy if the primary fails before its next change, and while the lock is still held. */
export const changesStored: Invariant = {
  name: 'changes-stored',
  about:
    'A majority of the nodes has the epoch of a primary on disk, and each change that it reports. No node loses a change that it had stored.',
  kind: 'always',
  reads: (state) => viewOf(state) !== undefined,
  start() {
    const storedBy = new Map<string, ReplicatedView['stored']>();
    return {
      observe({ host, up, state, atUs }) {
        const view = up ? viewOf(state) : undefined;
        if (view === undefined) return undefined;
        const { role, epoch, stored, reported, quorums } = view;
        const violation = (message: string) => ({
          check: changesStored.name,
          message,
          atUs,
          ...shownByStates([{ host, sinceUs: atUs, shows: { stored, reported } }], { epoch }),
        });
        const before = storedBy.get(host) ?? stored;
        storedBy.set(host, stored);
        if (isAhead(before, stored)) return violation(`${host} no longer has ${textOf(before)}`);
        const lacking = (what: string, has: (other: ReplicatedView['stored']) => boolean) => {
          const copies = [...storedBy.values()].filter(has).length;
          if (copies >= majority(quorums.replicas)) return undefined;
          return violation(
            `${host} ${what}, which is on the disks of ${copies} of ${quorums.replicas} nodes`,
          );
        };
        const early =
          role === 'primary' && lacking(`leads epoch ${epoch}`, ({ promised }) => promised >= epoch);
        if (early) return early;
        if (reported === null) return undefined;
        return lacking(`has reported ${textOf(reported)}`, (other) => !isAhead(reported, other));
      },
    };
  },
};
