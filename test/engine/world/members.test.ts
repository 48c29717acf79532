/** Membership changes: what the operator requests, and what is known of the outcome. */
import { expect, test } from 'vitest';
import { type Host, Refused, TimedOut } from '../../../protocols/host.ts';
import { Choices } from '../../../sim/engine/kernel/choices.ts';
import { limitsDefault } from '../../../sim/engine/kernel/loop.ts';
import { chooseCore } from '../../../sim/engine/world/faults/core.ts';
import { Faults } from '../../../sim/engine/world/faults/faults.ts';
import { Membership } from '../../../sim/engine/world/machines/membership.ts';
import type { Fault } from '../../../sim/engine/world/spec.ts';
import { World } from '../../../sim/engine/world/world.ts';
import { makePump } from '../../../sim/sandbox/guards/pump.ts';

const constant = (valueUs: number) => ({ dist: 'constant', valueUs }) as const;

/** Runs four servers, two spare ones and an operator, whose requests `answer` handles. */
async function play(
  answer: (change: string, host: Host<never>) => Promise<void>,
  script: (stage: { world: World; faults: Faults; membership: Membership }) => void,
  seed = 'members',
) {
  const asked: string[] = [];
  const membership = new Membership(['n1', 'n2', 'n3', 'n4']);
  const library = (host: Host<never>) => {
    const ask = (change: string) => {
      asked.push(change);
      return answer(change, host);
    };
    return {
      add: (id: string) => ask(`add ${id}`),
      addLearner: (id: string) => ask(`addLearner ${id}`),
      remove: (id: string) => ask(`remove ${id}`),
    };
  };
  const idle = () => {};
  const world = World.build(
    {
      network: {
        latency: constant(1000),
        loss: [0, 1],
        duplicate: [0, 1],
        links: [],
        reorder: { odds: [0, 1], by: constant(0) },
      },
      clocks: { skewUs: 0 },
      disk: { read: constant(1), write: constant(1), sync: constant(1) },
      ties: 'random',
      limits: { ...limitsDefault, virtualUs: 5_000_000 },
    },
    [
      ...['n1', 'n2', 'n3', 'n4'].map((id) => ({ id, program: idle, role: 'server' as const })),
      ...['n5', 'n6'].map((id) => ({ id, program: idle, role: 'spare' as const })),
      { id: 'c1', program: idle, role: 'client' },
      { id: 'o1', program: membership.program(library), role: 'operator' },
    ],
    new Choices(seed),
    {},
    membership,
  );
  const faults = new Faults(world);
  script({ world, faults, membership });
  await world.run(await makePump());
  return { asked, membership, world, faults };
}

const done = () => Promise.resolve();
const add = { kind: 'members', change: 'add', servers: ['n5'] } as const satisfies Fault;
const at = (world: World, atMs: number, task: () => void) => world.at(atMs * 1000, task);

test('a spare server runs, but is not a peer of the others', async () => {
  const { world } = await play(done, () => {});
  expect(world.servers).toEqual(['n1', 'n2', 'n3', 'n4']);
  expect(world.serverMachines.map(({ id }) => id)).toEqual(['n1', 'n2', 'n3', 'n4', 'n5', 'n6']);
  expect(world.machine('n6').up).toBe(true);
});

test('the fault took effect when the cluster has confirmed the change', async () => {
  const touched: (boolean | undefined)[] = [];
  const { asked, membership } = await play(
    (_, host) => host.clock.sleep(100),
    ({ world, faults }) =>
      at(world, 100, () => {
        const active = faults.start(add, { label: 'x' });
        at(world, 150, () => touched.push(active?.tookEffect()));
        at(world, 300, () => touched.push(active?.tookEffect()));
      }),
  );
  expect(asked).toEqual(['add n5']);
  expect(touched).toEqual([false, true]);
  expect(membership.possible).toEqual([['n1', 'n2', 'n3', 'n4', 'n5']]);
});

test('a replaced server leaves after the new one has joined', async () => {
  const { asked } = await play(done, ({ world, faults }) =>
    at(world, 100, () => {
      faults.start({ kind: 'members', change: 'replace', targets: ['n2'] }, { label: 'x' });
    }),
  );
  expect(asked).toHaveLength(2);
  expect(asked[0]).toMatch(/^add n[56]$/);
  expect(asked[1]).toBe('remove n2');
});

test('after the safety phase, the operator goes on with the change that it has begun, unless some servers stay cut off', async () => {
  let failures = 0;
  const failing = async () => {
    failures += 1;
    throw failures % 2 === 0 ? new Refused() : new TimedOut();
  };
  const askedWith = async (isAllHealed: boolean) => {
    const { asked, world } = await play(failing, ({ world, faults, membership }) => {
      at(world, 100, () => void faults.start(add, { label: 'x' }));
      at(world, 1000, () => membership.end(isAllHealed));
    });
    return { asked: asked.length, state: world.machine('o1').state() };
  };
  const cutOff = await askedWith(false);
  expect(cutOff.asked).toBeGreaterThan(5);
  expect(cutOff.asked).toBeLessThan(30);
  expect(cutOff.state).toMatchObject({ unconfirmed: null });
  const reached = await askedWith(true);
  expect(reached.asked).toBeGreaterThan(50);
  expect(reached.state).toMatchObject({ unconfirmed: [{ change: 'add', server: 'n5' }] });
});

test('an operator who is killed goes on after the restart', async () => {
  let isStuck = true;
  const { asked } = await play(
    () => (isStuck ? new Promise(() => {}) : Promise.resolve()),
    ({ world, faults }) => {
      at(world, 100, () => void faults.start(add, { label: 'x' }));
      at(world, 200, () => {
        isStuck = false;
        world.machine('o1').kill('keep');
        world.restart(world.machine('o1'));
      });
    },
  );
  expect(asked).toEqual(['add n5', 'add n5']);
});

test('an operator without a reply tries the next change as well, and several configurations are possible', async () => {
  const { asked, membership, world } = await play(
    () => Promise.reject(new TimedOut()),
    ({ world, faults }) =>
      at(world, 100, () => {
        faults.start({ ...add, servers: ['n5', 'n6'] }, { label: 'x' });
      }),
  );
  expect(asked.slice(0, 4)).toEqual(['add n5', 'add n6', 'add n5', 'add n6']);
  expect(membership.possible.map((members) => members.length)).toEqual([4, 5, 5, 6]);
  const core = chooseCore(world, 'majority').map(({ id }) => id);
  expect(core).toContain('o1');
  for (const members of membership.possible) {
    expect(members.filter((id) => core.includes(id)).length).toBeGreaterThan(members.length / 2);
  }
});

test('if a majority must stay up, the cluster never gets smaller than at the start', async () => {
  const remove = { kind: 'members', change: 'remove', targets: ['n1', 'n2'] } as const satisfies Fault;
  const { asked } = await play(done, ({ world, faults }) => {
    at(world, 100, () => expect(faults.start(remove, { label: 'x', downMax: 1 })).toBeUndefined());
    at(world, 200, () => void faults.start(add, { label: 'y', downMax: 1 }));
    at(world, 300, () => void faults.start(remove, { label: 'z', downMax: 1 }));
  });
  expect(asked).toEqual(['add n5', 'remove n1']);
});

test('the choice of spare servers depends on the seed only', async () => {
  const draw = { kind: 'members', change: 'add', servers: 'one-spare' } as const satisfies Fault;
  const once = async (seed: string) => {
    const { asked, world } = await play(
      done,
      ({ world, faults }) => at(world, 100, () => void faults.start(draw, { label: 'x' })),
      seed,
    );
    return [...asked, world.fingerprint.hex()];
  };
  expect(await once('1')).toEqual(await once('1'));
  const joined = await Promise.all(
    Array.from({ length: 16 }, async (_, seed) => (await once(String(seed)))[0]),
  );
  expect(new Set(joined)).toEqual(new Set(['add n5', 'add n6']));
});

test('a learner is no member, and can be promoted or removed', async () => {
  const learn = (server: string): Fault => ({ kind: 'members', change: 'addLearner', servers: [server] });
  const { asked, membership } = await play(done, ({ world, faults, membership }) => {
    at(world, 100, () => void faults.start(learn('n5'), { label: 'x' }));
    at(world, 200, () => void faults.start(learn('n6'), { label: 'y' }));
    at(world, 300, () => expect(membership.planned).toHaveLength(4));
    at(world, 400, () => void faults.start(add, { label: 'z' }));
    at(
      world,
      500,
      () => void faults.start({ kind: 'members', change: 'remove', targets: ['n6'] }, { label: 'w' }),
    );
  });
  expect(asked).toEqual(['addLearner n5', 'addLearner n6', 'add n5', 'remove n6']);
  expect(membership.planned).toEqual(['n1', 'n2', 'n3', 'n4', 'n5']);
  expect(membership.learners).toEqual([]);
});
