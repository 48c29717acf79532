/** The point of no return: how many runs fail if everything after some time is drawn afresh. */
import type { PointOfNoReturn } from '../../sim/engine/index.ts';
import { formatPointOfNoReturn } from '../words/point-of-no-return.ts';
import { seconds } from './text.tsx';
import { useWidth } from './width.ts';

const widthMax = 700;
const height = 150;
const [left, top, bottom] = [52, 10, height - 24];

export function PointOfNoReturnView({ moment }: { readonly moment: PointOfNoReturn }) {
  const { samples, jump } = moment;
  const [frame, frameWidth] = useWidth<HTMLElement>(widthMax);
  const width = Math.min(frameWidth, widthMax);
  const endUs = Math.max(1, samples.at(-1)?.atUs ?? 1);
  const points = samples.map(({ atUs, runs, failures }) => ({
    atUs,
    x: left + (atUs / endUs) * (width - left - 12),
    y: bottom - (failures / runs) * (bottom - top),
    text: `replayed until ${seconds(atUs)}: ${failures} of ${runs} runs failed`,
  }));
  const at = jump && points.find(({ atUs }) => atUs === jump.after.atUs);
  return (
    <section ref={frame} aria-label="Point of no return">
      <h2>Point of no return</h2>
      <p class="faint">
        The original run was replayed up to a given time, and then continued with new random choices. The
        curve shows how many of these runs violated the same check.
      </p>
      <p>{formatPointOfNoReturn(moment)}</p>
      <svg
        class="point-of-no-return"
        width={width}
        height={height}
        role="img"
        aria-label="Share of runs that fail, by how much of the original run was replayed"
      >
        <g class="axis">
          {[0, 50, 100].map((percent) => {
            const y = bottom - (percent / 100) * (bottom - top);
            return (
              <g key={percent}>
                <line x1={left} x2={width - 12} y1={y} y2={y} />
                <text x={left - 8} y={y + 4} text-anchor="end">
                  {percent}%
                </text>
              </g>
            );
          })}
          <text x={left} y={height - 6}>
            {seconds(0)}
          </text>
          <text x={width - 12} y={height - 6} text-anchor="end">
            {seconds(endUs)}
          </text>
          {at !== undefined && at.x > left + 70 && at.x < width - 90 && (
            <text x={at.x} y={height - 6} text-anchor="middle">
              {seconds(at.atUs)}
            </text>
          )}
        </g>
        <path class="curve" d={`M${points.map(({ x, y }) => `${x} ${y}`).join('L')}`} />
        {points.map(({ atUs, x, y, text }) => (
          <circle key={atUs} class="sample" cx={x} cy={y} r="3.5">
            <title>{text}</title>
          </circle>
        ))}
      </svg>
    </section>
  );
}
