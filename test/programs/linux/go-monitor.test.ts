import { expect, test } from 'vitest';
import { callNumbers } from '../../../sim/programs/linux/abi/numbers.ts';
import { GoMonitor } from '../../../sim/programs/linux/scheduling/go-monitor.ts';

const [inRuntime, inLibrary] = [0x470000, 0x200000000000];
const asked = { untilNs: 20_000 };

test.each([
  ['futex', inRuntime + 500, false],
  ['epoll_pwait', inLibrary, false],
  ['fdatasync', inRuntime + 500, true],
  ['futex', inLibrary, true],
])("a thread that blocks in %s at %d wakes Go's monitor: %s", (name, address, wakes) => {
  const monitor = new GoMonitor(2, inRuntime);
  const sleep = monitor.sleep(asked, 0);
  expect(sleep.untilNs).toBe(200e6);
  monitor.noteBlocked(3, { kind: callNumbers[name]!, address });
  expect([sleep.attempt!(), monitor.sleep(asked, 0).untilNs]).toEqual(
    wakes ? [0, 20_000] : [undefined, 200e6],
  );
  monitor.noteWoken(3);
  expect(monitor.sleep(asked, 0).untilNs).toBe(200e6);
});

test("a thousand system calls wake Go's monitor, although no thread blocks", () => {
  const monitor = new GoMonitor(2, inRuntime);
  const sleep = monitor.sleep(asked, 0);
  const results: unknown[] = [];
  sleep.on![0]!.listeners.add(() => void results.push(sleep.attempt!()));
  for (let call = 1; call < 1000; call += 1) monitor.countCall();
  expect(results).toEqual([]);
  monitor.countCall();
  expect(results).toEqual([0]);
  expect(monitor.sleep(asked, 0).attempt!()).toBeUndefined();
});
