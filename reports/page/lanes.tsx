/** Draws a space-time diagram: time runs downwards, and every machine has a lane. */
import type { ComponentChildren } from 'preact';
import { lossTexts, messageName, messageText } from '../words/messages.ts';
import type { DiagramArrow, DiagramMark, DiagramStretch, Sign } from './trace.ts';

export interface LanesProps {
  readonly lanes: readonly string[];
  readonly laneWidth: number;
  readonly height: number;
  /** The height of a moment, or of a place between two. */
  readonly y: (moment: number) => number;
  readonly marks: readonly (DiagramMark & { readonly moment: number; readonly isFaint?: boolean })[];
  readonly arrows: readonly DiagramArrow[];
  readonly stretches: readonly DiagramStretch[];
  readonly hasLabels?: boolean;
  /** What assistive technology reads; nothing if the text beside it says the same. */
  readonly label?: string;
}

const markSize = 5.5;

export function Lanes({ lanes, laneWidth, height, y, label, ...parts }: LanesProps) {
  const x = (host: string): number | undefined => {
    const lane = lanes.indexOf(host);
    return lane < 0 ? undefined : (lane + 0.5) * laneWidth;
  };
  const width = lanes.length * laneWidth;
  const downs = parts.stretches.filter(({ kind }) => kind === 'down');
  return (
    <svg
      class="lanes"
      width={width}
      height={height}
      viewBox={`0 0 ${width} ${height}`}
      role={label === undefined ? 'presentation' : 'img'}
      aria-label={label}
      aria-hidden={label === undefined}
    >
      <defs>
        <pattern id="hatch" width="5" height="5" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
          <line x1="0" y1="0" x2="0" y2="5" class="hatch" />
        </pattern>
        <marker
          id="head"
          viewBox="0 0 8 8"
          refX="7.5"
          refY="4"
          markerWidth="7"
          markerHeight="7"
          orient="auto"
        >
          <path d="M0.5 1 L7.5 4 L0.5 7" class="head" />
        </marker>
      </defs>
      {parts.stretches
        .filter(({ kind }) => kind === 'partition')
        .map((stretch) => (
          <PartitionSide key={`${stretch.host} ${stretch.from}`} {...{ stretch, x, y, laneWidth }} />
        ))}
      {lanes.map((host) => (
        <path
          key={host}
          class="lane"
          d={lanePath(
            x(host)!,
            height,
            downs.filter((down) => down.host === host),
            y,
          )}
        />
      ))}
      {parts.stretches.map((stretch) => (
        <StretchShape key={`${stretch.kind} ${stretch.host} ${stretch.from}`} {...{ stretch, x, y }} />
      ))}
      {parts.arrows.map((arrow) => (
        <Arrow
          key={`${arrow.from.host} ${arrow.from.moment} ${arrow.to.host} ${arrow.to.moment} ${arrow.message}`}
          {...{ arrow, x, y, hasLabel: parts.hasLabels === true, laneWidth }}
        />
      ))}
      {parts.marks.map(({ host, sign, moment, isFaint }) => {
        const left = x(host);
        if (left === undefined) return undefined;
        return (
          <g
            key={`${host} ${moment} ${sign}`}
            class={`mark ${sign}${isFaint ? ' faint' : ''}`}
            transform={`translate(${left} ${y(moment)})`}
          >
            <Glyph sign={sign} />
          </g>
        );
      })}
    </svg>
  );
}

/** The line of a machine, with a gap while it is down. */
function lanePath(x: number, height: number, downs: readonly DiagramStretch[], y: LanesProps['y']): string {
  const parts: string[] = [];
  let top = 0;
  for (const { from, to } of [...downs].sort((left, right) => left.from - right.from)) {
    if (y(from) > top) parts.push(`M${x} ${top}V${y(from)}`);
    top = Math.max(top, y(to));
  }
  if (top < height) parts.push(`M${x} ${top}V${height}`);
  return parts.join('');
}

type Coordinates = { readonly x: (host: string) => number | undefined; readonly y: LanesProps['y'] };

function PartitionSide({
  stretch,
  x,
  y,
  laneWidth,
}: Coordinates & { stretch: DiagramStretch; laneWidth: number }) {
  const left = x(stretch.host);
  if (left === undefined) return null;
  const top = y(stretch.from);
  const side = (stretch.side ?? 0) % 3;
  return (
    <rect
      class={`side side-${side}`}
      x={left - laneWidth / 2 + 1}
      y={top}
      width={laneWidth - 2}
      height={Math.max(0, y(stretch.to) - top)}
    />
  );
}

function StretchShape({
  stretch: { host, kind, from, to },
  x,
  y,
}: Coordinates & { stretch: DiagramStretch }) {
  const left = x(host);
  if (left === undefined || kind === 'partition' || kind === 'down') return null;
  const top = y(from);
  const height = Math.max(0, y(to) - top);
  if (kind === 'paused') {
    return <rect class="paused" x={left - 6} y={top} width="12" height={height} rx="3" fill="url(#hatch)" />;
  }
  if (kind === 'operation') {
    return <rect class="operation" x={left - 4} y={top} width="8" height={height} rx="4" />;
  }
  return <rect class="trouble" x={left - 10} y={top} width="3" height={height} rx="1.5" />;
}

/** What is written beside the answers to requests. Ordinary ones need no words. */
const failures = { reply: '', refusal: 'refused', reset: 'reset' };

/** How far a lost message gets. */
const lostAt = 0.62;

/** A message from a machine to itself swings out to the right of its lane. */
const loopPath = (x: number, startY: number, endY: number): string =>
  `M${x} ${startY}C${x + 28} ${startY} ${x + 28} ${endY} ${x + markSize} ${endY}`;

function Arrow({
  arrow: { from, to, message, contents = {}, answer, fate, why },
  x,
  y,
  hasLabel,
  laneWidth,
}: Coordinates & { arrow: DiagramArrow; hasLabel: boolean; laneWidth: number }) {
  const [startX, endX] = [x(from.host), x(to.host)];
  if (startX === undefined || endX === undefined) return null;
  const startY = y(from.moment);
  // What a link does at once has no moment of arrival.
  const endY = from.moment === to.moment ? startY + 16 : y(to.moment);
  const isWhole = fate !== 'lost' && from.moment !== to.moment;
  const part = isWhole ? 1 : lostAt;
  const direction = Math.sign(endX - startX);
  const length = Math.hypot(endX - startX, endY - startY) || 1;
  // The head ends at the edge of a mark.
  const short = isWhole ? markSize / length : 0;
  const tipX = startX + (endX - startX) * (part - short);
  const tipY = startY + (endY - startY) * (part - short);
  const isLabelled =
    hasLabel && answer !== 'reply' && Math.abs(endX - startX) >= laneWidth * 0.9 && laneWidth >= 56;
  const title = `${messageText(message, contents)} from ${from.host} to ${to.host}${why === undefined ? '' : ` ${lossTexts[why]}`}`;
  return (
    <g class={`arrow ${fate}`}>
      <title>{title}</title>
      {from.host === to.host && isWhole ? (
        <path class="loop" d={loopPath(startX, startY, endY)} marker-end="url(#head)" />
      ) : (
        <line
          x1={startX}
          y1={startY}
          x2={tipX}
          y2={tipY}
          {...(fate === 'lost' ? {} : { 'marker-end': 'url(#head)' })}
        />
      )}
      {fate === 'lost' && <path class="cross" d={`M${tipX - 4} ${tipY - 4}l8 8m0 -8l-8 8`} />}
      {isLabelled && (
        <text
          x={startX + (direction * laneWidth) / 2}
          y={
            startY +
            ((endY - startY) * laneWidth) / 2 / Math.abs(endX - startX) +
            (answer === undefined ? -4 : 12)
          }
        >
          {answer === undefined ? shortened(messageName(message, contents), laneWidth) : failures[answer]}
        </text>
      )}
    </g>
  );
}

/** Cut to the width of a lane. */
function shortened(name: string, width: number): string {
  const shownName = name.replace(/^operate$/, 'request');
  const most = Math.floor(width / 5.6);
  return shownName.length <= most ? shownName : `${shownName.slice(0, most - 1)}…`;
}

/** Every sign has a shape of its own, so that colour is never the only difference. */
export function Glyph({ sign }: { readonly sign: Sign }): ComponentChildren {
  switch (sign) {
    case 'call':
      return <circle r="4" class="open" />;
    case 'answer':
      return <circle r="4.5" class="full" />;
    case 'refused':
      return (
        <>
          <circle r="5" class="open" />
          <path d="M-3 3L3 -3" />
        </>
      );
    case 'unknown':
      return (
        <>
          <circle r="6.5" class="open" />
          <text class="letter" y="3.5">
            ?
          </text>
        </>
      );
    case 'kill':
      return <path d="M-5 -5L5 5M5 -5L-5 5" class="thick" />;
    case 'boot':
      return <path d="M-5 4L0 -5L5 4Z" class="full" />;
    case 'pause':
      return <path d="M-2.5 -5V5M2.5 -5V5" class="thick" />;
    case 'resume':
      return <path d="M-3.5 -5L5 0L-3.5 5Z" class="full" />;
    case 'fault':
      return <path d="M1.5 -7L-4.5 1H0L-1.5 7L4.5 -1H0Z" class="full" />;
    case 'heal':
      return <path d="M-5 0L-1.5 4L5 -4" class="thick" />;
    case 'log':
      return <rect x="-3.5" y="-3.5" width="7" height="7" rx="1.5" class="full" />;
    case 'event':
      return <circle r="2" class="full" />;
    case 'violation':
      return (
        <>
          <circle r="8.5" class="full" />
          <path d="M0 -4.5V1M0 3.8V4" class="inside" />
        </>
      );
  }
}
