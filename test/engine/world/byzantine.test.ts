import { describe, expect, test } from 'vitest';
import * as shape from '../../../protocols/building-blocks/shape.ts';
import { Faults } from '../../../sim/engine/world/faults/faults.ts';
import type { FaultOf } from '../../../sim/engine/world/spec.ts';
import type { World } from '../../../sim/engine/world/world.ts';
import { type LooseHost, ms, recorder, run, serversOf, worldOf } from './fixture.ts';

const startUs = 50 * ms;

interface Heard {
  readonly kind: string;
  readonly round: number;
  readonly item: string;
  readonly seen?: readonly number[];
}

/** Every millisecond n1 proposes another item to all others, and then votes for it. */
async function proposals(
  fault: Partial<FaultOf<'byzantine'>>,
  then: (world: World, faults: Faults) => void = () => {},
) {
  const heard: Record<string, Heard[]> = { n2: [], n3: [] };
  const program = (host: LooseHost) => {
    host.accept({ propose: shape.object({ mark: shape.number }) } as never);
    for (const kind of ['propose', 'vote']) {
      host.on(kind, (request) => void heard[host.id]!.push({ kind, ...request }));
    }
    if (host.id !== 'n1') return;
    for (let round = 0; round < 100; round += 1) {
      host.clock.after(round, () => {
        for (const to of ['n2', 'n3']) {
          host.send(to, 'propose', { round, item: `item ${round}`, mark: round });
          host.send(to, 'vote', { round, item: `item ${round}`, mark: `done ${round}`, seen: [round] });
        }
      });
    }
  };
  const { observer, errors } = recorder();
  const latency = { dist: 'constant', valueUs: 5 * ms } as const;
  const world = worldOf({ servers: serversOf(3, program), network: { latency }, observer });
  const faults = new Faults(world);
  let started: ReturnType<Faults['start']>;
  world.at(startUs, () => {
    started = faults.start({ kind: 'byzantine', targets: ['n1'], ...fault }, { label: 'fault 1' });
    then(world, faults);
  });
  await run(world);
  const altered = (host: string) => heard[host]!.filter(({ round, item }) => item !== `item ${round}`);
  return { heard, altered, started: started!, errors };
}

describe('a Byzantine host', () => {
  test('sends some hosts other values, the same ones in all kinds of messages', async () => {
    const { heard, altered, started } = await proposals({ deceived: ['n3'], fields: ['item'] });
    expect(altered('n2')).toEqual([]);
    expect(altered('n3').length).toBeGreaterThan(50);
    const itemsIn = (kind: string) =>
      new Map(heard.n3!.filter((entry) => entry.kind === kind).map(({ round, item }) => [round, item]));
    expect(itemsIn('vote')).toEqual(itemsIn('propose'));
    for (const { round, item } of altered('n3')) expect(Number(item.slice(5))).toBeLessThan(round);
    expect(started.tookEffect()).toBe(true);
  });

  test('denies what it did, with empty lists', async () => {
    const { heard } = await proposals({ deceived: ['n3'], fields: ['seen'] });
    const denials = (host: string) => heard[host]!.filter(({ seen }) => seen?.length === 0);
    expect(denials('n2')).toEqual([]);
    expect(denials('n3')).not.toEqual([]);
  });

  test('deceives half of the others, and alters some fields, unless the fault says which', async () => {
    const { started } = await proposals({});
    expect(started.line.fault).toMatchObject({ deceived: [expect.stringMatching(/n[23]/)] });
  });

  test('is honest again after the fault, and among the recovery core', async () => {
    const fault = { deceived: ['n3'], fields: ['item'] };
    const isLate = ({ round }: Heard) => round > 70;
    const ended = await proposals(fault, (world, faults) => world.at(70 * ms, () => faults.endAll()));
    expect(ended.altered('n3').length).toBeGreaterThan(10);
    expect(ended.altered('n3').filter(isLate)).toEqual([]);
    const healed = await proposals(fault, (world, faults) =>
      world.at(70 * ms, () => faults.heal(['n1', 'n3'].map((id) => world.machine(id)))),
    );
    expect(healed.altered('n3').filter(isLate)).toEqual([]);
  });

  test('is to blame for requests without the declared shape, not the program', async () => {
    const { errors, heard } = await proposals({ deceived: ['n3'], fields: ['mark'] });
    expect(errors).toEqual([]);
    // The first rounds may arrive before the receiver has booted.
    const countAt = (host: string) => heard[host]!.filter(({ round }) => round >= 10).length;
    expect(countAt('n2')).toBe(180);
    expect(countAt('n3')).toBeLessThan(180);
  });
});
