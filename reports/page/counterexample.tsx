/** The first screen: the guarantee, what happened instead, the counterexample, and how to repeat it. */

import { conflictingLines, requestTable } from '../requests/table.ts';
import { spoken } from '../style.ts';
import { headlineOf, requestHeadlineOf, violationText } from '../words/anomalies/violation.ts';
import { exclusionTexts } from '../words/assumptions.ts';
import { faultName } from '../words/faults.ts';
import { packageRelativeText } from '../words/locations.ts';
import { shrinkingCaveats } from '../words/plans.ts';
import { reasonText } from '../words/reasons.ts';
import { capitalized, withFullStop } from '../words/sentences.ts';
import { drawnSettingTexts, neededSettingTexts } from '../words/settings.ts';
import { Board } from './board.tsx';
import type { PageRun } from './data.ts';
import { usePlugins } from './plugin.ts';
import { RequestsView } from './requests.tsx';
import { CommandLine, Named } from './text.tsx';

export function CounterexampleView({
  run,
  onOpen,
  onTry,
}: {
  readonly run: PageRun;
  readonly onOpen: (seq: number) => void;
  /** Runs the scenario without one of its faults. Absent if the page cannot simulate. */
  readonly onTry: ((fault: number) => void) | undefined;
}) {
  const hosts = run.run?.hosts.map(({ host }) => host) ?? [];
  const table = requestTable(run, usePlugins());
  const drawn = drawnSettingTexts(run);
  return (
    <>
      <Verdict {...{ run, hosts }} />
      {table !== undefined ? (
        <RequestsView table={table} />
      ) : (
        <section aria-label="The run">
          <h2>{run.verdict === 'failed' ? 'Counterexample' : 'What happened'}</h2>
          <p class="faint">
            {run.shrunk !== undefined && 'This is the smallest run found that violates the guarantee. '}
            Time runs downwards. Every column is a machine: clients on the left, servers on the right.
          </p>
          {drawn.length > 0 && (
            <p class="faint">This seed changes settings of the scenario: {drawn.join(', ')}.</p>
          )}
          {neededSettingTexts(run).map((text) => (
            <p key={text}>
              <Named text={`${capitalized(text, hosts)}.`} names={hosts} />
            </p>
          ))}
          <Board run={run} onOpen={onOpen} />
        </section>
      )}
      <Needs run={run} onTry={onTry} />
      {(run.run?.scenario.about ?? '') !== '' && (
        <section aria-label="The scenario">
          <h2>The scenario</h2>
          <p class="prose">{run.run?.scenario.about}</p>
        </section>
      )}
      {run.replay !== '' && (
        <section aria-label="Repeat it">
          <h2>Run it again</h2>
          <CommandLine text={run.replay} />
        </section>
      )}
    </>
  );
}

function Verdict({ run, hosts }: { readonly run: PageRun; readonly hosts: readonly string[] }) {
  const plugins = usePlugins();
  // The counterexample belongs to the smallest run, whose violation has other times and values.
  const last = run.counterexample?.steps.at(-1);
  const violation = last?.type === 'violation' ? last.violation : run.violations[0];
  if (violation === undefined) {
    return (
      <section class={`verdict ${run.verdict}`}>
        <h1>
          {run.verdict === 'passed'
            ? '✓ Passed: no check was violated'
            : '? Inconclusive: this run proves nothing'}
        </h1>
        {run.reasons.map((reason) => (
          <p key={reasonText(reason)}>{reasonText(reason)}</p>
        ))}
        <p>{run.system}</p>
      </section>
    );
  }
  if ((requestHeadlineOf(violation, plugins) ?? violation.cause?.kind) !== undefined) {
    const [headline, ...rest] = violationText(violation, plugins).split('; ');
    const detail = rest.join('; ');
    const lines = conflictingLines(run, plugins).map(packageRelativeText);
    return (
      <>
        <h1 class="headline">
          <span class="sign">{violation.cause?.severity === 'warning' ? '!' : '✕'}</span> {headline}
        </h1>
        <p>
          {capitalized(detail, hosts)}
          {rest.length > 0 && '. '}
          <code>{lines.filter((line) => !detail.includes(line)).join(', ')}</code>
        </p>
      </>
    );
  }
  const guarantee = run.counterexample?.guarantee;
  const { name, sentence } = headlineOf(violation, plugins);
  return (
    <section class="verdict failed">
      <h1>
        <span class="sign">✕</span> {name}
      </h1>
      <dl>
        {run.system !== undefined && (
          <div>
            <dt>The system</dt>
            <dd>{run.system}</dd>
          </div>
        )}
        {guarantee !== undefined && (
          <div>
            <dt>Its guarantee</dt>
            <dd>
              {guarantee} <span class="faint">(the check “{spoken(violation.check)}”)</span>
            </dd>
          </div>
        )}
        <div class="seen">
          <dt>What happened</dt>
          <dd>
            <Named text={withFullStop(capitalized(sentence, hosts))} names={hosts} />
          </dd>
        </div>
      </dl>
    </section>
  );
}

/** Faults without which the check passes. */
function Needs({ run, onTry }: Pick<Parameters<typeof CounterexampleView>[0], 'run' | 'onTry'>) {
  const faults = run.shrunk?.necessity ?? [];
  const notes = [...exclusionTexts(run), ...shrinkingCaveats(run.shrunk ?? {})];
  if (!faults.some(({ isNeeded }) => isNeeded) && notes.length === 0) return null;
  return (
    <section aria-label="Necessary faults">
      <h2>Necessary faults</h2>
      <ul class="needs">
        {faults.map(({ line, isNeeded }, place) =>
          isNeeded ? (
            <li key={line.label ?? place}>
              <Named text={`Without ${faultName(line)}, the check passes.`} names={[]} />{' '}
              {onTry !== undefined && (
                <button type="button" class="plain" onClick={() => onTry(place)}>
                  Try it
                </button>
              )}
            </li>
          ) : undefined,
        )}
      </ul>
      {notes.map((text) => (
        <p key={text} class="faint">
          {capitalized(text)}
        </p>
      ))}
    </section>
  );
}
