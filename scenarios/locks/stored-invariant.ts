import { majority } from '../../protocols/building-blocks/quorum.ts';
import { isAhead, type Position } from '../../protocols/locks/replicated/failover.ts';
import type { ReplicatedView } from '../../protocols/locks/replicated/server.ts';
import { replicatedView } from '../../protocols/locks/replicated/server.ts';
import { defineInvariant, shownByStates } from '../../sim/check/index.ts';

const formatPosition = ({ epoch, offset }: Position): string => `change ${offset} of epoch ${epoch}`;

/** Clients only notice a missing copy if the primary fails before its next change, and while the lock is still held. */
export const changesStored = defineInvariant(
  'changes-stored',
  'A majority of the servers has the epoch of a primary on disk, and each change that it reports. No server loses a change that it had stored.',
  replicatedView.of,
  () => {
    const storedBy = new Map<string, ReplicatedView['stored']>();
    return ({ host, state: view, atUs }) => {
      const { role, epoch, stored, reported, nodes } = view;
      const violation = (message: string) => ({
        message,
        ...shownByStates([{ host, sinceUs: atUs, shows: { stored, reported } }], { epoch }),
      });
      const before = storedBy.get(host) ?? stored;
      storedBy.set(host, stored);
      if (isAhead(before, stored)) return violation(`${host} no longer has ${formatPosition(before)}`);
      const lacking = (what: string, has: (other: ReplicatedView['stored']) => boolean) => {
        const copies = [...storedBy.values()].filter(has).length;
        if (copies >= majority(nodes)) return undefined;
        return violation(`${host} ${what}, which is on the disks of ${copies} of ${nodes} nodes`);
      };
      const early =
        role === 'primary' && lacking(`leads epoch ${epoch}`, ({ promised }) => promised >= epoch);
      if (early) return early;
      if (reported === null) return undefined;
      return lacking(`has reported ${formatPosition(reported)}`, (other) => !isAhead(reported, other));
    };
  },
);
