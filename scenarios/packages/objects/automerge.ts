/** Three repositories of Automerge, over links. The faulty adapter does not tell its repository that a link has ended. */
import { NetworkAdapter, type PeerId, Repo } from '@automerge/automerge-repo';
import * as fc from 'fast-check';
import type { Link, Machine, Sim } from 'skerry/sim';
import { expect } from 'vitest';

class Adapter extends NetworkAdapter {
  readonly #links = new Map<string, Link>();
  readonly #machine: Machine;
  readonly #reportsLoss: boolean;

  constructor(machine: Machine, reportsLoss: boolean) {
    super();
    this.#machine = machine;
    this.#reportsLoss = reportsLoss;
  }

  isReady = () => true;
  whenReady = async () => {};
  disconnect() {}

  send(message: { targetId: string }) {
    this.#links.get(message.targetId)?.send(message);
  }

  connect() {
    this.#machine.links((link) => {
      const peerId = link.peer as PeerId;
      this.#links.set(peerId, link);
      link.onMessage((message) => this.emit('message', message));
      link.onClose(() => this.#reportsLoss && this.emit('peer-disconnected', { peerId }));
      this.emit('peer-candidate', { peerId, peerMetadata: {} });
    });
  }
}

export const options = {};

export const body = (isFaulty: boolean) => async (sim: Sim) => {
  const repos = await sim.machines(
    'n',
    3,
    (m) => new Repo({ peerId: m.id as PeerId, network: [new Adapter(m, !isFaulty)] }),
  );
  const { url } = await repos[0].create({ items: [] });
  const open = (repo: (typeof repos)[0]) => sim.on(repo, (own) => own.find<{ items: number[] }>(url));
  const added: number[] = [];
  for (const [item, at] of sim.draw(fc.array(fc.nat(2))).entries()) {
    const doc = await open(repos[at]!).catch(() => undefined);
    await doc?.change(({ items }) => items.push(item)).then(() => added.push(item));
  }
  await sim.eventually(async () => {
    for (const repo of repos) expect([...(await (await open(repo)).doc()).items].sort()).toEqual(added);
  });
};
