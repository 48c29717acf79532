/** Every event of a run, next to its diagram; and what the chosen one changed, caused, and depended on. */

import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { countWhile } from '../../sim/check/collections.ts';
import type { TraceEvent } from '../../sim/engine/index.ts';
import { traceEventText } from '../words/events.ts';
import type { PageRun } from './data.ts';
import { EventDetails } from './details.tsx';
import { Lanes } from './lanes.tsx';
import { buildModel, type RunModel } from './model.ts';
import { Named, seconds } from './text.tsx';
import { type DiagramArrow, fateOf, marksOf } from './trace.ts';

const rowHeight = 24;
/** Rows drawn above and below the visible ones. */
const rowsAround = 12;
/** Arrows of messages that arrive this many rows below the window are drawn, too. */
const rowsAhead = 200;

const kinds = {
  faults: {
    title: 'Faults and crashes',
    types: ['fault', 'heal', 'recovery', 'kill', 'boot', 'halt', 'pause', 'resume', 'disk error'],
  },
  operations: { title: 'Operations', types: ['operation'] },
  log: { title: 'Log', types: ['log', 'fact', 'statement', 'expiry', 'push'] },
  messages: { title: 'Messages', types: ['deliver', 'lost', 'duplicated', 'held', 'reset'] },
  others: { title: 'Timers and disks', types: ['timer', 'timeout', 'disk', 'socket'] },
} satisfies Readonly<Record<string, { title: string; types: readonly TraceEvent['type'][] }>>;
type Kind = keyof typeof kinds;

interface Filter {
  readonly kinds: ReadonlySet<Kind>;
  /** The machine whose events are shown; empty for all machines. */
  readonly host: string;
  readonly text: string;
}

export interface EventsViewProps {
  readonly run: PageRun;
  readonly event: number | undefined;
  readonly onSelect: (event: number) => void;
}

export function EventsView({ run, event, onSelect }: EventsViewProps) {
  const recorded = run.run;
  if (recorded === undefined) return null;
  return <Events key={recorded.fingerprint} {...{ run, event, onSelect }} model={buildModel(recorded)} />;
}

function Events({ run, event, onSelect, model }: EventsViewProps & { readonly model: RunModel }) {
  const [filter, setFilter] = useState<Filter>({
    kinds: new Set<Kind>(['faults', 'operations', 'log', 'messages']),
    host: '',
    text: '',
  });
  const [isPinned, setPinned] = useState(false);
  const rows = useMemo(() => filtered(model, filter), [model, filter]);
  const violationSeq = useMemo(() => {
    const last = run.counterexample?.steps.at(-1);
    return last?.type === 'violation' ? model.index.lastAt(last.atUs) : model.trace.length - 1;
  }, [run, model]);
  const chosen = event ?? violationSeq;
  const row = rowOf(rows, chosen);
  const related = useMemo(() => (isPinned ? model.causality(chosen) : undefined), [model, isPinned, chosen]);
  const move = (to: number) => {
    const seq = rows[Math.max(0, Math.min(rows.length - 1, to))];
    if (seq !== undefined) onSelect(seq);
  };
  const onKey = ({ key, target, ctrlKey, metaKey, altKey }: KeyboardEvent): boolean => {
    if (ctrlKey || metaKey || altKey || (target instanceof HTMLInputElement && target.type !== 'checkbox'))
      return false;
    if (target instanceof HTMLSelectElement) return false;
    const steps: Readonly<Record<string, number>> = {
      j: 1,
      ArrowDown: 1,
      k: -1,
      ArrowUp: -1,
      PageDown: 20,
      PageUp: -20,
      Home: -rows.length,
      End: rows.length,
    };
    const step = steps[key];
    if (step !== undefined) move(row + step);
    else if (key === 'v') onSelect(violationSeq);
    else if (key === 'p') setPinned(!isPinned);
    else return false;
    return true;
  };
  // A later effect would leave a moment in which a key still moves on from the previous event.
  useLayoutEffect(() => {
    const listen = (pressed: KeyboardEvent) => {
      if (onKey(pressed)) pressed.preventDefault();
    };
    addEventListener('keydown', listen);
    return () => removeEventListener('keydown', listen);
  });
  return (
    <div class="split">
      <section aria-label="Events">
        <h1 class="unseen">Every event</h1>
        <FilterBar {...{ filter, setFilter, model }} count={rows.length} />
        <List {...{ model, rows, row, related, onSelect }} />
        <p class="keys">
          <kbd>j</kbd> <kbd>k</kbd> next and previous event · <kbd>p</kbd> what influenced it · <kbd>v</kbd>{' '}
          the violation
        </p>
      </section>
      <EventDetails {...{ model, onSelect, isPinned }} seq={chosen} onPin={() => setPinned(!isPinned)} />
    </div>
  );
}

function filtered({ trace }: RunModel, { kinds: chosen, host, text }: Filter): number[] {
  const types = new Set<string>([...chosen].flatMap((kind) => kinds[kind].types));
  const wanted = text.trim().toLowerCase();
  const rows: number[] = [];
  for (const event of trace) {
    if (!types.has(event.type)) continue;
    if (host !== '' && !hostsOf(event).includes(host)) continue;
    if (wanted !== '' && !traceEventText(event).toLowerCase().includes(wanted)) continue;
    rows.push(event.seq);
  }
  return rows;
}

function hostsOf(event: TraceEvent): readonly string[] {
  if ('from' in event) return [event.from, event.to];
  return event.host === undefined ? ('hosts' in event ? event.hosts : event.core) : [event.host];
}

/** The row of an event, or of the next one that is shown. */
function rowOf(rows: readonly number[], seq: number): number {
  const before = countWhile(rows, (row) => row < seq);
  return Math.min(before, rows.length - 1);
}

/** The row of an event, or the place between two rows if it is hidden. */
function placeOf(rows: readonly number[], seq: number): number {
  const row = rowOf(rows, seq);
  return rows[row] === seq ? row : row - 0.5;
}

function FilterBar({
  filter,
  setFilter,
  model,
  count,
}: {
  readonly filter: Filter;
  readonly setFilter: (filter: Filter) => void;
  readonly model: RunModel;
  readonly count: number;
}) {
  const toggle = (kind: Kind) => {
    const chosen = new Set(filter.kinds);
    if (!chosen.delete(kind)) chosen.add(kind);
    setFilter({ ...filter, kinds: chosen });
  };
  return (
    <div class="filter">
      {(Object.keys(kinds) as Kind[]).map((kind) => (
        <label key={kind}>
          <input type="checkbox" checked={filter.kinds.has(kind)} onChange={() => toggle(kind)} />
          {kinds[kind].title}
        </label>
      ))}
      <select
        aria-label="Machine"
        value={filter.host}
        onChange={({ currentTarget }) => setFilter({ ...filter, host: currentTarget.value })}
      >
        <option value="">all machines</option>
        {model.lanes.map((host) => (
          <option key={host}>{host}</option>
        ))}
      </select>
      <input
        type="search"
        placeholder="Search"
        aria-label="Search"
        value={filter.text}
        onInput={({ currentTarget }) => setFilter({ ...filter, text: currentTarget.value })}
      />
      <output>{count === 1 ? '1 event' : `${count} events`}</output>
    </div>
  );
}

interface ListProps {
  readonly model: RunModel;
  readonly rows: readonly number[];
  readonly row: number;
  readonly related: ReturnType<RunModel['causality']> | undefined;
  readonly onSelect: (event: number) => void;
}

/** Only the visible rows exist. */
function List({ model, rows, row, related, onSelect }: ListProps) {
  const box = useRef<HTMLDivElement>(null);
  const [view, setView] = useState({ top: 0, height: 600, width: 800 });
  useEffect(() => {
    const element = box.current;
    if (element === null) return;
    const measure = () =>
      setView({ top: element.scrollTop, height: element.clientHeight, width: element.clientWidth });
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    element.addEventListener('scroll', measure, { passive: true });
    return () => {
      observer.disconnect();
      element.removeEventListener('scroll', measure);
    };
  }, []);
  useEffect(() => {
    const element = box.current;
    if (element === null) return;
    const top = row * rowHeight;
    const { scrollTop, clientHeight } = element;
    const isVisible = top >= scrollTop + rowHeight && top + 2 * rowHeight <= scrollTop + clientHeight;
    if (!isVisible) element.scrollTop = top - clientHeight / 2;
  }, [row, rows]);
  const first = Math.max(0, Math.floor(view.top / rowHeight) - rowsAround);
  const last = Math.min(rows.length, Math.ceil((view.top + view.height) / rowHeight) + rowsAround);
  const shown = rows.slice(first, last);
  // On narrow screens, the sentences need the space more.
  const lanesShare = view.width < 560 ? 0.25 : 0.45;
  const laneWidth = Math.max(12, Math.min(46, (lanesShare * view.width) / model.lanes.length));
  const isRelated = ({ event }: TraceEvent) =>
    related === undefined || related.past.has(event) || related.future.has(event);
  const y = (position: number) => (position - first + 0.5) * rowHeight;
  return (
    <div class="eventlist" style={{ '--lanes-width': `${laneWidth * model.lanes.length}px` }}>
      <div class="event names" aria-hidden="true">
        <span />
        <span class="hosts">
          {model.lanes.map((host) => (
            <b key={host} style={{ width: `${laneWidth}px` }}>
              {host}
            </b>
          ))}
        </span>
      </div>
      <div
        ref={box}
        class="scroll"
        role="listbox"
        aria-label="Events in chronological order"
        tabIndex={0}
        aria-activedescendant={rows.length === 0 ? undefined : `event-${rows[row]}`}
      >
        <div style={{ height: `${rows.length * rowHeight}px` }} role="presentation">
          <div class="window" style={{ top: `${first * rowHeight}px` }} role="presentation">
            <Lanes
              lanes={model.lanes}
              laneWidth={laneWidth}
              height={shown.length * rowHeight}
              y={y}
              marks={shown.flatMap((seq, index) => {
                const event = model.trace[seq]!;
                const isFaint = !isRelated(event);
                return marksOf(event).map((mark) => ({ ...mark, moment: first + index, isFaint }));
              })}
              arrows={arrowsIn(model, rows, first, last)}
              stretches={stretchesIn(model, rows, first, last)}
            />
            {shown.map((seq, index) => {
              const event = model.trace[seq]!;
              const isChosen = first + index === row;
              return (
                // biome-ignore lint/a11y/useKeyWithClickEvents: the view listens to the keyboard
                // biome-ignore lint/a11y/useFocusableInteractive: the list has the focus
                <div
                  key={seq}
                  id={`event-${seq}`}
                  role="option"
                  aria-selected={isChosen}
                  aria-posinset={first + index + 1}
                  aria-setsize={rows.length}
                  class={`event${isRelated(event) ? '' : ' unrelated'}`}
                  onClick={() => onSelect(seq)}
                >
                  <time>{seconds(event.atUs)}</time>
                  <span class="hosts" />
                  <span class="what">
                    {event.host !== undefined && !('from' in event && event.type !== 'deliver') && (
                      <b>{event.host} </b>
                    )}
                    <Named text={traceEventText(event)} names={model.lanes} />
                  </span>
                </div>
              );
            })}
          </div>
        </div>
      </div>
    </div>
  );
}

/** The messages that cross the rows from `first` to `last`. */
function arrowsIn(model: RunModel, rows: readonly number[], first: number, last: number): DiagramArrow[] {
  return rows.slice(first, last + rowsAhead).flatMap((seq, index) => {
    const event = model.trace[seq]!;
    if (event.type !== 'deliver' && event.type !== 'lost' && event.type !== 'duplicated') return [];
    const sent = placeOf(rows, model.index.sendingOf(event));
    if (sent > last) return [];
    const { message, from, to } = event;
    return [
      {
        message,
        from: { host: from, moment: sent },
        to: { host: to, moment: first + index },
        ...fateOf(event, model.index),
      },
    ];
  });
}

function stretchesIn({ stretches }: RunModel, rows: readonly number[], first: number, last: number) {
  const [fromSeq, toSeq] = [rows[first] ?? 0, rows[last - 1] ?? 0];
  return stretches
    .filter((stretch) => stretch.fromSeq <= toSeq && stretch.toSeq >= fromSeq)
    .map((stretch) => ({
      ...stretch,
      from: stretch.fromSeq < fromSeq ? first - 0.5 : rowOf(rows, stretch.fromSeq),
      to: stretch.toSeq > toSeq ? last - 0.5 : rowOf(rows, stretch.toSeq),
    }));
}
