import { expect, test } from 'vitest';
import { Recovery } from '../../../sim/engine/run/phases/recovery.ts';

test('the clients of programs slow down once they are served, until an operation fails', () => {
  let observer: { operation(client: number, stage: string): void } | undefined;
  const subscribe = (given: typeof observer) => {
    observer = given;
    return () => {
      observer = undefined;
    };
  };
  const world = {
    nowUs: 0,
    hasReplicas: true,
    machines: [],
    serverMachines: [],
    network: { retransmitsAtUs: () => 0 },
    observers: { subscribe, traceWorld() {} },
  };
  const scenario = { core: 'all', shortRunEvents: 100, recoveryUs: 5e6 };
  const recovery = new Recovery(
    world as never,
    { endAll() {}, lasting: [] } as never,
    scenario as never,
    5e6,
  );
  const thinkUsAfter = (count: number, stage: string) => {
    for (let left = count; left > 0; left -= 1) observer?.operation(0, stage);
    return recovery.thinkUsMin;
  };
  recovery.begin(5e6);
  world.nowUs = 300_000;
  expect([thinkUsAfter(3, 'fail'), thinkUsAfter(11, 'ok'), thinkUsAfter(1, 'ok')]).toEqual([0, 0, 300_000]);
  expect([thinkUsAfter(1, 'info'), thinkUsAfter(50, 'ok')]).toEqual([0, 0]);
});
