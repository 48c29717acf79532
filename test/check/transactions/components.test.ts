import { describe, expect, test } from 'vitest';
import { components } from '../../../sim/check/transactions/components.ts';
import { type EdgeKind, GraphBuilder, rw, wr, ww } from '../../../sim/check/transactions/graph.ts';
import { StepBudget } from '../../../sim/check/transactions/step-budget.ts';
import { randomNumbers } from '../random.ts';

type Edge = readonly [from: number, to: number, kind: EdgeKind];

/** The nodes of each component that contains a cycle. */
function cyclic(nodes: number, edges: readonly Edge[], isSpaced = false, kinds = ww | wr | rw): number[][] {
  const builder = new GraphBuilder(nodes);
  for (const [from, to, kind] of edges) builder.edge(from, to, kind);
  const found = components(builder.build(), { kinds, isSpaced }, new StepBudget(1e9))!;
  return found.members.map((members) => [...members].sort((left, right) => left - right));
}

describe('components', () => {
  test('consist of nodes that reach each other; a single node is none', () => {
    const edges: Edge[] = [
      [0, 1, ww],
      [1, 2, ww],
      [2, 0, ww],
      [2, 3, ww],
      [3, 4, ww],
      [4, 3, ww],
      [5, 5, ww],
    ];
    expect(cyclic(6, edges)).toEqual([
      [3, 4],
      [0, 1, 2],
    ]);
  });
  test('follow only edges of the given kinds', () => {
    expect(
      cyclic(2, [
        [0, 1, ww],
        [1, 0, wr],
      ]),
    ).toHaveLength(1);
    expect(
      cyclic(
        2,
        [
          [0, 1, ww],
          [1, 0, wr],
        ],
        false,
        ww,
      ),
    ).toHaveLength(0);
  });
  test('need a cycle without adjacent anti-dependencies, if these must be spaced', () => {
    expect(
      cyclic(2, [
        [0, 1, rw],
        [1, 0, rw],
      ]),
    ).toHaveLength(1);
    expect(
      cyclic(
        2,
        [
          [0, 1, rw],
          [1, 0, rw],
        ],
        true,
      ),
    ).toHaveLength(0);
    expect(
      cyclic(
        2,
        [
          [0, 1, rw],
          [1, 0, wr],
        ],
        true,
      ),
    ).toHaveLength(1);
    expect(
      cyclic(
        3,
        [
          [0, 1, rw],
          [1, 2, wr],
          [2, 0, rw],
        ],
        true,
      ),
    ).toHaveLength(0);
    expect(
      cyclic(
        4,
        [
          [0, 1, rw],
          [1, 2, wr],
          [2, 3, rw],
          [3, 0, wr],
        ],
        true,
      ),
    ).toHaveLength(1);
  });
  test('agree with reachability on random graphs', () => {
    for (let seed = 0; seed < 500; seed++) {
      const random = randomNumbers(seed);
      const nodes = 2 + random(7);
      const edges = Array.from(
        { length: random(16) },
        (): Edge => [random(nodes), random(nodes), random(2) === 0 ? ww : rw],
      );
      for (const isSpaced of [false, true]) {
        // A state is a node and, if it matters, whether the last edge was an anti-dependency.
        const states = isSpaced ? nodes * 2 : nodes;
        const reaches = Array.from({ length: states }, () => new Set<number>());
        for (const [from, to, kind] of edges) {
          if (from === to) continue;
          if (!isSpaced) reaches[from]!.add(to);
          else if (kind === rw) reaches[from * 2]!.add(to * 2 + 1);
          else for (const last of [0, 1]) reaches[from * 2 + last]!.add(to * 2);
        }
        for (const [via, onward] of reaches.entries()) {
          for (const from of reaches) if (from.has(via)) for (const to of onward) from.add(to);
        }
        const onCycle = reaches.flatMap((reached, state) => (reached.has(state) ? [state] : []));
        const found = cyclic(nodes, edges, isSpaced).flat();
        expect(
          found.sort((left, right) => left - right),
          `seed ${seed}`,
        ).toEqual(onCycle);
      }
    }
  });
  test('of 200,000 nodes do not overflow the stack', () => {
    const nodes = 200_000;
    const ring = Array.from({ length: nodes }, (_, at): Edge => [at, (at + 1) % nodes, ww]);
    expect(cyclic(nodes, ring)[0]).toHaveLength(nodes);
  });
});
