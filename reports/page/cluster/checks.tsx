/** The guarantees of the scenario, judged up to the time that is shown. */

import { distinctBy } from '../../../sim/check/collections.ts';
import type { Violation } from '../../../sim/engine/index.ts';
import { spoken } from '../../style.ts';
import { headlineOf, withoutOwnerIds } from '../../words/anomalies/violation.ts';
import { listed } from '../../words/faults.ts';
import { reasonText } from '../../words/reasons.ts';
import { capitalized } from '../../words/sentences.ts';
import { type PagePlugin, usePlugins } from '../plugin.ts';
import { Named } from '../text.tsx';
import { type CheckState, checkStatesAt, cutsShort } from './check-states.ts';
import type { ClusterScene } from './scene.ts';
import type { PageSetup } from './setup.ts';

const looks: Readonly<Record<CheckState['status'], readonly [tone: string, sign: string]>> = {
  violated: ['violated', '✕'],
  holds: ['holds', '✓'],
  'holds so far': ['holds', '✓'],
  'no violation so far': ['holds', '✓'],
  'no violation found': ['holds', '✓'],
  'judged at the end': ['waits', '○'],
  undecided: ['undecided', '?'],
  'not judged': ['waits', '–'],
  'nothing to judge': ['waits', '–'],
};

export function Checks({
  scene: { playback, nowUs },
  setup: { guarantees },
}: {
  readonly scene: ClusterScene;
  readonly setup: PageSetup;
}) {
  const plugins = usePlugins();
  const all = checkStatesAt(playback, guarantees, nowUs);
  const idle = all.filter(({ status }) => status === 'nothing to judge');
  // A store gets the checks of a replicated log, too, and most stores have none.
  const isFolded = idle.length > 2;
  const states = all.filter((state) => !(isFolded && idle.includes(state)));
  const obstacle = playback.isUnfinished ? undefined : playback.run.outcome.reasons.find(cutsShort);
  if (all.length === 0) return null;
  return (
    <section class="card checks" aria-label="Checks">
      <h2>Checks</h2>
      <ul aria-live="polite">
        {states.map(({ name, status, violation }) => {
          const [tone, sign] = looks[status];
          const text = violation && sentenceOf(violation, plugins);
          return (
            <li key={name} class={tone} title={guarantees[name]?.about}>
              <b>
                <span aria-hidden="true">{sign}</span>
                {spoken(name)}
              </b>
              <small>{status}</small>
              {text !== undefined && (
                <p>
                  <Named text={text} names={[]} />
                </p>
              )}
              {text === undefined && states.length <= 2 && <p class="faint">{guarantees[name]?.about}</p>}
            </li>
          );
        })}
      </ul>
      {isFolded && (
        <details>
          <summary>{idle.length} checks have nothing to judge</summary>
          <p class="faint">
            The machines report too little in this run for {listed(idle.map(({ name }) => spoken(name)))}.
          </p>
        </details>
      )}
      {obstacle && <p class="error">This run ends early: {reasonText(obstacle)}</p>}
    </section>
  );
}

/** The latest violation, and the other checks that are violated by now, above the stage. On a small screen, the list of checks may be out of sight. */
export function ViolatedChecks({ scene: { playback, nowUs } }: { readonly scene: ClusterScene }) {
  const plugins = usePlugins();
  const violations = playback.violations.filter(({ atUs }) => atUs <= nowUs);
  const latest = violations.at(-1);
  if (latest === undefined) return null;
  const others = distinctBy(violations.map(({ check }) => check)).filter((check) => check !== latest.check);
  return (
    <p class="alarm">
      <b>✕ {headlineOf(latest, plugins).name}:</b>{' '}
      <span>
        <Named text={sentenceOf(latest, plugins)} names={[]} />
        {others.length > 0 && `. Also violated: ${listed(others.map(spoken))}`}
      </span>
    </p>
  );
}

const sentenceOf = (violation: Violation, plugins: readonly PagePlugin[]): string =>
  capitalized(withoutOwnerIds(headlineOf(violation, plugins).sentence));
