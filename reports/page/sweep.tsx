/** The overview of a sweep: every seed, the findings, and sometimes assertions that were never reached. */

import { counted, duration, grouped, percent, virtual } from '../numbers.ts';
import { isGood, type Status } from '../result.ts';
import { spoken } from '../style.ts';
import { occurrenceText, standingText } from '../terminal/findings.ts';
import { metricName, metricValue } from '../words/metrics.ts';
import type { PageOutcome, PageSweep } from './data.ts';
import { usePlugins } from './plugin.ts';
import { writeRoute } from './route.ts';
import { CommandLine } from './text.tsx';
import { Unexecuted } from './unexecuted.tsx';

/** Seeds that take this many times the median are worth a look. */
const slowFactor = 5;

const statusTexts: Readonly<Record<Status, string>> = {
  passed: '✓ passed',
  found: '● fails as expected',
  failed: '✕ not as expected',
  inconclusive: '? inconclusive',
  nondeterministic: '! not deterministic',
  unsupported: '? unsupported',
};

export function SweepView({ sweeps }: { readonly sweeps: readonly PageSweep[] }) {
  const good = sweeps.filter(({ status }) => isGood(status)).length;
  return (
    <>
      <h1>
        {good === sweeps.length ? (
          `✓ ${counted(sweeps.length, 'scenario')} as expected`
        ) : (
          <>
            <span class="sign">✕</span> {sweeps.length - good} of {counted(sweeps.length, 'scenario')} not as
            expected
          </>
        )}
      </h1>
      {sweeps.some(({ hidesSeeds }) => !hidesSeeds) && (
        <p class="about">Every square is one seed: one complete run. A cross means that it failed.</p>
      )}
      {[...sweeps]
        .sort((left, right) => Number(isGood(left.status)) - Number(isGood(right.status)))
        .map((sweep) => (
          <Sweep key={sweep.scenario} sweep={sweep} />
        ))}
    </>
  );
}

function Sweep({ sweep }: { readonly sweep: PageSweep }) {
  const { scenario, status, seeds, outcomes, findings, reasons, medians, sometimes, advice, hidesSeeds } =
    sweep;
  const [plugin] = usePlugins();
  const { above, below, last } = (sweep.details && plugin?.sweepViews(sweep.details)) ?? {};
  return (
    <section class={`sweep ${status}`} aria-label={scenario}>
      <h2>
        {scenario} <span class="status">{statusTexts[status]}</span>
      </h2>
      {sweep.caveats.map((line) => (
        <p key={line} class="caveat">
          {line}
        </p>
      ))}
      {!hidesSeeds && (
        <ol class="seeds" aria-label="Seeds">
          {outcomes.map((outcome) => (
            <Seed key={outcome.seed} outcome={outcome} />
          ))}
        </ol>
      )}
      {seeds > outcomes.length && <p class="faint">and {counted(seeds - outcomes.length, 'more seed')}</p>}
      {above}
      {findings.length > 0 && (
        <ul>
          {findings.map((finding) => (
            <li key={finding.run}>
              <b>{standingText(finding)}</b>:{' '}
              {finding.state === 'accepted' ? (
                `${finding.title} (${finding.reason})`
              ) : (
                <a href={writeRoute({ run: finding.run + 1, view: 'counterexample' })}>{finding.title}</a>
              )}{' '}
              <span class="faint">{occurrenceText(finding)}</span>
            </li>
          ))}
        </ul>
      )}
      {reasons.map(({ message }) => (
        <p key={message} class="reason">
          {message}
        </p>
      ))}
      {advice.map((text) => (
        <p key={text}>{text}</p>
      ))}
      {below}
      {sweep.unexecuted && <Unexecuted files={sweep.unexecuted} />}
      {hidesSeeds && sweep.covered.length > 0 && <h3>What was tried</h3>}
      {sweep.covered.length > 0 && (
        <ul class="tried">
          {sweep.covered.map((line) => (
            <li key={line}>{line}</li>
          ))}
        </ul>
      )}
      {last}
      {Object.keys(sometimes).length > 0 && (
        <ul class="sometimes">
          {Object.entries(sometimes).map(([name, count]) => (
            <li key={name}>
              {count === 0 ? '✕' : '✓'} {spoken(name)}: reached in {grouped(count)} of{' '}
              {counted(seeds, 'seed')}
            </li>
          ))}
        </ul>
      )}
      {!hidesSeeds && (
        <>
          <p class="faint">
            In the median run: {counted(medians.operations, 'operation')}, {percent(medians.overlapping)} of
            them overlapping, {counted(medians.faults, 'fault')}, {counted(medians.events, 'event')} in{' '}
            {virtual(medians.virtualUs)} of virtual time.
          </p>
          <Slowest sweep={sweep} />
        </>
      )}
      <Metrics metrics={sweep.metrics} />
    </section>
  );
}

function Seed({ outcome: { seed, verdict, check, run } }: { readonly outcome: PageOutcome }) {
  const text = `seed ${seed}: ${check === undefined ? verdict : `${spoken(check)} was violated`}`;
  const sign = { passed: '', failed: '✕', inconclusive: '?' }[verdict];
  return (
    <li class={verdict} title={text}>
      {run === undefined ? (
        <span aria-hidden={verdict === 'passed'}>{sign}</span>
      ) : (
        <a href={writeRoute({ run: run + 1, view: 'counterexample' })} aria-label={text}>
          {sign}
        </a>
      )}
    </li>
  );
}

function Slowest({ sweep: { file, pace } }: { readonly sweep: PageSweep }) {
  const slow = pace.slowest.filter(({ wallMs }) => wallMs > slowFactor * pace.median);
  const [first] = slow;
  if (first === undefined) return null;
  return (
    <details>
      <summary>
        Slow seeds: {slow.map(({ seed, wallMs }) => `${seed} (${duration(wallMs)})`).join(', ')}; the median
        took {duration(pace.median)}
      </summary>
      <CommandLine text={`skerry run ${file} --seed ${first.seed} --reporter verbose`} />
    </details>
  );
}

const percentiles = [
  ['p10', '10%'],
  ['p50', 'median'],
  ['p90', '90%'],
  ['p99', '99%'],
  ['max', 'maximum'],
] as const;

function Metrics({ metrics }: Pick<PageSweep, 'metrics'>) {
  return (
    <details>
      <summary>Rates, latencies and exposed numbers of all seeds</summary>
      <div class="comparison">
        <table>
          <thead>
            <tr>
              <th scope="col">percentiles over the seeds</th>
              {percentiles.map(([key, title]) => (
                <th key={key} scope="col">
                  {title}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {Object.entries(metrics).map(([name, values]) => (
              <tr key={name}>
                <th scope="row">{metricName(name)}</th>
                {percentiles.map(([key]) => (
                  <td key={key}>{metricValue(name, values[key])}</td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </details>
  );
}
