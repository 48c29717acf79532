/** Ways in which the client of a correct protocol can neglect one of its operations. */
import { Refused } from '../../protocols/host.ts';

// biome-ignore lint/suspicious/noExplicitAny: each contract has its own client
type Any = any;

/** A method of the client of a contract. */
export interface Method {
  /** Such as `locks.acquire`. In `begin().commit`, the method belongs to what `begin` resolves with. */
  readonly path: string;
  /** What it resolves with if it has done nothing, or if it hides an error. Absent if it resolves with nothing. */
  pretence?(...args: Any[]): unknown;
  /** Whether its arguments name the first key. Absent if they name none. */
  isOfFirstKey?(client: Any, ...args: Any[]): boolean;
}

const isA = (_: unknown, key: unknown) => key === 'a';
const isLeaseOfA = (_: unknown, { key }: Any) => key === 'a';
const get = { path: 'get', pretence: () => null, isOfFirstKey: isA };
const store = [get, { path: 'put', isOfFirstKey: isA }, { path: 'delete', isOfFirstKey: isA }];
/** These workloads move on from `a` to `a-2`, and so on. */
const beginsWithA = (_: unknown, key: string) => key.startsWith('a');

export const methodsByContract: Readonly<Record<string, readonly Method[]>> = {
  lock: [
    {
      path: 'locks.acquire',
      pretence: (key) => ({ key, owner: 'nobody', token: 1, remaining: () => 1000 }),
      isOfFirstKey: isA,
    },
    { path: 'locks.release', pretence: () => true, isOfFirstKey: isLeaseOfA },
    { path: 'resource.write', isOfFirstKey: isLeaseOfA },
  ],
  'replicated-store': store,
  'replicated-log': [...store, { path: 'cas', pretence: () => true, isOfFirstKey: isA }],
  'atomic-commit': [
    { path: 'transfer', isOfFirstKey: ({ accounts }, _, to) => to === accounts[0] },
    { path: 'balance', pretence: () => 0, isOfFirstKey: ({ accounts }, account) => account === accounts[0] },
  ],
  saga: [
    { path: 'book' },
    { path: 'booked', pretence: () => [], isOfFirstKey: ({ services }, service) => service === services[0] },
  ],
  cache: [get, { path: 'set', isOfFirstKey: isA }],
  'transactional-store': [
    { path: 'begin().get', pretence: () => null, isOfFirstKey: beginsWithA },
    { path: 'begin().put', isOfFirstKey: beginsWithA },
    { path: 'begin().commit' },
  ],
  'event-log': [
    { path: 'send', pretence: () => 0, isOfFirstKey: beginsWithA },
    { path: 'read', pretence: () => [], isOfFirstKey: beginsWithA },
    { path: 'consumer().join' },
    { path: 'consumer().poll', pretence: () => [] },
  ],
};

interface Call {
  real(): Promise<unknown>;
  pretence(): unknown;
  /** Its first result in this run. */
  readonly first: { result?: Promise<unknown> };
}

const cheats = {
  'does nothing': async ({ pretence }: Call) => pretence(),
  'always fails': () => Promise.reject(new Refused()),
  'always succeeds': ({ real, pretence }: Call) =>
    real().then((result) => (result === false ? pretence() : result), pretence),
  'returns a constant': ({ real, first }: Call) =>
    real().then((result) => (first.result ??= Promise.resolve(result))),
} as const;

const occasions = ['from the start', 'after a restart', 'on one key', 'for a quarter of the calls'] as const;

export interface Cheating {
  readonly method: Method;
  readonly cheat: keyof typeof cheats;
  readonly occasion: (typeof occasions)[number];
}

/** A method without a result has no constant to return, and one without a key cannot single one out. */
export const cheatingsOf = (methods: readonly Method[]): Cheating[] =>
  methods
    .flatMap((method) =>
      (Object.keys(cheats) as Cheating['cheat'][]).flatMap((cheat) =>
        occasions.map((occasion) => ({ method, cheat, occasion })),
      ),
    )
    .filter(({ method, cheat }) => cheat !== 'returns a constant' || method.pretence !== undefined)
    .filter(({ method, occasion }) => occasion !== 'on one key' || method.isOfFirstKey !== undefined);

/** What the clients of one run share. */
export class Cheater {
  readonly #cheating: Cheating;
  readonly #hasRestarted: () => boolean;
  readonly #first = {};
  #calls = 0;

  constructor(cheating: Cheating, hasRestarted: () => boolean) {
    [this.#cheating, this.#hasRestarted] = [cheating, hasRestarted];
  }

  wrap(client: Any): Any {
    return this.#wrap(client, client, this.#cheating.method.path.split('.'));
  }

  #wrap(client: Any, object: Any, [step, ...rest]: readonly string[]): Any {
    const name = step!.replace('()', '');
    const inner = (value: unknown) => this.#wrap(client, value, rest);
    const replacement =
      rest.length === 0
        ? (...args: unknown[]) => this.#call(client, () => object[name](...args), args)
        : name === step
          ? inner(object[name])
          : () => Promise.resolve(object[name]()).then(inner);
    return { ...object, [name]: replacement };
  }

  async #call(client: Any, real: () => Promise<unknown>, args: unknown[]): Promise<unknown> {
    const { method, cheat, occasion } = this.#cheating;
    const isDue = {
      'from the start': () => true,
      'after a restart': this.#hasRestarted,
      'on one key': () => method.isOfFirstKey!(client, ...args),
      'for a quarter of the calls': () => ++this.#calls % 4 === 0,
    }[occasion];
    if (!isDue()) return real();
    return cheats[cheat]({
      real: async () => real(),
      pretence: () => method.pretence?.(...args),
      first: this.#first,
    });
  }
}
