/** The counterexample of a run next to its space-time diagram: every sentence stands at the height of what it describes. */
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { suspectsAmong } from '../../sim/engine/explain/suspects/suspects.ts';
import type { CounterexampleStep } from '../../sim/engine/index.ts';
import { omissionsText } from '../words/omissions.ts';
import { stepSentence } from '../words/sentences.ts';
import { suspectReasons } from '../words/suspects.ts';
import type { PageRun } from './data.ts';
import { Glyph, Lanes } from './lanes.tsx';
import { buildModel } from './model.ts';
import { type Board as BoardData, buildBoard, outlineOf } from './moments.ts';
import { StepCode } from './step-code.tsx';
import { Named, seconds } from './text.tsx';
import type { Sign } from './trace.ts';

/** The distance of a sentence's first line from the top of its row. */
const lineMiddle = 15;

interface Layout {
  readonly laneWidth: number;
  readonly height: number;
  /** The height of each moment. */
  readonly at: readonly number[];
}

export function Board({ run, onOpen }: { readonly run: PageRun; readonly onOpen: (seq: number) => void }) {
  const { run: recorded, counterexample } = run;
  const [isWide, setWide] = useState(false);
  const diagram = useMemo(() => {
    if (recorded === undefined) return undefined;
    const { steps = outlineOf(recorded), widerSteps, suspects = [] } = counterexample ?? {};
    const shown = (isWide && widerSteps) || steps;
    return buildBoard(buildModel(recorded), {
      steps: shown,
      suspects: suspectsAmong(shown, suspects),
      ...(widerSteps && { widerSteps }),
    });
  }, [recorded, counterexample, isWide]);
  if (recorded === undefined || diagram === undefined) return null;
  const canWiden = (counterexample?.widerSteps?.length ?? 0) > (counterexample?.steps.length ?? 0);
  return (
    <>
      {canWiden && (
        <p class="faint">
          {isWide
            ? 'This also shows more distant causes. '
            : 'This shows only the closest causes of the violation. '}
          <button type="button" class="plain" onClick={() => setWide(!isWide)}>
            {isWide ? 'Show less' : 'Show more'}
          </button>
        </p>
      )}
      <Drawn {...{ diagram, onOpen }} sources={run.sources} hosts={recorded.hosts.map(({ host }) => host)} />
      {suspectReasons(counterexample ?? {}).map((reason) => (
        <p key={reason}>
          <SuspectSign />
          {reason}
        </p>
      ))}
      {!isWide && counterexample?.omitted !== undefined && (
        <p class="faint">{omissionsText(counterexample)}</p>
      )}
    </>
  );
}

const SuspectSign = () => (
  <span class="suspect-sign" role="img" aria-label="Suspect:">
    ▶
  </span>
);

function Drawn({
  diagram,
  hosts,
  sources,
  onOpen,
}: {
  readonly diagram: BoardData;
  readonly hosts: readonly string[];
  readonly sources: PageRun['sources'];
  readonly onOpen: (seq: number) => void;
}) {
  const { lanes, moments, arrows, stretches, suspects } = diagram;
  const list = useRef<HTMLOListElement>(null);
  const [layout, setLayout] = useState<Layout>();
  useLayoutEffect(() => {
    const element = list.current;
    if (element === null) return;
    const measure = () => {
      const rows = [...element.children] as HTMLElement[];
      const laneWidth = (rows[0]?.children[1]?.clientWidth ?? 0) / Math.max(1, lanes.length);
      setLayout({
        laneWidth,
        height: element.offsetHeight,
        at: rows.map((row) => row.offsetTop + Math.min(lineMiddle, row.offsetHeight / 2)),
      });
    };
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    measure();
    // Paper has another width than the window.
    const printing = matchMedia('print');
    printing.addEventListener('change', measure);
    return () => {
      observer.disconnect();
      printing.removeEventListener('change', measure);
    };
  }, [lanes]);
  const marks = moments.flatMap((moment, index) => moment.marks.map((mark) => ({ ...mark, moment: index })));
  return (
    <div class="board" style={{ '--lanes': lanes.length }}>
      <div class="row names" aria-hidden="true">
        <span />
        <span class="hosts">
          {lanes.map((host) => (
            <b key={host}>{host}</b>
          ))}
        </span>
        <span />
      </div>
      <div class="rows">
        {layout !== undefined && (
          <div class="drawing">
            <Lanes
              {...{ lanes, arrows, stretches, marks }}
              laneWidth={layout.laneWidth}
              height={layout.height}
              y={(moment) => heightOf(layout, moment)}
              hasLabels
              label={`Space-time diagram of ${lanes.join(', ')}. The list describes it.`}
            />
          </div>
        )}
        <ol ref={list}>
          {moments.map(({ seq, atUs, steps, marks }) => (
            <li key={seq} class={`row ${steps.length === 0 ? 'minor' : kindOf(steps)}`}>
              <time>{(steps.length > 0 || marks.length > 0) && seconds(atUs)}</time>
              <span class="hosts" />
              <div>
                {steps.map((step, index) => (
                  <div key={index}>
                    <p class={`is-${step.type}`}>
                      <button type="button" onClick={() => onOpen(seq)} title="Show the events around it">
                        {suspects.has(step) && <SuspectSign />}
                        <Named text={stepSentence(step, hosts)} names={hosts} />
                      </button>
                    </p>
                    <StepCode {...{ step, sources }} />
                  </div>
                ))}
              </div>
            </li>
          ))}
        </ol>
      </div>
      <Legend signs={new Set(marks.map(({ sign }) => sign))} diagram={diagram} />
    </div>
  );
}

function heightOf({ at, height }: Layout, moment: number): number {
  if (moment < 0) return 0;
  if (moment > at.length - 1) return height;
  const [before, after] = [at[Math.floor(moment)] ?? 0, at[Math.ceil(moment)] ?? height];
  return (before + after) / 2;
}

const kindOf = (steps: readonly CounterexampleStep[]): string =>
  steps.some(({ type }) => type === 'violation') ? 'step violation' : 'step';

const signTexts: Readonly<Record<Sign, string>> = {
  call: 'a client sends a request',
  answer: 'the client gets a response',
  unknown: 'the client gives up: outcome unknown',
  refused: 'the request is refused',
  kill: 'killed',
  boot: 'started',
  pause: 'paused',
  resume: 'resumed',
  fault: 'a fault begins',
  heal: 'it ends',
  log: 'logged or reported by the program',
  violation: 'the guarantee is violated',
  event: 'something else',
};

const fateTexts = {
  lost: 'lost message',
  late: 'late message',
  duplicated: 'duplicated message',
} as const;

const stretchTexts = {
  fault: 'a fault is active',
  paused: 'paused',
  down: 'down',
  partition: 'partitioned: each colour is a side',
} as const;

function Legend({ signs, diagram }: { readonly signs: ReadonlySet<Sign>; readonly diagram: BoardData }) {
  const { arrows, stretches } = diagram;
  return (
    <ul class="legend" aria-label="Legend">
      {(Object.keys(signTexts) as Sign[])
        .filter((sign) => signs.has(sign))
        .map((sign) => (
          <li key={sign}>
            <svg width="18" height="18" viewBox="-9 -9 18 18" aria-hidden="true">
              <g class={`mark ${sign}`}>
                <Glyph sign={sign} />
              </g>
            </svg>
            {signTexts[sign]}
          </li>
        ))}
      {(Object.keys(fateTexts) as (keyof typeof fateTexts)[])
        .filter((name) => arrows.some(({ fate }) => fate === name))
        .map((name) => (
          <li key={name}>
            <svg width="30" height="12" viewBox="0 -6 30 12" aria-hidden="true">
              <g class={`arrow ${name}`}>
                <line
                  x1="1"
                  x2={name === 'lost' ? 22 : 28}
                  {...(name !== 'lost' && { 'marker-end': 'url(#head)' })}
                />
                {name === 'lost' && <path class="cross" d="M19 -4l8 8m0 -8l-8 8" />}
              </g>
            </svg>
            {fateTexts[name]}
          </li>
        ))}
      {(Object.keys(stretchTexts) as (keyof typeof stretchTexts)[])
        .filter((name) => stretches.some(({ kind }) => kind === name))
        .map((name) => (
          <li key={name}>
            <svg width="16" height="18" viewBox="-8 -9 16 18" aria-hidden="true">
              {name === 'partition' && (
                <>
                  <rect class="side-0" x="-8" y="-8" width="8" height="16" />
                  <rect class="side-1" y="-8" width="8" height="16" />
                </>
              )}
              {name === 'paused' && (
                <rect class="paused" x="-5" y="-8" width="10" height="16" rx="3" fill="url(#hatch)" />
              )}
              {name === 'fault' && <rect class="trouble" x="-1.5" y="-8" width="3" height="16" />}
              {name === 'down' && <path class="lane" d="M0 -9V-3M0 3V9" />}
            </svg>
            {stretchTexts[name]}
          </li>
        ))}
    </ul>
  );
}
