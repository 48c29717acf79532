/** The cluster view of a scenario or of a failure, without a lesson. */
import { useEffect } from 'preact/hooks';
import { type TimedAction, tools } from './actions.ts';
import type { Branch } from './branch.ts';
import { Cluster, usePlayback } from './cluster.tsx';
import { prefersStillness, usePlayer } from './player.ts';

interface PlaygroundProps {
  readonly branch: Branch;
  readonly actions: readonly TimedAction[];
  /** Why the page cannot simulate. */
  readonly whyNotRunnable: string | undefined;
  /** The time that the address names. Without one, the run plays from its start. */
  readonly atUs: number | undefined;
  readonly onChange: (actions: readonly TimedAction[], atUs: number) => void;
}

export function Playground({ branch, actions, whyNotRunnable, atUs, onChange }: PlaygroundProps) {
  const playback = usePlayback(branch);
  const player = usePlayer(branch.isBusy ? undefined : playback, atUs);
  const isReady = playback !== undefined;
  useEffect(() => {
    if (!isReady || atUs !== undefined) return;
    player.seek(playback.startUs);
    if (!prefersStillness()) player.play();
  }, [isReady]);
  const { scenario, system } = branch.setup;
  return (
    <Cluster
      {...{ branch, playback, player }}
      editing={whyNotRunnable === undefined ? { tools, actions, onChange } : undefined}
    >
      <h1>{scenario.name}</h1>
      <p class="faint">{scenario.about === '' ? system : scenario.about}</p>
      {whyNotRunnable !== undefined && (
        <p class="notice">This is a recording. The page cannot change the run: {whyNotRunnable}.</p>
      )}
    </Cluster>
  );
}
