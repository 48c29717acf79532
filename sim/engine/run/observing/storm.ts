/** Ends a run of Maelstrom nodes whose messages multiply, as when each node passes on what it has already seen. */

import type { Storm } from '../../verdict/reason.ts';
import type { World } from '../../world/world.ts';

/** Flooding a hundred broadcasts per second takes fifty times fewer, and asking a peer in a loop less than half as many. */
const messagesMax = 5_000;
const secondUs = 1_000_000;

export class StormWatch {
  storm: Storm | undefined;

  constructor(world: World) {
    const counts = new Map<number, number>();
    let second = 0;
    world.observers.subscribe({
      arrival: ({ from, to }) => {
        const atUs = world.nowUs;
        if (Math.floor(atUs / secondUs) !== second) counts.clear();
        second = Math.floor(atUs / secondUs);
        const link = from * world.names.length + to;
        const messages = (counts.get(link) ?? 0) + 1;
        counts.set(link, messages);
        // Any number of a node's threads may poll a service, which is no server.
        if (
          messages < messagesMax ||
          ![from, to].every((index) => world.servers.includes(world.names[index]!))
        )
          return;
        this.storm ??= { type: 'storm', from: world.names[from]!, to: world.names[to]!, messages, atUs };
        world.loop.stop();
      },
    });
  }
}
