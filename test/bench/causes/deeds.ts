/** What each machine has done in each of its turns, in a form in which two runs can be compared. */
import { getOrCreate } from '../../../sim/check/collections.ts';
import { textOf } from '../../../sim/engine/explain/values.ts';
import type { Outcome } from '../../../sim/engine/index.ts';

export type DeedKind = `${'sends' | 'logs' | 'reports'} ${string}` | 'operation' | 'state' | 'files';

interface Deed {
  readonly kind: DeedKind;
  readonly details: string;
}

export interface TurnWithDeeds {
  readonly event: number;
  readonly host: string;
  readonly atUs: number;
  /** The message that has started it, or else the type of its first event. */
  readonly start: string;
  readonly deeds: Deed[];
}

/** A turn, and how it differs from the same turn of the correct code. */
export interface Deviation {
  readonly turn: TurnWithDeeds;
  readonly wrong: readonly Deed[];
  readonly omitted: readonly Deed[];
}

export function turnsOf({ record }: Outcome, untilUs = Number.POSITIVE_INFINITY): TurnWithDeeds[] {
  const turns = new Map<string, TurnWithDeeds>();
  const turnAt = ({ event, host, atUs }: Pick<TurnWithDeeds, 'event' | 'host' | 'atUs'>, start = '') =>
    getOrCreate(turns, `${event} ${host}`, (): TurnWithDeeds => ({ event, host, atUs, start, deeds: [] }));
  for (const event of record!.trace) {
    if (event.host === undefined || event.atUs > untilUs) continue;
    if (event.type === 'deliver' || event.type === 'lost') {
      const details = `to ${event.to} (${event.role}) ${textOf(event.body)}`;
      turns.get(`${event.sentIn} ${event.from}`)?.deeds.push({ kind: `sends ${event.message}`, details });
    }
    if (event.type === 'deliver') turnAt(event, `${event.message} from ${event.from} ${textOf(event.body)}`);
    if ('role' in event) continue;
    const { deeds } = turnAt(event, event.type);
    if (event.type === 'log') deeds.push({ kind: `logs ${event.name}`, details: textOf(event.fields) });
    if (event.type === 'fact')
      deeds.push({ kind: `reports ${event.fact.type}`, details: textOf(event.fact) });
    if (event.type === 'operation')
      deeds.push({ kind: 'operation', details: `${event.stage} ${event.f} ${textOf(event.value)}` });
  }
  for (const change of record!.states) {
    const { fields, files } = change;
    if (Object.keys(fields ?? {}).length > 0)
      turnAt(change).deeds.push({ kind: 'state', details: textOf(fields) });
    if (files !== undefined) turnAt(change).deeds.push({ kind: 'files', details: textOf(files) });
  }
  return [...turns.values()].sort((left, right) => left.event - right.event);
}

/** Compares each turn of a faulty run with the same turn of another run. */
export function deviationsOf(faulty: Outcome, correct: Outcome): Deviation[] {
  const identityOf = ({ host, atUs, start }: TurnWithDeeds) => `${host} ${atUs} ${start}`;
  const without = (deeds: readonly Deed[], others: readonly Deed[]) =>
    deeds.filter(
      (deed) => !others.some(({ kind, details }) => kind === deed.kind && details === deed.details),
    );
  // A message is only in the trace once it has arrived, so both runs must be cut at the same time.
  const endUs = Math.min(faulty.virtualUs, correct.virtualUs);
  const twins = Map.groupBy(turnsOf(correct, endUs), identityOf);
  return turnsOf(faulty, endUs).map((turn) => {
    const expected = twins.get(identityOf(turn))?.shift()?.deeds ?? [];
    return { turn, wrong: without(turn.deeds, expected), omitted: without(expected, turn.deeds) };
  });
}
