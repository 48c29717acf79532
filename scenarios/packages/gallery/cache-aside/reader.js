import { setTimeout as sleep } from 'node:timers/promises';
import { getPrice } from './prices.js';

for (;;) {
  await getPrice();
  await sleep(Math.random() * 40);
}
