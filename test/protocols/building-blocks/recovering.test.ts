import { expect, test } from 'vitest';
import { recovering } from '../../../protocols/building-blocks/recovering.ts';
import type { Host } from '../../../protocols/host.ts';
import { noDuplicates, simulatedLab } from '../../contract/simulated.ts';

type CountWire = { next(request: null): number };

test('messages that arrive before a server is open wait for it', async () => {
  let openedAtMs = 0;
  const server = (host: Host<CountWire>) =>
    recovering(
      host,
      async () => {
        await host.clock.sleep(100);
        openedAtMs = host.clock.elapsed();
        return { count: 6 };
      },
      { next: (state) => ++state.count },
    );
  await simulatedLab('recovering', noDuplicates).play({ n1: server }, async (client) => {
    expect(await client.call('n1', 'next', null, { timeoutMs: 1000 })).toBe(7);
    expect(openedAtMs).toBeGreaterThan(0);
    expect(await client.call('n1', 'next', null, { timeoutMs: 1000 })).toBe(8);
  });
});
