// If the connection closes during the handshake, and the client then gives up on its pending commands, it takes itself for ready
// and never connects again. The argument is the package.
import { setTimeout as sleep } from 'node:timers/promises';
import { always } from 'skerry/assert';

const { Redis } = await import(process.argv[2]);
const redis = new Redis('redis://cache', { enableReadyCheck: false, maxRetriesPerRequest: 1 }).on(
  'error',
  () => {},
);
let answeredAt = 0;

setInterval(
  () =>
    redis.ping().then(
      () => (answeredAt = Date.now()),
      () => {},
    ),
  100,
);

await sleep(10_000);
always(Date.now() - answeredAt < 1000, 'the client reconnects');
