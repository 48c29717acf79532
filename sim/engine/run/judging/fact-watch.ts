/** Passes the facts that machines report to the readers of the checks that need them. */
import type { Observation } from '../../../check/index.ts';
import type { FactReader } from '../../scenario/catalogue/facts.ts';
import type { Reports } from '../../world/machines/reports.ts';

/** What one reader has made of the last turn. */
export class FactSource {
  /** Undefined until the reader has had a fact, so that a check costs nothing if nobody reports to it. Reused for all turns. */
  observation: { -readonly [Field in keyof Observation]: Observation[Field] } | undefined;
  /** What the reader has last returned. Unlike the state of the observation, it stays when a machine goes down. */
  latest: unknown;
  readonly ids: ReadonlySet<string>;
  readonly read: ReturnType<FactReader['start']>;

  constructor(reader: FactReader) {
    this.ids = new Set(reader.kinds.map(({ id }) => id));
    this.read = reader.start();
  }
}

export class FactWatch {
  /** The ids of the kinds of facts that have been reported. */
  readonly reported = new Set<string>();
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
    for (const { kind } of reports) this.reported.add(kind.id);
    if (this.reported.size === 0) return;
    for (const source of this.#sources.values()) {
      const wanted = reports.filter(({ kind }) => source.ids.has(kind.id));
      if (source.observation === undefined && wanted.length === 0) continue;
      source.observation = Object.assign(source.observation ?? {}, exposed);
      if (exposed.up) source.latest = source.read(wanted, exposed);
      source.observation.state = exposed.up ? source.latest : undefined;
    }
  }
}
