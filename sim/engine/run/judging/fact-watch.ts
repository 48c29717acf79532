/** Passes the facts that machines report to the readers of the checks that need them. */
import type { Observation } from '../../../check/index.ts';
import type { FactReader, NearMissRule } from '../../scenario/catalogue/facts.ts';
import type { ReportedFact, Reports } from '../../world/machines/reports.ts';

type NearMissListener = (name: string, host: string) => void;

/** Runs one fact reader, which turns the facts that machines report into a state for checks, and keeps its result for the last turn. */
export class FactSource {
  /**
   * What the reader's checks get to see of the last turn. Undefined if they should skip that turn, as they do before the reader's first
   * fact.
   */
  observation: Observation | undefined;
  /** What the reader has last returned. Unlike the state of the observation, it stays when a machine goes down. */
  latest: unknown;
  readonly #ids: ReadonlySet<string>;
  readonly #read: ReturnType<FactReader['start']>;
  readonly #skipsRepeats: boolean;
  readonly #nearMisses: readonly NearMissRule[];
  #watchers: ReturnType<NearMissRule['start']>[] | undefined;
  /** Reused for all turns. */
  #reused: { -readonly [Field in keyof Observation]: Observation[Field] } | undefined;

  constructor(reader: FactReader) {
    this.#ids = new Set(reader.kinds.map(({ id }) => id));
    this.#read = reader.start();
    this.#skipsRepeats = reader.skipsRepeats === true;
    this.#nearMisses = reader.nearMisses ?? [];
  }

  /** @param hasNews whether any of the reports is not a repeat */
  take(reports: readonly ReportedFact[], hasNews: boolean, exposed: Observation): void {
    this.observation = undefined;
    if (!hasNews && exposed.up && (this.#skipsRepeats || this.#reused === undefined)) return;
    const wanted = reports.filter(({ kind }) => this.#ids.has(kind.id));
    if (this.#reused === undefined && wanted.length === 0) return;
    this.#reused ??= { ...exposed };
    const reused = this.#reused;
    if (exposed.up) this.latest = this.#read(wanted, exposed);
    reused.seq = exposed.seq;
    reused.atUs = exposed.atUs;
    reused.host = exposed.host;
    reused.incarnation = exposed.incarnation;
    reused.up = exposed.up;
    reused.stalled = exposed.stalled;
    reused.activity = exposed.activity;
    reused.state = exposed.up ? this.latest : undefined;
    this.observation = reused;
  }

  /** Tells the listener of each near miss that the last turn has led to. */
  findNearMisses(listener: NearMissListener): void {
    const { observation } = this;
    if (observation === undefined) return;
    this.#watchers ??= this.#nearMisses.map((nearMiss) => nearMiss.start());
    for (let at = 0; at < this.#watchers.length; at++)
      if (this.#watchers[at]!.enters(observation)) listener(this.#nearMisses[at]!.name, observation.host);
  }
}

export class FactWatch {
  /** The ids of the kinds of facts that have been reported. */
  readonly reported = new Set<string>();
  /** Is called when the facts show a state from which one more fault could break a guarantee. If unset, such states are not looked for. */
  onNearMiss: NearMissListener | undefined;
  readonly #sources = new Map<FactReader, FactSource>();

  /** Whether any check reads facts. */
  get hasReaders(): boolean {
    return this.#sources.size > 0;
  }

  /** The names of the contracts that are read. */
  get contracts(): string[] {
    return [...this.#sources.keys()].flatMap(({ kinds }) => kinds.map(({ contract }) => contract));
  }

  sourceOf(reader: FactReader): FactSource {
    if (!this.#sources.has(reader)) this.#sources.set(reader, new FactSource(reader));
    return this.#sources.get(reader)!;
  }

  /** Updates the observations of all sources after a turn of a machine. */
  read(reporter: Pick<Reports, 'take'> | undefined, exposed: Observation): void {
    if (!this.hasReaders) return;
    const reports = reporter?.take() ?? [];
    let hasNews = false;
    for (const { kind, isRepeat } of reports) {
      if (isRepeat) continue;
      hasNews = true;
      this.reported.add(kind.id);
    }
    for (const source of this.#sources.values()) {
      source.take(reports, hasNews, exposed);
      if (this.onNearMiss !== undefined) source.findNearMisses(this.onNearMiss);
    }
  }
}
