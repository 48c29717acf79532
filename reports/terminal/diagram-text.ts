/** Draws a space-time diagram for terminals: a column for each machine, time downwards, and words at the right. */
import type { CounterexampleStep, SourceLocation } from '../../sim/engine/index.ts';
import type { Arrow, ConditionSpan, Diagram, Mark } from '../diagram.ts';
import { moment } from '../numbers.ts';
import { type Style, wrapped } from '../style.ts';
import { arrowText, markText } from '../words/diagram.ts';
import { codeLinesOf, packageRelativeText, withCodeLines } from '../words/locations.ts';
import { messageName } from '../words/messages.ts';
import { type Exchange, exchangeText, isImplied } from '../words/slice.ts';

const columnsDefault = 100;
/** The words at the right get at least this many columns. */
const wordsMin = 24;
const gapMin = 3;
const gapUsual = 6;
/** With more lanes than `manyLanes`, a slice needs the room for its words. */
const gapNarrow = 4;
const manyLanes = 4;
const gapMax = 10;
/** The labels that connect the two parts of an arrow. They are reused when they run out. */
const labels = '123456789abcdefghijklmnpqrstuvwyz';

type Sign = keyof typeof signs;

/** Every sign with its replacement for terminals that only show ASCII. */
const signs = {
  up: ['│', '|'],
  busy: ['┃', '|'],
  paused: ['░', '#'],
  'cut off': ['┊', ':'],
  down: [' ', ' '],
  line: ['─', '-'],
  slow: ['╌', '~'],
  rule: ['┄', '.'],
  right: ['▶', '>'],
  left: ['◀', '<'],
  loop: ['↺', '@'],
  end: ['✕', 'x'],
  event: ['●', '*'],
  start: ['○', 'o'],
} as const;

/** One line, or several if its words are long. */
interface Row {
  readonly event: number;
  readonly atUs: number;
  /** The arrows of the row, from one machine to one or more others. */
  readonly arrows: readonly Arrow[];
  readonly mark?: Mark;
  /** An arrow whose line continues in another row, because something happened in between. */
  readonly part?: 'departure' | 'arrival';
  /** The whole arrow is drawn where it arrives, rather than where it leaves. */
  readonly isAtArrival?: true;
  /** In a causal slice: the exchange that the arrows stand for. It may share its row with the call or the end of an operation. */
  readonly exchange?: Exchange;
}

/** Cuts a name to a width. If another name begins in the same way, it keeps its last two characters, which tell it from that peer. */
function abbreviated(name: string, width: number, names: readonly string[]): string {
  const start = name.slice(0, width);
  const isAmbiguous = start !== name && names.some((other) => other !== name && other.startsWith(start));
  return isAmbiguous ? name.slice(0, Math.max(0, width - 2)) + name.slice(-2) : start;
}

/** The two columns before the time of a step. */
export const marginOf = (isSuspect: boolean, { palette, isAscii }: Style): string =>
  isSuspect ? `${palette.bad(signs.right[isAscii ? 1 : 0])} ` : '  ';

/** The lines of the diagram, without the violation. Empty if nothing but the violation is to be seen. */
export function diagramLines(
  diagram: Diagram,
  style: Style,
  suspects: ReadonlySet<CounterexampleStep> = new Set(),
): string[] {
  const columns = style.columns ?? columnsDefault;
  const isSlice = diagram.marks.some(({ type }) => type === 'exchange');
  const rows = isSlice ? rowsOfSlice(diagram) : rowsOf(diagram);
  if (rows.length === 0) return [];
  const timeWidth = Math.max(...rows.map(({ atUs }) => moment(atUs).length));
  const room = columns - timeWidth - wordsMin - 6;
  const lanes = fitting(diagram, Math.max(2, Math.floor(room / gapMin)));
  // The last name may be longer than its column.
  const longest = Math.max(...lanes.slice(0, -1).map(({ length }) => length));
  const gap = Math.min(
    gapMax,
    Math.max(lanes.length > manyLanes && isSlice ? gapNarrow : gapUsual, longest + 1),
    Math.floor(room / lanes.length),
  );
  const canvas = new Canvas(diagram, lanes, gap, style);
  const { faint } = style.palette;
  const indent = 2 + timeWidth + 2 + lanes.length * gap + 1;
  const names = lanes
    .map((lane, at) => (at === lanes.length - 1 ? lane : abbreviated(lane, gap - 1, lanes).padEnd(gap)))
    .join('');
  const lines = [`${' '.repeat(timeWidth + 4)}${style.palette.strong(names.trimEnd())}`];
  let before = '';
  const named = new Set<string>();
  for (const row of rows) {
    const shown = row.arrows.every(({ from, to }) => lanes.includes(from) && lanes.includes(to));
    if (!shown && row.mark === undefined && !isSlice) continue;
    const time = moment(row.atUs);
    const painted = (words: string, paint: (text: string) => string): string[] =>
      wrapped(
        style.isAscii ? words.replaceAll('→', '->').replaceAll('…', '...') : words,
        indent,
        indent,
        columns,
      )
        .split('\n')
        .map((line) => paint(line.trimStart()));
    const about = shown && !isSlice ? arrowWords(row, diagram) : undefined;
    const isLost = row.arrows.length > 0 && row.arrows.every(({ lost }) => lost !== undefined);
    const paint = row.mark ? paintOf(row.mark, diagram, style) : isLost ? style.palette.bad : faint;
    const words = isSlice
      ? withCodeLines(wordsOfSlice(row, shown), newCodeLines(row, named))
      : row.mark && markText(row.mark);
    const [first = '', ...more] = [
      ...(words === undefined ? [] : painted(words, paint)),
      ...(about === undefined ? [] : painted(about, isLost ? style.palette.bad : faint)),
    ];
    const at = faint((time === before ? '' : time).padStart(timeWidth));
    const margin = marginOf(row.exchange !== undefined && suspects.has(row.exchange), style);
    lines.push(`${margin}${at}  ${canvas.row(shown ? row : { ...row, arrows: [] })} ${first}`);
    for (const rest of more) lines.push(`  ${' '.repeat(timeWidth)}  ${canvas.lanes(row.atUs)} ${rest}`);
    before = time;
  }
  const left = diagram.lanes.filter((lane) => !lanes.includes(lane));
  if (left.length > 0) lines.push(faint(`  not shown: ${left.join(', ')}`));
  return [...lines, ...legend(diagram, lanes, canvas, style)];
}

/** The text for a row's messages. Undefined if the row's mark, or another row, already says the same. */
function arrowWords({ mark, arrows: [arrow], part }: Row, { arrows }: Diagram): string | undefined {
  if (arrow === undefined) return undefined;
  if (part === 'departure') {
    return mark === undefined ? `${messageName(arrow.message, arrow.contents)} to ${arrow.to} …` : undefined;
  }
  if (mark?.type !== 'call' && mark?.type !== 'return') return arrowText(arrow);
  const { client, callUs = 0, returnUs } = mark.operation;
  const requests = arrows.filter(
    ({ from, sent }) =>
      from === client && sent.atUs >= callUs && sent.atUs < (returnUs ?? Number.POSITIVE_INFINITY),
  );
  const isPlain = requests.length <= 1 && !(arrow.lost || arrow.isLate || arrow.isCopy);
  return isPlain ? undefined : arrowText(arrow);
}

/** @param isDrawn whether all machines of the row have lanes */
function wordsOfSlice({ mark, exchange }: Row, isDrawn: boolean): string {
  const isSilent = exchange === undefined || (mark !== undefined && isImplied(exchange));
  return [...(mark ? [markText(mark)] : []), ...(isSilent ? [] : [exchangeText(exchange, !isDrawn)])].join(
    '; ',
  );
}

/**
 * The room beside the lanes is scarce, so each line of code is only named once.
 * @param named those of the earlier rows, to which these are added
 */
function newCodeLines({ mark, exchange }: Row, named: Set<string>): SourceLocation[] {
  const step = exchange ?? (mark?.type === 'event' ? mark.step : undefined);
  const places = (step ? codeLinesOf(step) : []).filter((place) => !named.has(packageRelativeText(place)));
  for (const place of places) named.add(packageRelativeText(place));
  return places;
}

/** A row for each step. An operation shares its rows with its first request and its last answer, and needs only one if nothing else happens. */
function rowsOfSlice({ marks }: Diagram): Row[] {
  const rows: Row[] = [];
  for (const mark of marks) {
    const { event, atUs } = mark;
    const last = rows.at(-1);
    if (mark.type === 'exchange') {
      const { arrows, step: exchange } = mark;
      const isOfCall =
        last?.mark?.type === 'call' &&
        last.exchange === undefined &&
        exchange.requests[0]?.sent.event === last.event;
      if (isOfCall && exchange.requests.every(({ isLate }) => !isLate))
        rows[rows.length - 1] = { ...last, arrows, exchange };
      else rows.push({ event, atUs, arrows, exchange });
    } else if (mark.type === 'return' && last?.exchange?.answers.some(({ ended }) => ended.event === event)) {
      const isOwn =
        last.mark === undefined || (last.mark.type === 'call' && last.mark.operation === mark.operation);
      if (isOwn) rows[rows.length - 1] = { ...last, event, atUs, mark };
      else rows.push({ event, atUs, arrows: [], mark });
    } else if (
      mark.type === 'return' &&
      last?.mark?.type === 'call' &&
      last.mark.operation === mark.operation &&
      !last.exchange
    )
      rows[rows.length - 1] = { event, atUs, arrows: [], mark };
    else if (mark.type !== 'violation') rows.push({ event, atUs, arrows: [], mark });
  }
  return rows;
}

function paintOf(mark: Mark, { marks }: Diagram, { palette }: Style) {
  const same = (text: string): string => text;
  switch (mark.type) {
    case 'violation':
      return palette.bad;
    case 'event':
      return ['kill', 'halt', 'fault'].includes(mark.step.event.type) ? palette.bad : same;
    case 'exchange':
    case 'local':
      return same;
    default: {
      const last = marks.at(-1);
      const evidence = last?.type === 'violation' ? last.step.violation.about.operations : [];
      return evidence?.includes(mark.operation) ? palette.strong : same;
    }
  }
}

/** The lanes with the most arrows, if not all fit. */
function fitting({ lanes, arrows, marks }: Diagram, most: number): readonly string[] {
  if (lanes.length <= most) return lanes;
  const weight = (lane: string): number =>
    arrows.filter(({ from, to }) => from === lane || to === lane).length +
    3 * marks.filter(({ hosts }) => hosts.includes(lane)).length;
  const kept = [...lanes].sort((left, right) => weight(right) - weight(left)).slice(0, most);
  return lanes.filter((lane) => kept.includes(lane));
}

function rowsOf({ marks, arrows }: Diagram): Row[] {
  const shown = marks.filter(({ type }) => type !== 'violation');
  const rows: Row[] = shown.map((mark) => ({ event: mark.event, atUs: mark.atUs, arrows: [], mark }));
  const overtaken = new Set(arrows.filter((arrow) => isOvertaken(arrow, shown, arrows)));
  for (const broadcast of broadcasts(arrows, overtaken)) {
    const [{ from, sent }] = broadcast;
    const isSplit = overtaken.has(broadcast[0]);
    if (isSplit && isSenderIdle(broadcast[0], shown, arrows)) {
      rows.push({ ...broadcast[0].ended, arrows: broadcast, isAtArrival: true });
      continue;
    }
    const part = isSplit ? ({ part: 'departure' } as const) : {};
    // What a machine did and sent in one step is one row.
    const at = rows.findIndex(
      ({ event, mark, arrows }) =>
        event === sent.event && arrows.length === 0 && mark?.hosts.includes(from) === true,
    );
    if (at >= 0) rows[at] = { ...rows[at]!, arrows: broadcast, ...part };
    else rows.push({ ...sent, arrows: broadcast, ...part });
    if (isSplit) rows.push({ ...broadcast[0].ended, arrows: broadcast, part: 'arrival' });
  }
  // Within one event, what a message caused comes after the message.
  const rank = ({ part, isAtArrival }: Row) => (part === 'arrival' || isAtArrival ? 0 : 1);
  return joined(rows.sort((left, right) => left.event - right.event || rank(left) - rank(right)));
}

/** Equal messages that a machine sent to several others in one step, and with the same fate. */
function broadcasts(
  arrows: readonly Arrow[],
  overtaken: ReadonlySet<Arrow>,
): (readonly [Arrow, ...Arrow[]])[] {
  const groups = new Map<string, [Arrow, ...Arrow[]]>();
  for (const arrow of arrows) {
    const { from, message, contents, sent, lost, isLate, isCopy, to } = arrow;
    const isAlone = isLate || isCopy || overtaken.has(arrow);
    const key = JSON.stringify([
      from,
      message,
      contents,
      sent.event,
      lost,
      isAlone && [to, arrow.ended.event],
    ]);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [arrow]);
    else group.push(arrow);
  }
  return [...groups.values()];
}

/** Whether the receiver did something else, as far as the diagram shows, while the message was under way. */
function isOvertaken(
  { to, sent, ended, lost }: Arrow,
  marks: readonly Mark[],
  arrows: readonly Arrow[],
): boolean {
  const isBetween = ({ event }: { readonly event: number }) => event > sent.event && event < ended.event;
  if (lost !== undefined) return false;
  return (
    marks.some((mark) => mark.hosts.includes(to) && isBetween(mark)) ||
    arrows.some(
      (other) => (other.from === to && isBetween(other.sent)) || (other.to === to && isBetween(other.ended)),
    )
  );
}

/** Whether the diagram shows no other activity of the sender while its message is in flight. */
function isSenderIdle(arrow: Arrow, marks: readonly Mark[], arrows: readonly Arrow[]): boolean {
  const { from, sent, ended } = arrow;
  const isDuring = ({ event }: { readonly event: number }) => event >= sent.event && event <= ended.event;
  // An incoming arrow drawn above this one would look like its cause. That matters less for a reply, whose cause is obvious.
  const isApproaching = (other: Arrow) =>
    other.ended.event > sent.event &&
    (arrow.answer === undefined ? other.sent : other.ended).event <= ended.event;
  const isInvolved = (other: Arrow) =>
    (other.from === from && isDuring(other.sent)) || (other.to === from && isApproaching(other));
  return (
    !marks.some((mark) => mark.hosts.includes(from) && isDuring(mark)) &&
    !arrows.some((other) => other !== arrow && isInvolved(other))
  );
}

/** Merges the immediate effect of a message into the message's own row. */
function joined(rows: readonly Row[]): Row[] {
  const result: Row[] = [];
  for (const row of rows) {
    const last = result.at(-1);
    const [arrow, ...others] = last?.arrows ?? [];
    const isCaused =
      last !== undefined &&
      arrow !== undefined &&
      others.length === 0 &&
      last.mark === undefined &&
      last.part !== 'departure' &&
      row.arrows.length === 0 &&
      arrow.ended.event === row.event &&
      row.mark?.hosts.includes(arrow.to) === true;
    if (isCaused)
      result[result.length - 1] = { ...last, atUs: row.atUs, ...(row.mark && { mark: row.mark }) };
    else result.push(row);
  }
  return result;
}

class Canvas {
  readonly #spans: readonly ConditionSpan[];
  readonly #lanes: readonly string[];
  readonly #gap: number;
  readonly #style: Style;
  /** Arrows that continue in another row, in the order of their numbers. */
  readonly #split: Arrow[] = [];

  constructor({ spans }: Diagram, lanes: readonly string[], gap: number, style: Style) {
    this.#spans = spans;
    this.#lanes = lanes;
    this.#gap = gap;
    this.#style = style;
  }

  sign = (name: Sign): string => signs[name][this.#style.isAscii ? 1 : 0];

  /** The lanes alone. */
  lanes = (atUs: number): string => this.#cells(atUs).join('');

  row({ atUs, arrows, mark, part }: Row): string {
    const { palette } = this.#style;
    const cells = this.#cells(atUs);
    if (mark !== undefined && mark.hosts.length === 0) {
      const rule = palette.faint(this.sign('rule'));
      return cells.map((cell, at) => (at % this.#gap === 0 ? cell : rule)).join('');
    }
    for (const arrow of [...arrows].sort((left, right) => this.#distance(right) - this.#distance(left))) {
      this.#draw(cells, arrow, part);
    }
    // The line of an answer has covered the tip of its request.
    for (const arrow of part === undefined ? arrows : []) cells[this.#tipAt(arrow)] = this.#tip(arrow);
    const type =
      mark?.type === 'event' ? mark.step.event.type : mark?.type === 'local' ? mark.step.type : mark?.type;
    const sign =
      type === 'kill' || type === 'halt'
        ? palette.bad(this.sign('end'))
        : this.sign(type === 'boot' || type === 'restart' || type === 'call' ? 'start' : 'event');
    for (const host of mark?.hosts ?? []) {
      const at = this.#lanes.indexOf(host);
      if (at >= 0) cells[at * this.#gap] = sign;
    }
    return cells.join('');
  }

  #cells(atUs: number): string[] {
    const { faint } = this.#style.palette;
    return this.#lanes.flatMap((lane) => {
      const covering = this.#spans.filter(
        ({ host, fromUs, untilUs }) => host === lane && fromUs <= atUs && atUs < untilUs,
      );
      const is = (['down', 'paused', 'cut off', 'busy'] as const).find((name) =>
        covering.some((span) => span.is === name),
      );
      const line = this.sign(is ?? 'up');
      return [is === 'busy' ? line : faint(line), ...Array<string>(this.#gap - 1).fill(' ')];
    });
  }

  #distance = ({ from, to }: Arrow): number => Math.abs(this.#lanes.indexOf(from) - this.#lanes.indexOf(to));

  #draw(cells: string[], arrow: Arrow, part: Row['part']): void {
    if (arrow.from === arrow.to) return;
    const start = this.#lanes.indexOf(arrow.from) * this.#gap;
    const end = this.#lanes.indexOf(arrow.to) * this.#gap;
    const step = end > start ? 1 : -1;
    const { palette } = this.#style;
    const line = this.sign(arrow.isLate || arrow.isCopy ? 'slow' : 'line');
    const tipAt = this.#tipAt(arrow);
    if (part !== undefined && !this.#split.includes(arrow)) this.#split.push(arrow);
    const number = labels.charAt(this.#split.indexOf(arrow) % labels.length);
    if (part === 'departure') {
      cells[start + step] = line;
      cells[start + 2 * step] = palette.strong(number);
      return;
    }
    const first = part === 'arrival' ? tipAt - step : start + step;
    for (let at = first; at !== tipAt; at += step) cells[at] = line;
    if (part === 'arrival') cells[first] = palette.strong(number);
    cells[tipAt] = this.#tip(arrow);
  }

  #tip({ from, to, lost }: Arrow): string {
    if (lost !== undefined) return this.#style.palette.bad(this.sign('end'));
    if (from === to) return this.sign('loop');
    return this.sign(this.#lanes.indexOf(to) > this.#lanes.indexOf(from) ? 'right' : 'left');
  }

  /** A lost message does not touch the lane of its receiver. */
  #tipAt({ from, to, lost }: Arrow): number {
    const [start, end] = [this.#lanes.indexOf(from), this.#lanes.indexOf(to)];
    if (start === end) return end * this.#gap + 1;
    return end * this.#gap - Math.sign(end - start) * (lost !== undefined && this.#gap > gapMin ? 2 : 1);
  }
}

/** Explains the signs that are not self-evident, if they occur. */
function legend({ spans }: Diagram, lanes: readonly string[], canvas: Canvas, { palette }: Style): string[] {
  const known = (['paused', 'cut off'] as const).filter((name) =>
    spans.some(({ is, host }) => is === name && lanes.includes(host)),
  );
  if (known.length === 0) return [];
  return [palette.faint(`  ${known.map((name) => `${canvas.sign(name)} ${name}`).join('   ')}`)];
}
