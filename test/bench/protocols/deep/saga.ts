/** An orchestrator with a durable log. It retries each step a few times, and then compensates in reverse order. */
import type { OptionsOf, OptionTable, Protocol } from 'skerry';
import { sagaContract } from 'skerry/contracts';
import { type Host, Refused, TimedOut } from 'skerry/host';
import { isPlanted } from '../bug-switch.ts';
import { attempt, bugOption, openLog } from './common.ts';

type Steps = readonly (readonly [service: string, item: number])[];
type Action = { saga: string; step: number; item: number };
type Wire = {
  /** Resolves with whether the saga has completed, or with false once it is compensated. */
  book(request: { saga: string; steps: Steps }): boolean;
  reserve(request: Action): boolean;
  cancel(request: Action): null;
  booked(request: null): number[];
};

const [callMs, retryMs, bookMs, maxTries] = [1000, 500, 10_000, 3];
const timeout = { timeoutMs: callMs };
const options = {
  bug: bugOption('progress-not-synced', 'recovery-skips-doubtful-step', 'recovery-runs-once'),
} as const satisfies OptionTable;
type Options = OptionsOf<typeof options>;

/** `done` counts the steps that are known to have succeeded. The one after them may have taken effect, too. */
type Saga = {
  saga: string;
  steps: Steps;
  done: number;
  phase: 'running' | 'undoing' | 'completed' | 'undone';
};

const orchestrator =
  ({ bug }: Options) =>
  async (host: Host<Wire>) => {
    const wal = await openLog<Saga>(host);
    const results = new Map<string, Promise<boolean>>();
    function save(state: Saga) {
      wal.append(state);
      return wal.flush();
    }
    async function reserve({ saga, steps }: Saga, step: number) {
      const [service, item] = steps[step - 1]!;
      for (let tries = 0; tries < maxTries; tries++) {
        const isReserved = await attempt(host.call(service, 'reserve', { saga, step, item }, timeout));
        if (isReserved !== undefined) return isReserved;
        await host.clock.sleep(retryMs);
      }
      return false;
    }
    async function undo(state: Saga, lastStep: number) {
      for (let step = lastStep; step >= 1; step--) {
        const [service, item] = state.steps[step - 1]!;
        const cancel = () => attempt(host.call(service, 'cancel', { saga: state.saga, step, item }, timeout));
        while ((await cancel()) === undefined) await host.clock.sleep(retryMs);
      }
      await save({ ...state, phase: 'undone' });
      return false;
    }
    async function advance(state: Saga) {
      host.report(sagaContract, { type: 'begun', saga: state.saga, steps: state.steps.length });
      for (let step = state.done + 1; step <= state.steps.length; step++) {
        if (!(await reserve(state, step))) {
          const failed: Saga = { ...state, done: step - 1, phase: 'undoing' };
          await save(failed);
          return undo(failed, step);
        }
        const saved = save({ ...state, done: step });
        // The next step starts before this one is logged, so a recovery that gives up here never compensates it.
        if (!isPlanted(bug, 'progress-not-synced')) await saved;
      }
      await save({ ...state, done: state.steps.length, phase: 'completed' });
      return true;
    }
    async function resume(state: Saga) {
      if (state.phase === 'running') return advance(state);
      if (state.phase !== 'undoing') return state.phase === 'completed';
      // Recovery marks a saga as handled before it compensates, so a second crash leaves the saga half done.
      if (isPlanted(bug, 'recovery-runs-once')) await save({ ...state, phase: 'undone' });
      // Recovery compensates only the steps that are logged as done, and not the one that has timed out.
      return undo(state, isPlanted(bug, 'recovery-skips-doubtful-step') ? state.done : state.done + 1);
    }

    const recovered = new Map(wal.records.map((state) => [state.saga, state]));
    for (const [saga, state] of recovered) results.set(saga, resume(state));
    host.on('book', ({ saga, steps }) => {
      const state: Saga = { saga, steps, done: 0, phase: 'running' };
      if (!results.has(saga))
        results.set(
          saga,
          save(state).then(() => advance(state)),
        );
      return results.get(saga)!;
    });
  };

/** A tombstone marks a step that was cancelled before it took effect, so that a late request is refused. */
type Effect = Action & { type: 'done' | 'compensated' | 'tombstone' };

async function service(host: Host<Wire>) {
  const wal = await openLog<Effect>(host);
  const taken = new Set<number>();
  const states = new Map<string, Effect['type']>();
  const keyOf = ({ saga, step }: Action) => `${saga}/${step}`;
  function apply(effect: Effect) {
    states.set(keyOf(effect), effect.type);
    if (effect.type === 'done') taken.add(effect.item);
    if (effect.type === 'compensated') taken.delete(effect.item);
  }
  function report({ type, saga, step }: Effect) {
    if (type !== 'tombstone') host.report(sagaContract, { type, saga, step });
  }
  function record(effect: Effect) {
    apply(effect);
    wal.append(effect);
    void wal.flush().then(() => report(effect));
  }
  const durably = <T>(reply: T) => wal.flush().then(() => reply);
  for (const effect of wal.records) {
    apply(effect);
    report(effect);
  }

  host.on('reserve', (action) => {
    if (!states.has(keyOf(action)) && !taken.has(action.item)) record({ ...action, type: 'done' });
    return durably(states.get(keyOf(action)) === 'done');
  });
  host.on('cancel', (action) => {
    const state = states.get(keyOf(action));
    if (state === 'done') record({ ...action, type: 'compensated' });
    if (state === undefined) record({ ...action, type: 'tombstone' });
    return durably(null);
  });
  host.on('booked', () => durably([...taken]));
}

function client(host: Host<Wire>, servers: readonly string[]) {
  const name = `${host.id}.${host.random.below(2 ** 30, 'name').toString(36)}`;
  let count = 0;
  return {
    services: servers.filter((id) => id.startsWith('s')),
    items: 1000,
    booked: (at: string) => host.call(at, 'booked', null, timeout),
    async book(steps: Steps) {
      const request = { saga: `${name}.${++count}`, steps };
      const isCompleted = await attempt(host.call('o1', 'book', request, { timeoutMs: bookMs }));
      if (isCompleted === undefined) throw new TimedOut('the outcome is unknown');
      if (!isCompleted) throw new Refused('the booking was compensated');
    },
  };
}

export const protocol: Protocol = {
  name: 'orchestrated-saga',
  about: 'A saga orchestrator with a durable log, retries, timeouts and compensation.',
  guarantee: 'All steps of a booking take effect, or those that have are compensated in reverse order.',
  options,
  roles: {
    orchestrator: { prefix: 'o', count: 1, countMax: 1, program: orchestrator },
    service: { prefix: 's', count: 3, program: () => service },
  },
  clients: sagaContract.clients(client),
};
