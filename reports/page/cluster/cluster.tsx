/** The cluster view: a stage, a timeline and panels, and the means to interfere. */
import type { ComponentChildren } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import type { Operation } from '../../../sim/engine/index.ts';
import { branched, type Controls, type Editing } from './actions.ts';
import type { Branch } from './branch.ts';
import { ByHand, undoFrom } from './by-hand.tsx';
import { Checks, ViolatedChecks } from './checks.tsx';
import { HeartbeatSwitch } from './heartbeat-switch.tsx';
import { Choices, Inspector } from './inspector.tsx';
import { isCrowd } from './layout.ts';
import { LatestEvents, Panels } from './panels.tsx';
import { Playback } from './playback.ts';
import { type Player, prefersStillness } from './player.ts';
import { RequestForm } from './request.tsx';
import { type ClusterScene, type Selection, sceneAt } from './scene.ts';
import { Shortcuts } from './shortcuts.tsx';
import { Stage } from './stage.tsx';
import { Timeline } from './timeline.tsx';
import type { ClusterTopology } from './topology.ts';

interface ClusterProps {
  readonly branch: Branch;
  readonly playback: Playback | undefined;
  readonly player: Player;
  /** Undefined if the run can only be watched. */
  readonly editing: Editing | undefined;
  readonly isLesson?: boolean;
  /** Takes the place of the checks and the latest events. */
  readonly summary?: ComponentChildren;
  readonly spotlight?: string | undefined;
  /** What introduces the run. */
  readonly children: ComponentChildren;
}

export function usePlayback({ run, actions, setup }: Branch): Playback | undefined {
  // Machines must keep their places, even if an action means that some of them are never used.
  const known = useMemo((): { topology?: ClusterTopology } => ({}), [setup]);
  return useMemo(() => {
    const playback = run?.run && new Playback(run.run, actions, known.topology);
    if (playback !== undefined) known.topology = playback.topology;
    return playback;
  }, [run]);
}

export function Cluster({
  branch,
  playback,
  player,
  editing,
  isLesson = false,
  summary,
  spotlight,
  children,
}: ClusterProps) {
  const [selection, setSelection] = useState<Selection>();
  useEffect(() => setSelection(undefined), [branch.setup]);
  const scene = useMemo(
    () => playback && sceneAt(playback, player.nowUs, player.showsRoutine),
    [playback, player.nowUs, player.showsRoutine],
  );
  const onSelect = (chosen: Selection | undefined, isByKeyboard = false) => {
    // A message would be gone before anything could be done to it.
    if (chosen?.type === 'message') player.seek(player.nowUs);
    setSelection(chosen);
    if (isByKeyboard) requestAnimationFrame(() => document.querySelector<HTMLElement>('.inspector')?.focus());
  };
  const hasPanels = playback?.hasPanels === true && !isCrowd(playback.servers);
  // On a phone, the inspector would cover what the action does.
  const makeRoom = () => matchMedia('(max-width: 900px)').matches && setSelection(undefined);
  const controls = scene && editing && controlsOf(scene, branch, editing, player, makeRoom);
  return (
    <div
      class={`cluster ${hasPanels ? 'with-panels' : ''} ${isLesson ? 'taught' : ''}`}
      aria-busy={branch.isBusy}
      // After a click, the space bar should play the run rather than press the same button again.
      onPointerUp={({ target }) => (target as Element).closest('button')?.blur()}
      data-fingerprint={branch.isBusy ? undefined : playback?.run.fingerprint}
    >
      <div class="lead">{children}</div>
      <div class="scenery">
        <div class="theatre card">
          {scene && !summary && <ViolatedChecks scene={scene} />}
          {scene === undefined ? (
            <div class="stage" />
          ) : (
            <Stage {...{ scene, selection, onSelect, spotlight }} roles={branch.setup.roles} />
          )}
          {scene && <HeartbeatSwitch isOn={player.showsRoutine} onChange={player.setShowsRoutine} />}
          {(branch.isBusy || branch.progress !== undefined) && (
            <p class="busy">
              Simulating…{' '}
              {branch.progress !== undefined && <progress aria-label="Simulated" value={branch.progress} />}
            </p>
          )}
          {scene && <Choices {...{ scene, onSelect }} isPlaying={player.isPlaying} />}
          {playback && (
            <Timeline {...{ playback, player }} actions={editing?.actions ?? []} hidesFuture={isLesson} />
          )}
        </div>
        {scene && hasPanels && <Panels scene={scene} />}
      </div>
      <div class="side">
        {branch.error !== undefined && (
          <p class="card error" role="alert">
            The run could not be simulated: {branch.error}
          </p>
        )}
        {branch.error !== undefined && !scene && editing && editing.actions.length > 0 && (
          <button type="button" onClick={() => undoFrom(editing.actions.length - 1, editing, player)}>
            Undo
          </button>
        )}
        {scene && selection && <Inspector {...{ scene, selection, controls, onSelect }} />}
        {scene && editing && (
          <ByHand {...{ branch, editing, player }}>
            {controls === undefined && (
              <p class="faint">
                The run is{' '}
                {scene.nowUs < scene.playback.endUs || scene.playback.isUnfinished
                  ? 'in its recovery phase'
                  : 'over'}
                . Go back in time to change something.
              </p>
            )}
            {controls && !selection && <Invitation tools={controls.tools} />}
            {controls &&
              !(selection?.type === 'machine' && scene.playback.clients.includes(selection.host)) && (
                <RequestForm
                  {...{ scene, controls }}
                  clients={scene.playback.clients.filter((host) => host !== 'operator')}
                />
              )}
          </ByHand>
        )}
        {summary}
        {scene && editing && (
          <Shortcuts {...{ scene, selection, controls, onSelect }} isBusy={branch.isBusy} />
        )}
      </div>
      {scene && !summary && (
        <div class="watch">
          <Checks scene={scene} setup={branch.setup} />
          <LatestEvents scene={scene} isBrief={isLesson} onSeek={player.seek} />
        </div>
      )}
    </div>
  );
}

const toolsByTarget: Readonly<Record<string, Controls['tools']>> = {
  'a machine': ['kill', 'pause', 'isolate', 'skew', 'timeout'],
  'a link': ['cut'],
  'a message': ['drop', 'delay', 'duplicate'],
};

/** Names only what the tools can be used on. */
function Invitation({ tools }: Pick<Controls, 'tools'>) {
  const targets = Object.entries(toolsByTarget)
    .filter(([, targetTools]) => targetTools.some((tool) => tools.includes(tool)))
    .map(([target]) => target);
  if (targets.length === 0) return null;
  const list = new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(targets);
  return <p class="faint">Select {list} to interfere with it.</p>;
}

/** Undefined when it is too late: faults occur only in the safety phase. */
function controlsOf(
  { nowUs, playback }: ClusterScene,
  { setup }: Branch,
  editing: Editing,
  player: Player,
  onAct: () => void,
): Controls | undefined {
  if (nowUs + 1 >= playback.safetyEndUs) return undefined;
  return {
    tools: editing.tools,
    operations: setup.operations,
    servers: playback.run.steerableTo ?? [],
    act(action, ...more) {
      const actions = more.reduce(
        (taken, next) => branched(taken, taken.at(-1)!.atUs, next),
        branched(editing.actions, player.presentUs(), action),
      );
      const { atUs } = actions.at(-1)!;
      onAct();
      player.shift(atUs);
      editing.onChange(actions, atUs);
      if (action.type !== 'request' || player.isPlaying || prefersStillness()) return;
      const isAsked = ({ client, callUs = 0 }: Operation) => client === action.client && callUs >= atUs;
      player.play(({ run }) => run.history.find(isAsked)?.returnUs ?? undefined);
    },
  };
}
