/** The operations of the clients as bars, the longest valid order, and the operation that does not fit. */
import { useState } from 'preact/hooks';
import type { Operation, Violation } from '../../sim/engine/index.ts';
import type { PageRun } from './data.ts';
import { short } from './short.ts';
import { Named, seconds } from './text.tsx';
import { useWidth } from './width.ts';

/** The heights of a row, and of the bar at its bottom. On narrow screens, the name of an operation is above its bar. */
const heights = { beside: [28, 28], above: [44, 24] } as const;
const narrowMax = 560;
const rowsMax = 300;

export function OperationsView({ run }: { readonly run: PageRun }) {
  const recorded = run.run;
  const [isWhole, setWhole] = useState(false);
  if (recorded === undefined) return null;
  const last = run.counterexample?.steps.at(-1);
  const violation = last?.type === 'violation' ? last.violation : undefined;
  const relevant = violation === undefined ? [] : relevantTo(violation);
  const all = recorded.history.filter(
    ({ key }) => violation?.about.key === undefined || key === violation.about.key,
  );
  const chosen = relevant.length === 0 || isWhole ? all.slice(-rowsMax) : relevant;
  const hosts = recorded.hosts.map(({ host }) => host);
  return (
    <>
      <h1>
        Operations{violation?.about.key === undefined ? '' : ` on key ${JSON.stringify(violation.about.key)}`}
      </h1>
      <p class="about">
        Every bar is an operation, from request to response. It took effect at some moment in between.
        {violation !== undefined && ' The marked ones contradict each other.'}
      </p>
      {relevant.length > 0 && all.length > relevant.length && (
        <label>
          <input type="checkbox" checked={isWhole} onChange={() => setWhole(!isWhole)} /> show all{' '}
          {all.length} operations
        </label>
      )}
      <OperationBars operations={chosen} violation={violation} />
      {all.length > rowsMax && isWhole && <p class="faint">These are the last {rowsMax} operations.</p>}
      {violation !== undefined && <Explanation {...{ violation, hosts }} />}
    </>
  );
}

/** The operations that contradict each other, and those around them that the checker could put in order. */
function relevantTo({ about, evidence }: Violation): Operation[] {
  const found = new Map<string, Operation>();
  const add = (operations: readonly Operation[] = []) => {
    for (const operation of operations) found.set(identity(operation), operation);
  };
  add(about.operations);
  if (evidence?.type === 'linearizability') {
    add(evidence.prefix.last);
    add(evidence.next.map(({ operation }) => operation));
  }
  return [...found.values()].sort((left, right) => left.call - right.call);
}

const identity = ({ process, call }: Operation): string => `${process} ${call}`;

export function OperationBars({
  operations,
  violation,
}: {
  readonly operations: readonly Operation[];
  readonly violation: Violation | undefined;
}) {
  const [frame, frameWidth] = useWidth<HTMLDivElement>(960);
  const [chart, chartWidth] = useWidth<HTMLDivElement>(640);
  const names = frameWidth < narrowMax ? 'above' : 'beside';
  const [rowHeight, barHeight] = heights[names];
  const middleOf = (row: number) => (row + 1) * rowHeight - barHeight / 2;
  const isTimed = operations.every(({ callUs }) => callUs !== undefined);
  const startOf = ({ call, callUs }: Operation) => (isTimed ? callUs! : call);
  const endOf = ({ return: end, returnUs }: Operation) =>
    (isTimed ? returnUs : end) ?? Number.POSITIVE_INFINITY;
  const from = Math.min(...operations.map(startOf));
  const ends = operations.map(endOf).filter(Number.isFinite);
  const to = Math.max(from + 1, ...operations.map(startOf), ...ends);
  const x = (position: number) => 8 + ((Math.min(position, to) - from) / (to - from)) * (chartWidth - 24);
  const core = new Set(violation?.about.operations?.map(identity));
  const evidence = violation?.evidence?.type === 'linearizability' ? violation.evidence : undefined;
  const unplaced = new Set(evidence?.next.map(({ operation }) => identity(operation)));
  const order = placesOf(evidence?.prefix.last ?? [], startOf);
  const rows = new Map(operations.map((operation, row) => [identity(operation), row]));
  const points = order.flatMap(({ operation, at }, index) => {
    const row = rows.get(identity(operation));
    return row === undefined ? [] : [{ x: x(at), y: middleOf(row), state: evidence?.prefix.states[index] }];
  });
  return (
    <div ref={frame} class={`bars ${names}`}>
      <ol>
        {operations.map((operation) => (
          <li key={identity(operation)} class={core.has(identity(operation)) ? 'core' : ''}>
            <b>{operation.client ?? `process ${operation.process}`}</b> {actionOf(operation)}
          </li>
        ))}
      </ol>
      <div ref={chart}>
        <svg
          width={chartWidth}
          height={operations.length * rowHeight + (isTimed ? 20 : 0)}
          role="img"
          aria-label="Operations over time; the list beside it names them"
        >
          {operations.map((operation, row) => {
            const [start, end] = [x(startOf(operation)), x(endOf(operation))];
            const isOpen = operation.type === 'info' || !Number.isFinite(endOf(operation));
            const kind = unplaced.has(identity(operation))
              ? 'unplaced'
              : core.has(identity(operation))
                ? 'core'
                : '';
            return (
              <rect
                key={identity(operation)}
                class={`bar ${operation.type} ${kind}`}
                x={start}
                y={middleOf(row) - 7}
                width={Math.max(4, (isOpen ? chartWidth - 8 : end) - start)}
                height="14"
                rx="4"
              />
            );
          })}
          {points.length > 1 && (
            <path class="order" d={`M${points.map((point) => `${point.x} ${point.y}`).join('L')}`} />
          )}
          {points.map((point, index) => (
            <g key={`${point.x} ${point.y}`} class="place" transform={`translate(${point.x} ${point.y})`}>
              <title>{`${index + 1}. after it, the state is ${short(point.state)}`}</title>
              <circle r="8" />
              <text y="3.5">{index + 1}</text>
            </g>
          ))}
          {isTimed && (
            <g class="axis">
              <text x="8" y={operations.length * rowHeight + 14}>
                {seconds(from)}
              </text>
              <text x={chartWidth - 16} y={operations.length * rowHeight + 14} text-anchor="end">
                {seconds(to)}
              </text>
            </g>
          )}
        </svg>
      </div>
    </div>
  );
}

/** Moments at which the operations can have taken effect, in this order: each as early as possible. */
function placesOf(order: readonly Operation[], startOf: (operation: Operation) => number) {
  let at = Number.NEGATIVE_INFINITY;
  return order.map((operation) => {
    at = Math.max(at, startOf(operation));
    return { operation, at };
  });
}

function actionOf({ title, f, key, value, output, type }: Operation): string {
  const asked =
    title ??
    `${f}${key === undefined ? '' : ` ${JSON.stringify(key)}`}${value === undefined ? '' : ` ${short(value, 40)}`}`;
  if (type === 'fail') return `${asked}: refused`;
  if (type === 'info') return `${asked}: outcome unknown`;
  return output === undefined ? asked : `${asked} → ${short(output, 40)}`;
}

/** The argument of the checker, step by step. For transactions: one sentence for each dependency of the cycle. */
export function Explanation({
  violation,
  hosts,
}: {
  readonly violation: Violation;
  readonly hosts: readonly string[];
}) {
  const { evidence, explanation = [], message } = violation;
  const cycle = evidence?.type === 'anomaly' ? (evidence.cycle ?? []) : [];
  const order = evidence?.type === 'linearizability' ? evidence.prefix : undefined;
  return (
    <section aria-label="Why it is a contradiction">
      <h2>Why this is a contradiction</h2>
      <p>
        <Named text={message} names={hosts} />
      </p>
      {order !== undefined && order.length > 0 && (
        <p class="faint">
          The numbers show the longest valid order. Before the operation that does not fit, the state is{' '}
          {short(order.state)}.
        </p>
      )}
      {explanation.length > 0 && (
        <ol>
          {explanation.map((step) => (
            <li key={step}>
              <Named text={step} names={hosts} />
            </li>
          ))}
        </ol>
      )}
      {explanation.length === 0 && cycle.length > 0 && (
        <ol>
          {cycle.map(({ because }) => (
            <li key={because}>{because}</li>
          ))}
        </ol>
      )}
    </section>
  );
}
