/** Ends a run of Maelstrom nodes whose messages multiply, as when each node passes on what it has already seen. */

import type { Storm } from '../../verdict/reason.ts';
import type { World } from '../../world/world.ts';

/**
 * The limit on the messages from one node to another per virtual second. For comparison, flooding 100 broadcasts per second takes a
 * fiftieth of this, and polling a peer in a loop takes less than half.
 */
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
        // Only messages between two servers count. A Maelstrom service is not one, and any number of a node's threads may poll it.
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
