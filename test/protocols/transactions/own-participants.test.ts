/** Two-phase commit and sagas with participants, services and steps of a user, and the reasons for their failures. */
import { describe, expect } from 'vitest';
import { type Message, Refused, shape } from '../../../protocols/host.ts';
import type { CommitmentView } from '../../../protocols/transactions/commitment/view.ts';
import {
  createSaga,
  createTwoPhaseCommit,
  type ParticipantState,
  type ServiceState,
  type StepContext,
  sagaClients,
  transactionClients,
} from '../../../protocols/transactions/main.ts';
import type { OrchestratorView } from '../../../protocols/transactions/saga/orchestrator.ts';
import { simulation } from '../../results.ts';

/** Three seats. */
class Seats implements ParticipantState<{ seat: number }, number[]> {
  readonly request = shape.object({ seat: shape.count });
  #taken = new Set<number>();
  #sold = 0;

  prepare({ seat }: { seat: number }): void {
    if (seat > 2) throw new Refused(`there is no seat ${seat}`);
    if (this.#taken.has(seat)) throw new Refused(`seat ${seat} is taken`);
    this.#taken.add(seat);
  }

  commit(): void {
    this.#sold += 1;
  }

  abort({ seat }: { seat: number }): void {
    this.#taken.delete(seat);
  }

  save = () => [this.#sold, ...this.#taken];

  load([sold, ...taken]: number[]): void {
    this.#sold = sold!;
    this.#taken = new Set(taken);
  }

  view = () => ({ taken: this.#taken.size, sold: this.#sold });
}

const flights = createTwoPhaseCommit({
  name: 'flights',
  about: 'A seat on each flight, or none.',
  participants: { outbound: { state: () => new Seats() }, inbound: { state: () => new Seats() } },
});

describe('two-phase commit with participants of a user', () => {
  const options = { protocol: flights, seeds: 3, checks: ['atomic-commitment'] };

  simulation('executes all requests or none, and says who voted no, and why', options, async (sim) => {
    await sim.use(transactionClients, async ({ execute, participants }) => {
      expect(participants).toEqual(['outbound1', 'inbound1']);
      await execute({ outbound1: { seat: 1 }, inbound1: { seat: 2 } });
      const failure = execute({ outbound1: { seat: 0 }, inbound1: { seat: 2 } });
      await expect(failure).rejects.toThrow(/inbound1.*seat 2 is taken/);
    });
    // The client may hear of the abort before the participants do.
    await sim.sleep('200ms');
    await sim.use(transactionClients, ({ execute }) => execute({ outbound1: { seat: 0 } }));
    await sim.until(() => sim.exposed('outbound1')!.sold === 2);
    expect(sim.exposed('outbound1')).toMatchObject({ taken: 2 });
    expect(sim.exposed('inbound1')).toMatchObject({ taken: 1, sold: 1 });
  });

  simulation('says who did not answer', options, async (sim) => {
    sim.kill('inbound1');
    await sim.use(transactionClients, async ({ execute }) => {
      const failure = execute({ outbound1: { seat: 1 }, inbound1: { seat: 2 } });
      await expect(failure).rejects.toThrow(/inbound1 did not vote/);
    });
    // The client may hear of the abort before the other participant has voted.
    await sim.sleep('200ms');
    await sim.until(() => sim.exposed('outbound1')!.taken === 0);
  });

  simulation(
    'repeats the same calls after a crash, also from a compacted log',
    { ...options, options: { compactionRecords: 2, outcomesKept: 1 } },
    async (sim) => {
      await sim.use(transactionClients, async ({ execute }) => {
        for (const seat of [0, 1, 2]) await execute({ outbound1: { seat }, inbound1: { seat } });
      });
      await sim.sleep('1s');
      sim.kill('outbound1', { storage: 'lose-unsynced' });
      sim.restart('outbound1');
      await sim.until(() => sim.exposed<CommitmentView>('outbound1')?.role === 'participant');
      expect(sim.exposed('outbound1')).toMatchObject({ taken: 3, sold: 3, inDoubt: [] });
    },
  );
});

/** Remembers what it was asked to do, and answers with a number. Refuses `{ refuse }` with that reason. */
class Diary implements ServiceState<{ refuse?: string }, Message, readonly string[]> {
  readonly request = shape.object({ refuse: shape.optional(shape.text) });
  #entries: readonly string[] = [];

  act({ refuse }: { refuse?: string }, { step, results }: StepContext): Message {
    if (refuse !== undefined) throw new Refused(refuse);
    this.#entries = [...this.#entries, `do ${step} with ${JSON.stringify(results)}`];
    return { number: 10 * step };
  }

  compensate(_request: object, { step }: StepContext): void {
    this.#entries = [...this.#entries, `undo ${step}`];
  }

  save = () => this.#entries;

  load(entries: readonly string[]): void {
    this.#entries = entries;
  }

  view = () => ({ entries: this.#entries });
}

const errands = createSaga({
  name: 'errands',
  about: 'Steps at two services.',
  services: { near: { state: () => new Diary() }, far: { state: () => new Diary() } },
});

describe('a saga with services and steps of a user', () => {
  const options = { protocol: errands, seeds: 3, checks: ['saga-order'] };
  const near = (name: string, request: Message = {}) => ({ name, service: 'near1', request });
  const far = (name: string, request: Message = {}) => ({ name, service: 'far1', request });

  simulation('passes the results of steps to later ones and to the client', options, async (sim) => {
    const results = await sim.use(sagaClients, ({ run }) => run([near('first'), far('second')]));
    expect(results).toEqual({ first: { number: 10 }, second: { number: 20 } });
    expect(sim.exposed('far1')).toMatchObject({ entries: ['do 2 with {"first":{"number":10}}'] });
  });

  simulation('says which step failed, and why', options, async (sim) => {
    const steps = [near('quote'), far('reserve', { refuse: 'insufficient stock' })];
    const failure = sim.use(sagaClients, ({ run }) => run(steps));
    await expect(failure).rejects.toThrow('step 2, reserve: insufficient stock');
    expect(sim.exposed('near1')).toMatchObject({ entries: ['do 1 with {}', 'undo 1'] });
  });

  simulation('runs parallel steps at the same time, and compensates all of them', options, async (sim) => {
    const parallel = { ...far('b'), isParallel: true };
    await sim.use(sagaClients, ({ run }) => run([near('a'), parallel]));
    expect(sim.exposed('far1'), 'it does not know the result of the other').toMatchObject({
      entries: ['do 2 with {}'],
    });
    const failing = [near('a', { refuse: 'closed' }), parallel];
    await expect(sim.use(sagaClients, ({ run }) => run(failing))).rejects.toThrow('step 1, a: closed');
    expect(sim.exposed('far1')).toMatchObject({ entries: ['do 2 with {}', 'do 2 with {}', 'undo 2'] });
  });

  simulation('waits longer after each failed attempt, as its step says', options, async (sim) => {
    sim.kill('far1');
    const start = sim.now;
    const step = { ...far('call'), timeoutMs: 10, attempts: 4, backoffMs: 100 };
    await sim.use(sagaClients, async ({ run }) => {
      const failure = run([step]).catch((error: Error) => error.message);
      await sim.until(() => sim.exposed<OrchestratorView>('o1')?.sagas.size === 1);
      const [saga] = [...sim.exposed<OrchestratorView>('o1')!.sagas.values()];
      expect(saga).toEqual({ state: 'acting', step: 1, name: 'call' });
      await sim.until(
        () => [...sim.exposed<OrchestratorView>('o1')!.sagas.values()][0]?.state === 'compensating',
      );
      // Four attempts, and pauses of 100, 200 and 400 ms.
      expect(sim.now - start).toBeGreaterThanOrEqual(740);
      expect(sim.now - start).toBeLessThan(900);
      sim.restart('far1');
      expect(await failure).toMatch(/step 1, call: .*far1/);
      await run([far('call')]);
    });
  });
});
