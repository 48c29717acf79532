/** What happens to the robust mutexes of a thread that ends while it holds them. See get_robust_list(2). */
import { unlessItFails } from '../abi/errors.ts';
import { ints } from '../abi/structs.ts';
import type { Futexes } from '../scheduling/futexes.ts';
import type { AddressSpace } from './address-space.ts';

const [FUTEX_WAITERS, FUTEX_OWNER_DIED, FUTEX_TID_MASK, ROBUST_LIST_LIMIT] = [
  1 << 31,
  1 << 30,
  0x3fffffff,
  2048,
];

export function releaseRobustMutexes(
  {
    id,
    space,
    robustListAt,
  }: { readonly id: number; readonly space: AddressSpace; readonly robustListAt: number },
  futexes: Futexes,
): void {
  const memory = space.managed;
  if (robustListAt === 0) return;
  unlessItFails(() => {
    let entry = memory.long(robustListAt);
    for (let count = 0; entry !== robustListAt && count < ROBUST_LIST_LIMIT; count += 1) {
      const at = entry + memory.long(robustListAt + 8);
      const word = memory.int(at);
      if ((word & FUTEX_TID_MASK) === id) {
        memory.write(at, ints((word & FUTEX_WAITERS) | FUTEX_OWNER_DIED));
        futexes.wake(space.futexKey(at, false), 1);
      }
      entry = memory.long(entry);
    }
  });
}
