/** The cluster view of a scenario or of a failure, without a lesson. */
import type { ComponentChildren } from 'preact';
import { useEffect } from 'preact/hooks';
import { branched, type TimedAction, tools } from './actions.ts';
import type { Branch } from './branch.ts';
import { Cluster, usePlayback } from './cluster.tsx';
import { FaultsToCome } from './faults-to-come.tsx';
import { prefersStillness, usePlayer } from './player.ts';

interface PlaygroundProps {
  readonly branch: Branch;
  readonly actions: readonly TimedAction[];
  /** Why the page cannot simulate. */
  readonly whyNotRunnable: string | undefined;
  /** Whether the run is that of a failure, whose faults one may want to leave out. */
  readonly isFailure: boolean;
  /** The time that the address names. Without one, the run plays from when the system is ready. */
  readonly atUs: number | undefined;
  readonly onChange: (actions: readonly TimedAction[], atUs: number) => void;
  /** The address of the story of the run, for when it fails. */
  readonly storyLink: string;
  readonly children: ComponentChildren;
}

export function Playground({
  branch,
  actions,
  whyNotRunnable,
  isFailure,
  atUs,
  onChange,
  storyLink,
  children,
}: PlaygroundProps) {
  const playback = usePlayback(branch);
  const player = usePlayer(branch.isBusy ? undefined : playback, atUs, branch.front);
  const isReady = playback !== undefined;
  useEffect(() => {
    // After a reload, a live run is taken up where it waits, unless the address or the setup asks for a time other than that of the last action.
    if (playback?.isUnfinished)
      return player.seek(atUs === actions.at(-1)?.atUs ? playback.endUs : (atUs ?? 0));
    if (!isReady || atUs !== undefined) return;
    player.seek(playback.readyUs);
    if (!prefersStillness()) player.play();
  }, [isReady, branch.setup]);
  const { scenario, system } = branch.setup;
  const skip = (label: string) => {
    const changed = branched(actions, player.presentUs(), { type: 'skip', label });
    player.shift(changed.at(-1)!.atUs);
    onChange(changed, changed.at(-1)!.atUs);
  };
  const onSkip = isFailure && whyNotRunnable === undefined ? skip : undefined;
  return (
    <Cluster
      {...{ branch, playback, player }}
      editing={whyNotRunnable === undefined ? { tools, actions, onChange } : undefined}
    >
      <h1>{branch.setup.name}</h1>
      <p class="faint about">{scenario.about === '' ? system : scenario.about}</p>
      {whyNotRunnable !== undefined && (
        <p class="notice">This is a recording. The page cannot change the run: {whyNotRunnable}.</p>
      )}
      {children}
      {playback && onSkip && (
        <FaultsToCome {...{ playback, onSkip }} planned={scenario.faults} nowUs={player.nowUs} />
      )}
      {branch.run?.counterexample &&
        playback?.violations.some((violation) => violation.atUs <= player.nowUs) && (
          <p>
            <a href={storyLink}>See step by step how this run failed</a>
          </p>
        )}
    </Cluster>
  );
}

/** Chooses between the calm run and the one with the scenario's random faults. */
export function FaultSwitch({
  isOn,
  onChange,
}: {
  readonly isOn: boolean;
  readonly onChange: (isOn: boolean) => void;
}) {
  return (
    <button
      type="button"
      class="card fault-switch"
      role="switch"
      aria-checked={isOn}
      onClick={() => onChange(!isOn)}
    >
      <i />
      <b>Random faults</b>
      <span class="faint">{isOn ? 'on' : 'off'}</span>
    </button>
  );
}
