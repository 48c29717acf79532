/** A single server that keeps locks, like a Redis server with a monotonic clock. */

import { AtomicFile } from '../building-blocks/atomic-file.ts';
import { decodeJson, encodeJson } from '../building-blocks/json.ts';
import type { QuorumSizes } from '../building-blocks/quorum.ts';
import { storeContract } from '../contracts/store.ts';
import { type Clock, type Host, Refused } from '../host.ts';
import { coalesced } from './coalesced.ts';
import type { LockWire } from './messages.ts';
import { isNode, type NodeOptions } from './options.ts';
import type { LockRules } from './rules.ts';
import { serveLocks } from './service.ts';
import { LockTable, lockTableView, type TableState } from './table.ts';

/** What a server exposes. */
export interface NodeView extends TableState {
  readonly role: 'node';
}

const done = async () => {};

/** @param quorumsOf the quorums that clients need among a number of servers, if there are several */
export function lockServer(
  options: NodeOptions,
  rules: LockRules,
  quorumsOf?: (nodes: number) => QuorumSizes,
) {
  return async (host: Host<LockWire>): Promise<void> => {
    const { persistence, ttlMax } = options;
    const { clock } = host;
    const now = () => rules.now(clock);
    const knowsAllFromMs = clock.elapsed() + rules.restartDelayMs(options);
    const table = new LockTable(rules, { issuesTokens: persistence === 'always' });
    const file = new AtomicFile(host.disk, 'locks');
    const save = () => file.write(encodeJson(table.state));
    const saved = persistence === 'none' ? null : await file.read();
    if (saved !== null) table.resume(decodeJson<TableState>(saved), now());

    const scheduleExpiry = serveLocks(host, {
      table,
      now,
      ttlMax,
      assertServing(request) {
        const needsMemory = request === 'acquire' || request === 'renew' || request === 'info';
        if (needsMemory && clock.elapsed() < knowsAllFromMs)
          throw new Refused('this node has just restarted and may have forgotten locks');
      },
      commit: persistence === 'always' ? coalesced(save) : done,
      confirm: done,
    });
    scheduleExpiry();
    const quorums = quorumsOf?.(host.peers.filter(isNode).length);
    if (quorums !== undefined) host.report(storeContract, { type: 'sizes', ...quorums });
    host.expose((): NodeView => lockTableView.mark({ role: 'node', ...table.state }));
    if (persistence === 'every-second') await saveEverySecond(clock, table, save);
  };
}

/** Runs until the disk fails, which ends the program. */
async function saveEverySecond(clock: Clock, table: LockTable, save: () => Promise<void>): Promise<never> {
  for (let saved = table.state; ;) {
    await clock.sleep(1000);
    if (table.state === saved) continue;
    saved = table.state;
    await save();
  }
}
