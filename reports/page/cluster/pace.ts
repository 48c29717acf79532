/** How fast virtual time passes on the screen: slowly while messages travel, and faster while nothing moves. */
import { countWhile } from '../../../sim/check/collections.ts';
import type { Flight } from './flights.ts';
import { isCrowd } from './layout.ts';
import type { Playback } from './playback.ts';

/** The real time that a typical message takes. */
const flightMs = 800;
/** The real time that a gap between messages takes, unless it is long. */
const gapMs = 400;
const routineFactor = 2;
const frameMs = 16;
/** Virtual microseconds per real millisecond. */
const realTime = 1000;

type Span = [fromUs: number, toUs: number];

export class Pace {
  /** Virtual microseconds per real millisecond. */
  readonly #slow: number;
  readonly #fastest: number;
  readonly #notable: readonly Span[];
  readonly #busy: readonly Span[];
  readonly #endUs: number;
  /** Programs have timeouts of seconds and latencies of a millisecond, so their gaps pass in real time, however short they are. */
  readonly #gapRate: number | undefined;

  /** @param showsRoutine if not, routine messages take no time of their own */
  constructor({ flights, programs, servers, endUs }: Playback, showsRoutine: boolean) {
    // In a crowd, the pattern matters rather than the single message.
    this.#slow = (flights.latencyUs / flightMs) * (isCrowd(servers) ? 4 : 1);
    this.#fastest = Math.max(250, endUs / 120_000);
    this.#notable = spansOf(flights.all.filter(({ isRoutine }) => !isRoutine));
    this.#busy = showsRoutine ? spansOf(flights.all) : this.#notable;
    this.#gapRate = programs.isCluster && !showsRoutine ? realTime : undefined;
    this.#endUs = endUs;
  }

  /** The virtual time after some real time. It never skips the start of a message. */
  after(atUs: number, realMs: number): number {
    let nowUs = atUs;
    for (let leftMs = realMs; leftMs > 0 && nowUs < this.#endUs;) {
      const [rate, untilUs] = this.#rateAt(nowUs);
      const neededMs = (untilUs - nowUs) / rate;
      nowUs = neededMs <= leftMs ? untilUs : nowUs + leftMs * rate;
      leftMs -= neededMs;
    }
    return Math.min(nowUs, this.#endUs);
  }

  /** The virtual time that would pass in some real time, if the run went on at the pace of its end. */
  usAtEnd(realMs: number): number {
    return this.#rateAt(this.#endUs)[0] * realMs;
  }

  /** The real time that a part of the run takes. */
  realMs(fromUs: number, toUs: number): number {
    let totalMs = 0;
    for (let nowUs = fromUs; nowUs < Math.min(toUs, this.#endUs);) {
      const [rate, untilUs] = this.#rateAt(nowUs);
      totalMs += (Math.min(untilUs, toUs) - nowUs) / rate;
      nowUs = untilUs;
    }
    return Math.max(frameMs, totalMs);
  }

  #rateAt(atUs: number): [rate: number, untilUs: number] {
    const notable = this.#around(this.#notable, atUs);
    if (notable.isInside) return [this.#slow, notable.toUs];
    const busy = this.#around(this.#busy, atUs);
    const routine = this.#slow * routineFactor;
    if (busy.isInside) return [routine, Math.min(busy.toUs, notable.toUs)];
    const gapRate = this.#gapRate ?? Math.min(this.#fastest, (busy.toUs - busy.fromUs) / gapMs);
    return [Math.max(routine, gapRate), busy.toUs];
  }

  /** The span or the gap that contains a time. */
  #around(spans: readonly Span[], atUs: number) {
    const begun = countWhile(spans, ([fromUs]) => fromUs <= atUs);
    const [fromUs, toUs] = spans[begun - 1] ?? [0, 0];
    if (atUs < toUs) return { isInside: true, fromUs, toUs };
    return { isInside: false, fromUs: toUs, toUs: spans[begun]?.[0] ?? this.#endUs };
  }
}

/** The times during which any of the messages moves. */
function spansOf(flights: readonly Flight[]): Span[] {
  const spans: Span[] = [];
  for (const { sentUs, dueUs } of flights) {
    const last = spans.at(-1);
    if (last !== undefined && sentUs <= last[1]) last[1] = Math.max(last[1], dueUs);
    else spans.push([sentUs, dueUs]);
  }
  return spans;
}
