/** The picture of the cluster. Machines are buttons; links and messages are painted behind and in front of them. */
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import type { FaultFacts } from '../../../sim/engine/index.ts';
import { counted, span } from '../../numbers.ts';
import { useSize } from '../width.ts';
import { layOutColumns } from './columns.ts';
import type { Box } from './labels.ts';
import { isCrowd, layOut, type Place } from './layout.ts';
import type { LookupCounts } from './lookups.ts';
import { hues, Painter } from './paint.ts';
import type { MachineNow } from './playback.ts';
import { type ClusterScene, type Selection, selectionAt } from './scene.ts';
import type { PageSetup } from './setup.ts';
import { lockChips, operationText } from './words.ts';

const linesMax = 3;

/** The fewer machines there are, the larger they are drawn. */
const sizeOf = (machines: number): string => (machines <= 2 ? 'largest' : machines <= 5 ? 'larger' : '');

export interface StageProps {
  readonly scene: ClusterScene;
  readonly selection: Selection | undefined;
  readonly onSelect: (selection: Selection | undefined, isByKeyboard?: boolean) => void;
  readonly roles: PageSetup['roles'];
  /** The machine that the narration is about. */
  readonly spotlight?: string | undefined;
}

export function Stage({ scene, selection, onSelect, roles, spotlight }: StageProps) {
  const [ref, size] = useSize<HTMLDivElement>();
  const { servers, clients, topology } = scene.playback;
  const layout = useMemo(
    () => layOutColumns(topology, clients, size) ?? layOut(servers, clients, size),
    [topology, size],
  );
  const [behind, inFront] = [useRef<HTMLCanvasElement>(null), useRef<HTMLCanvasElement>(null)];
  useLayoutEffect(() => {
    new Painter(behind.current!, layout, scene).links(selection);
    new Painter(inFront.current!, layout, scene).traffic(selection, () => machineBoxesOn(ref.current!));
  });
  const under = ({ offsetX: x, offsetY: y }: MouseEvent) => selectionAt({ x, y }, scene, layout);
  return (
    <div class={`stage ${sizeOf(scene.machines.length)}`} ref={ref}>
      {/* The inspector offers the same to a keyboard. */}
      <canvas
        ref={behind}
        onClick={(event) => onSelect(under(event))}
        onMouseMove={(event) => event.currentTarget.classList.toggle('pointing', under(event) !== undefined)}
      />
      {scene.machines.map((machine) => {
        const { host } = machine;
        const place = layout.places.get(host)!;
        return (
          place.caption !== undefined && (
            <Machine
              key={host}
              {...{ machine, place, scene }}
              isChosen={selection?.type === 'machine' && selection.host === host}
              job={roles[host]}
              isLit={spotlight === host}
              onChoose={(isByKeyboard) => onSelect({ type: 'machine', host }, isByKeyboard)}
            />
          )
        );
      })}
      <canvas ref={inFront} class="traffic" />
      {isCrowd(servers) && <Census scene={scene} />}
    </div>
  );
}

/** The machines and the parts of their descriptions, whose sizes only the browser knows. */
function machineBoxesOn(stage: HTMLElement): Box[] {
  const { left, top } = stage.getBoundingClientRect();
  return [...stage.querySelectorAll('.machine button, .caption > *')].map((element) => {
    const { x, y, width, height } = element.getBoundingClientRect();
    return { x: x - left + width / 2, y: y - top + height / 2, width, height };
  });
}

interface MachineProps {
  readonly machine: MachineNow;
  readonly place: Place;
  readonly scene: ClusterScene;
  /** The role of the machine in the scenario. */
  readonly job: string | undefined;
  readonly isChosen: boolean;
  readonly isLit: boolean;
  readonly onChoose: (isByKeyboard: boolean) => void;
}

function Machine({ machine, place, scene, job, isChosen, isLit, onChoose }: MachineProps) {
  const { host, isServer, status, look, timer } = machine;
  // The runtime of a program sets timers all the time, which mean nothing to a viewer.
  const isTimerShown = timer !== undefined && !(timer.kind === 'next' && scene.playback.programs.isCluster);
  const left = !isTimerShown ? undefined : Math.max(0, Math.min(1, (timer.dueUs - scene.nowUs) / timer.ofUs));
  const role = status === 'down' ? '' : look.isLeader ? 'leads' : look.role === 'candidate' ? 'stands' : '';
  const classes = [
    'machine',
    isServer ? 'is-server' : 'is-client',
    `is-${status}`,
    role,
    scene.playback.duties.get(host),
    status !== 'down' && scene.playback.programs.standingAt(host, scene.nowUs) === 'former' && 'has-led',
    place.caption,
    isLit && 'lit',
  ];
  return (
    <div
      class={classes.filter(Boolean).join(' ')}
      style={{ left: `${place.x}px`, top: `${place.y}px`, '--radius': `${place.radius}px` }}
      data-host={host}
    >
      {left !== undefined && (
        <svg class={`timer ${timer!.kind}`} viewBox="-50 -50 100 100" aria-hidden="true">
          <circle r="46" />
          <circle r="46" class="left" pathLength="1" stroke-dasharray={`${left} 1`} />
        </svg>
      )}
      <button
        type="button"
        class={host.length > 4 ? 'long' : ''}
        style={{ '--letters': host.length }}
        aria-pressed={isChosen}
        onClick={({ detail }) => onChoose(detail === 0)}
      >
        {host}
      </button>
      <Caption {...{ machine, scene, job }} />
    </div>
  );
}

function Caption({ machine, scene, job }: Pick<MachineProps, 'machine' | 'scene' | 'job'>) {
  const { status, look, operation, faults } = machine;
  if (status === 'down' || status === 'starting') {
    return (
      <p class="caption">
        <span class={`chip ${status === 'down' ? 'bad' : 'plainly'}`}>{status}</span>
      </p>
    );
  }
  const decides = scene.playback.duties.get(machine.host) === 'decides' && 'decides';
  const title = [look.role ?? job, look.term, decides].filter(Boolean).join(' · ');
  const lookups = scene.playback.lookups.countsAt(machine.host, scene.nowUs);
  const stage = look.sagas.at(-1) ?? scene.playback.transactions.currentAt(machine.host, scene.nowUs);
  const chips = [
    ...(status === 'paused' ? [{ text: 'paused', tone: 'open' }] : []),
    ...faults.flatMap(troubleText).map((text) => ({ text, tone: 'open' })),
    ...(operation ? [operationChip(operation, scene)] : []),
    ...lockChips(machine, scene.nowUs),
    ...(stage && machine.isServer ? [stage] : []),
    ...look.values.map((text) => ({ text, tone: `hue-${scene.playback.values.get(text)! % hues}` })),
    ...(look.values.length > 0 ? [] : servedChips(machine, scene)),
    ...look.facts.map((text) => ({ text, tone: 'plainly' })),
  ];
  const shown = chips.slice(0, linesMax);
  return (
    <p class="caption">
      {title !== '' && <span class="title">{title}</span>}
      {look.votes && <Tally {...look.votes} />}
      {lookups && <HitsAndMisses {...lookups} />}
      {shown.map(({ text, tone }) => (
        <span key={text} class={`chip ${tone}`}>
          {text}
        </span>
      ))}
      {chips.length > shown.length && <span class="chip plainly">+{chips.length - shown.length}</span>}
    </p>
  );
}

/** The operation whose result makes a violation evident is marked as wrong, although it has succeeded. */
function operationChip(shown: NonNullable<MachineNow['operation']>, { playback, nowUs }: ClusterScene) {
  const { client, returnUs } = shown.operation;
  const chip = operationText(shown);
  const isWrong = playback.violations.some(
    ({ atUs, about: { operations = [] } }) =>
      atUs <= nowUs &&
      atUs === returnUs &&
      operations.some((named) => named.client === client && named.returnUs === returnUs),
  );
  return isWrong ? { text: `✕ ${chip.text.replace(/ ✓$/, '')}`, tone: 'bad' } : chip;
}

/** A value has the same colour on all machines, so that a stale one stands out. */
const servedChips = ({ host }: MachineNow, { playback, nowUs }: ClusterScene) =>
  playback.programs.servedAt(host, nowUs).map(({ type, value }) => ({
    text: `${type} ${value}`,
    tone: `hue-${playback.values.get(value)! % hues}`,
  }));

/** A dot for each voter: filled if its vote has arrived, and crossed if it has refused. */
function Tally({ voters, granted, refused }: NonNullable<MachineNow['look']['votes']>) {
  const count = voters.filter((voter) => granted.includes(voter)).length;
  const answerOf = (voter: string) =>
    granted.includes(voter) ? 'granted' : refused.includes(voter) ? 'refused' : 'awaited';
  return (
    <span class={`chip tally ${2 * count > voters.length ? 'good' : 'open'}`}>
      {voters.map((voter) => (
        <i key={voter} class={answerOf(voter)} />
      ))}
      {count} of {voters.length} votes
    </span>
  );
}

/** The result of the latest lookup stands out. */
function HitsAndMisses({ hits, misses, isLatestHit }: LookupCounts) {
  return (
    <span class="lookups">
      <span class={`chip ${isLatestHit ? 'good' : 'plainly'}`}>{counted(hits, 'hit')}</span>{' '}
      <span class={`chip ${isLatestHit ? 'plainly' : 'open'}`}>{counted(misses, 'miss', 'misses')}</span>
    </span>
  );
}

/** Faults that the picture does not show otherwise. */
function troubleText({ fault }: FaultFacts): string[] {
  switch (fault.kind) {
    case 'clock':
      if (!('offsetUs' in fault)) return ['wrong clock'];
      return [`clock ${span(Math.abs(fault.offsetUs))} ${fault.offsetUs < 0 ? 'behind' : 'ahead'}`];
    case 'disk':
      return [fault.shape === 'slow' ? 'slow disk' : 'faulty disk'];
    case 'packet':
    case 'bandwidth':
      return ['bad links'];
    case 'hold':
      return ['messages held'];
    case 'slow':
      return ['slow'];
    case 'byzantine':
      return ['lies'];
    case 'dns':
      return ['no DNS'];
    case 'partition':
    case 'kill':
    case 'pause':
    case 'restart':
    case 'members':
    case 'chore':
    case 'client':
      return [];
  }
}

/** How many servers of a crowd store what. */
function Census({ scene: { machines, playback } }: { readonly scene: ClusterScene }) {
  const servers = machines.filter(({ isServer }) => isServer);
  const groups = Map.groupBy(servers, ({ status, look }) =>
    status === 'up' ? (look.values[0] ?? 'no value') : status,
  );
  const order = (text: string) => playback.values.get(text) ?? -1;
  return (
    <ul class="census">
      {[...groups]
        .sort(([left], [right]) => order(right) - order(left))
        .slice(0, hues)
        .map(([text, { length }]) => (
          <li key={text}>
            <b>{length}</b>{' '}
            <span class={`chip ${order(text) < 0 ? 'plainly' : `hue-${order(text) % hues}`}`}>{text}</span>
          </li>
        ))}
    </ul>
  );
}
