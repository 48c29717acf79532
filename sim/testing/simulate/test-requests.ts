/** Makes the requests that a test body sends at once collide: each seed holds another one of them, after another of its accesses. */
import { hashText } from '../../engine/kernel/choices.ts';
import type { DriverContext } from '../../engine/run/driver.ts';
import { Interruptions } from '../../engine/run/drivers/interruptions.ts';
import type { Interruption } from '../../engine/scenario/interruption.ts';

/** More requests at once are a burst, which is left alone. */
const roundMax = 4;
/** Twenty seeds hold each of two requests after this many of its accesses. Further seeds go on from there, twice. */
const pointsPerCycle = 9;
/** The others do not wait any longer for the one that begins, which may be waiting for them. */
const headStartUsMax = 1_000_000;

/** What a seed does to some requests: nothing, let them take turns, or hold one of them while the others overtake it. */
export function scheduleOf(seed: string, count: number): 'free' | 'turns' | { lead: number; after: number } {
  const number = /^[1-9]\d{0,14}$/.test(seed) ? Number(seed) - 1 : hashText(seed) >>> 0;
  const cycle = 2 + count * pointsPerCycle;
  const place = (number % cycle) - 2;
  if (count < 2 || count > roundMax || place === -2) return 'free';
  const skipped = (Math.floor(number / cycle) % 3) * pointsPerCycle;
  return place === -1 ? 'turns' : { lead: place % count, after: 1 + skipped + Math.floor(place / count) };
}

export class TestRequests {
  readonly #run: DriverContext;
  readonly #note: (text: string) => void;
  #interruptions: Interruptions | undefined;
  /** The requests that the body has begun since it last had to wait. */
  #round: { count: number } | undefined;
  #sent = 0;

  constructor(run: DriverContext, note: (text: string) => void) {
    this.#note = note;
    this.#run = run;
  }

  /** @param perform sends the request. If it gets the id of an operation, the accesses of the request must be logged under that */
  async send<T>(resource: string, perform: (operation?: string) => Promise<T>): Promise<T> {
    const { world, seed } = this.#run;
    this.#round ??= { count: 0 };
    const round = this.#round;
    const index = round.count++;
    await undefined;
    this.#round = undefined;
    const schedule = scheduleOf(seed.base, round.count);
    if (schedule === 'free') return perform();

    this.#interruptions ??= new Interruptions(this.#run);
    const interruptions = this.#interruptions;
    const id = `fetch.${++this.#sent}`;
    const during = (interruption?: Interruption) => interruptions.during(id, interruption, () => perform(id));
    if (schedule === 'turns') return during({ by: 'others' });
    if (index === schedule.lead) return during({ by: 'others', after: schedule.after });
    this.#note(
      `this seed sends the request for ${resource} late, although the test has begun it together with another request`,
    );
    // By then, the one that begins has been sent.
    await undefined;
    const isLate = new Promise<void>((resolve) => world.at(world.nowUs + headStartUsMax, resolve));
    await Promise.race([interruptions.awaited, isLate]);
    return during();
  }
}
