import { setTimeout as sleep } from 'node:timers/promises';
import { always } from 'skerry/assert';
import { getPrice, setPrice } from './prices.js';

for (let price = 1; ; price++) {
  await setPrice(price);
  await sleep(Math.random() * 60);
  always((await getPrice()) === price, 'a read returns the latest price');
}
