/** The guarantees of the scenario, judged up to the time that is shown. */
import { spoken } from '../../style.ts';
import { plainContradiction } from '../../words/plain.ts';
import { capitalized } from '../../words/sentences.ts';
import { Named } from '../text.tsx';
import type { ClusterScene } from './scene.ts';
import type { PageSetup } from './setup.ts';
import { withoutOwnerIds } from './words.ts';

export function Checks({
  scene: { playback, nowUs },
  setup,
}: {
  readonly scene: ClusterScene;
  readonly setup: PageSetup;
}) {
  const violations = playback.violations.filter(({ atUs }) => atUs <= nowUs);
  const undecided = playback.run.outcome.reasons.flatMap((reason) =>
    reason.type === 'check' ? [reason.check] : [],
  );
  const names = [...new Set([...violations.map(({ check }) => check), ...Object.keys(setup.guarantees)])];
  if (names.length === 0) return null;
  return (
    <section class="card checks" aria-label="Checks">
      <h2>
        Checks <span class="faint">up to now</span>
      </h2>
      <ul aria-live="polite">
        {names.map((name) => {
          const violation = violations.find(({ check }) => check === name);
          const isUndecided = nowUs >= playback.endUs && undecided.includes(name);
          const [tone, sign] = violation
            ? ['violated', '✕']
            : isUndecided
              ? ['undecided', '?']
              : ['holds', '✓'];
          const text = violation && (plainContradiction(violation) ?? violation.message);
          return (
            <li key={name} class={tone} title={setup.guarantees[name]}>
              <b>
                <span role="img" aria-label={tone}>
                  {sign}
                </span>{' '}
                {spoken(name)}
              </b>
              {text !== undefined && (
                <p>
                  <Named text={capitalized(withoutOwnerIds(text))} names={[]} />
                </p>
              )}
              {text === undefined && names.length <= 2 && <p class="faint">{setup.guarantees[name]}</p>}
            </li>
          );
        })}
      </ul>
    </section>
  );
}
