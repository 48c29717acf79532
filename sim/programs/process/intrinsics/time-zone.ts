/** Time zones. V8 has one for the whole real process, so those of simulated ones are computed with `Intl`. */

// Captured at load, because guards replace them during a run.
const { DateTimeFormat } = Intl;

const dayMs = 86_400_000;
const realName = new DateTimeFormat().resolvedOptions().timeZone;

export class TimeZone {
  /** The name of the zone in the IANA database. */
  readonly name: string;
  /** Whether this is also the zone of the real process, which V8 uses anyway. */
  readonly isReal: boolean;
  readonly #formats = new Map<'long' | 'longOffset', Intl.DateTimeFormat>();

  constructor(name: string) {
    this.name = name;
    this.isReal = name === realName;
  }

  /** How far local time is ahead at an instant. */
  offsetMs(utcMs: number): number {
    if (this.name === 'UTC' || !(Math.abs(utcMs) <= 1e8 * dayMs)) return 0;
    const [, sign, hours = 0, minutes = 0, seconds = 0] =
      /([+-])(\d+):(\d+)(?::(\d+))?/.exec(this.#named('longOffset', utcMs)) ?? [];
    return (sign === '-' ? -1000 : 1000) * (3600 * Number(hours) + 60 * Number(minutes) + Number(seconds));
  }

  /** The instant of a local time. One that is repeated or skipped has the offset from before the change (ECMA-262, §21.4.1.26). */
  instantOf(localMs: number): number {
    const offsets = [localMs - dayMs, localMs + dayMs].map((ms) => this.offsetMs(ms));
    return localMs - (offsets.find((offset) => this.offsetMs(localMs - offset) === offset) ?? offsets[0]!);
  }

  /** As in `Date.prototype.toString`: `GMT+0900 (Japan Standard Time)`. */
  describe(utcMs: number): string {
    const minutes = Math.trunc(this.offsetMs(utcMs) / 60_000);
    const digits = String(100 * Math.floor(Math.abs(minutes) / 60) + (Math.abs(minutes) % 60)).padStart(
      4,
      '0',
    );
    return `GMT${minutes < 0 ? '-' : '+'}${digits} (${this.#named('long', utcMs)})`;
  }

  #named(timeZoneName: 'long' | 'longOffset', utcMs: number): string {
    const format =
      this.#formats.get(timeZoneName) ?? new DateTimeFormat('en-US', { timeZone: this.name, timeZoneName });
    this.#formats.set(timeZoneName, format);
    return format.formatToParts(utcMs).find(({ type }) => type === 'timeZoneName')!.value;
  }
}

const zones = new Map<string, TimeZone>();

/** @param variable the value of `TZ`; what is not the name of a zone means UTC */
export function timeZoneOf(variable = 'UTC'): TimeZone {
  if (!zones.has(variable)) zones.set(variable, new TimeZone(canonical(variable.replace(/^:/, ''))));
  return zones.get(variable)!;
}

function canonical(timeZone: string): string {
  try {
    return new DateTimeFormat('en-US', { timeZone }).resolvedOptions().timeZone;
  } catch {
    return 'UTC';
  }
}
