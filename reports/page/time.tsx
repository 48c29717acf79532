/** How long operations took, and when clients had no success, with the faults in the background. */
import type { Operation } from '../../sim/engine/index.ts';
import { span } from '../numbers.ts';
import { availabilityTexts, clientText, gapText } from '../words/availability.ts';
import { faultBegan } from '../words/faults.ts';
import type { PageRun } from './data.ts';
import { buildModel } from './model.ts';
import { seconds } from './text.tsx';
import { useWidth } from './width.ts';

const left = 70;
const latencyHeight = 220;
const clientHeight = 22;

export function TimeView({ run }: { readonly run: PageRun }) {
  const [chart, width] = useWidth<HTMLDivElement>(900);
  const recorded = run.run;
  if (recorded === undefined) return null;
  const { endUs, trace } = buildModel(recorded);
  const x = (us: number) => left + (us / Math.max(1, endUs)) * (width - left - 10);
  const clients = [...new Set(recorded.history.map(({ client }) => client ?? ''))].sort(byNumber);
  const bands = trace.flatMap((event) =>
    event.type === 'fault'
      ? [
          {
            seq: event.seq,
            fromUs: event.atUs,
            toUs: event.atUs + (event.forUs ?? 0),
            text: faultBegan(event),
          },
        ]
      : [],
  );
  const took = recorded.history.flatMap((operation) =>
    operation.type === 'ok' && operation.returnUs != null && operation.callUs !== undefined
      ? [{ operation, us: Math.max(1, operation.returnUs - operation.callUs) }]
      : [],
  );
  const [lowest, highest] = decades(took.map(({ us }) => us));
  const y = (us: number) =>
    latencyHeight - 10 - ((Math.log10(us) - lowest) / (highest - lowest)) * (latencyHeight - 24);
  const height = latencyHeight + 40 + clients.length * clientHeight + 24;
  const bottom = height - 24;
  return (
    <>
      <h1>Over time</h1>
      <p class="about">
        Every dot is an operation that succeeded: the higher the dot, the longer its client waited. Below is
        what each client did: a bar is an operation that succeeded, a thin red line one whose outcome it never
        learnt, and an outline one that was refused. Faults are shaded.
      </p>
      <div ref={chart}>
        <svg
          class="time"
          width={width}
          height={height}
          role="img"
          aria-label="Latency and availability over time"
        >
          {bands.map(({ seq, fromUs, toUs, text }) => (
            <rect
              key={seq}
              class="band"
              x={x(fromUs)}
              y="4"
              width={Math.max(2, x(Math.min(toUs, endUs)) - x(fromUs))}
              height={bottom - 4}
            >
              <title>{`${seconds(fromUs)}: ${text}`}</title>
            </rect>
          ))}
          {Array.from({ length: highest - lowest + 1 }, (_, index) => Number(`1e${lowest + index}`)).map(
            (us) => (
              <g key={us} class="axis">
                <line x1={left} x2={width - 10} y1={y(us)} y2={y(us)} />
                <text x={left - 8} y={y(us) + 4} text-anchor="end">
                  {span(us)}
                </text>
              </g>
            ),
          )}
          {took.map(({ operation, us }) => (
            <circle
              key={`${operation.process} ${operation.call}`}
              class="dot"
              cx={x(operation.returnUs!)}
              cy={y(us)}
              r="3"
            >
              <title>{`${operation.client}: ${operation.f} took ${span(us)}`}</title>
            </circle>
          ))}
          {clients.map((client, index) => {
            const middle = latencyHeight + 40 + (index + 0.5) * clientHeight;
            return (
              <g key={client} class="client">
                <text x={left - 8} y={middle + 4} text-anchor="end">
                  {client}
                </text>
                {recorded.history
                  .filter((operation) => operation.client === client)
                  .map((operation) => (
                    <Waiting key={operation.call} {...{ operation, x, middle, endUs }} />
                  ))}
              </g>
            );
          })}
          <g class="axis">
            {(width < 600 ? [0, 0.5, 1] : [0, 0.25, 0.5, 0.75, 1]).map((part) => (
              <text key={part} x={x(part * endUs)} y={height - 6} text-anchor={part === 1 ? 'end' : 'middle'}>
                {seconds(part * endUs)}
              </text>
            ))}
          </g>
        </svg>
      </div>
      {run.availability !== undefined && (
        <section aria-label="How well clients were served">
          <h2>How well clients were served</h2>
          <ul>
            {[
              ...availabilityTexts(run.availability),
              `at worst, ${gapText(run.availability.longestGap)}`,
              ...run.availability.clients.map(clientText),
            ].map((text) => (
              <li key={text}>{text}</li>
            ))}
          </ul>
        </section>
      )}
    </>
  );
}

function Waiting({
  operation: { type, callUs = 0, returnUs, f },
  x,
  middle,
  endUs,
}: {
  readonly operation: Operation;
  readonly x: (us: number) => number;
  readonly middle: number;
  readonly endUs: number;
}) {
  const until = returnUs ?? endUs;
  const height = type === 'info' ? 4 : 10;
  return (
    <rect
      class={`wait ${type}`}
      x={x(callUs)}
      y={middle - height / 2}
      width={Math.max(1.5, x(until) - x(callUs))}
      height={height}
      rx="1.5"
    >
      <title>{`${f}: ${{ ok: 'succeeded', fail: 'refused', info: 'outcome unknown' }[type]} after ${span(until - callUs)}`}</title>
    </rect>
  );
}

/** The powers of ten around some values. */
function decades(values: readonly number[]): [lowest: number, highest: number] {
  if (values.length === 0) return [3, 6];
  const lowest = Math.floor(Math.log10(Math.min(...values)));
  return [lowest, Math.max(lowest + 1, Math.ceil(Math.log10(Math.max(...values))))];
}

const byNumber = (left: string, right: string): number =>
  left.length - right.length || (left < right ? -1 : 1);
