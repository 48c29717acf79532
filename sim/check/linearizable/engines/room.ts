/**
 * Makes room for refused cas: looks for another order of the blocks that has a place for more of them, by postponing
 * writes. Every order that is found this way is one of the history, but not every order can be found.
 */
import type { Blocks } from './blocks.ts';
import { type Chains, none } from './chains.ts';
import { firstAtLeast } from './order.ts';
import type { RegisterHistory } from './register-history.ts';
import type { UnplacedCas } from './unplaced.ts';

/** How many blocks or spare writes are tried to replace a value. */
const neighboursMax = 256;

export interface Room {
  readonly register: RegisterHistory;
  readonly chains: Chains;
}

/**
 * The same operations with some calls postponed, so that each unplaced cas can come before the write that is in its way, or
 * so that another write replaces that value before the unplaced cas returns. Undefined if neither is possible for one of
 * them.
 */
export function withRoom(
  { register, chains }: Room,
  blocks: Blocks,
  order: Int32Array,
  unplaced: readonly UnplacedCas[],
): Room | undefined {
  const { count, from, to, returned } = register;
  const { first, last, root } = blocks;
  const call = register.call.slice();
  const happened = chains.happened.slice();
  const forward = order.filter((block) => first[block]! < last[block]!);
  const begins = Float64Array.from(forward, (block) => first[block]!);
  /** Whether a backward block from `begin` to `end` would lie within a forward block. */
  const isCovered = (begin: number, end: number): boolean => {
    const covering = forward[firstAtLeast(begins, begin) - 1];
    return covering !== undefined && end < last[covering]!;
  };
  // Writes of unknown outcome that were never observed: they may take effect where that helps.
  const spare: number[] = [];
  for (let operation = 0; operation < count; operation++) {
    if (happened[operation] === 0 && to[operation] !== none && from[operation] === none)
      spare.push(operation);
  }

  /** Postpones a write until after an unplaced cas was called, if possible. */
  function postpone({ operation, writer, place }: UnplacedCas): boolean {
    const called = register.call[operation]!;
    const block = order[place];
    if (writer === none || block === undefined) return false;
    const isRoot = writer === root[block];
    const end = isRoot ? first[block]! : returned[writer]!;
    if (call[writer]! >= called || called > end) return false;
    const begin = isRoot ? Math.max(last[block]!, called) : called;
    if (isRoot && first[block]! >= last[block]! && isCovered(begin, end)) return false;
    call[writer] = called;
    return true;
  }

  /** Finds a write that can replace the value before an unplaced cas returns, if possible. */
  function replace({ operation, place }: UnplacedCas): boolean {
    const [called, answered, value] = [register.call[operation]!, returned[operation]!, from[operation]!];
    const block = order[place];
    const earliest = block === undefined ? called : Math.max(last[block]!, called);
    const use = (write: number): boolean => {
      happened[write] = 1;
      call[write] = Math.max(call[write]!, earliest);
      return true;
    };
    for (let near = place - 1; near >= 0 && near >= place - neighboursMax; near--) {
      const other = order[near]!;
      const write = root[other]!;
      if (write === none || first[other]! < last[other]! || to[write] === value) continue;
      const begin = Math.max(last[other]!, earliest);
      if (begin <= Math.min(first[other]!, answered) && !isCovered(begin, first[other]!)) return use(write);
    }
    for (const write of spare.slice(-neighboursMax).reverse()) {
      const begin = Math.max(register.call[write]!, earliest);
      // Within a forward block it would come too late.
      if (to[write] === value || begin > answered || isCovered(begin, begin)) continue;
      spare.splice(spare.indexOf(write), 1);
      return use(write);
    }
    return false;
  }

  for (const unplacedCas of unplaced) if (!postpone(unplacedCas) && !replace(unplacedCas)) return undefined;
  return { register: { ...register, call }, chains: { ...chains, happened } };
}
