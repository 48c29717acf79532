/** Logs, locks, transactions and rings of all machines side by side, and what has happened lately. */

import { countWhile } from '../../../sim/check/collections.ts';
import { span } from '../../numbers.ts';
import { withoutOwnerIds } from '../../words/anomalies/violation.ts';
import { Named, seconds } from '../text.tsx';
import { isCrowd } from './layout.ts';
import { hues } from './paint.ts';
import type { MachineNow } from './playback.ts';
import type { ClusterScene } from './scene.ts';
import { lockChips, storyText } from './words.ts';

const logColumns = 10;
const transactionsMax = 3;
/** With more servers than this, only those that take part in a transaction have a row. */
const idleRowsMax = 5;
const storyLines = 5;

interface PanelProps {
  readonly scene: ClusterScene;
}

export function Panels({ scene }: PanelProps) {
  return (
    <div class="panels">
      <Logs scene={scene} />
      <Locks scene={scene} />
      <Transactions scene={scene} />
      <Ring scene={scene} />
    </div>
  );
}

function Logs({ scene }: PanelProps) {
  const owners = scene.machines.filter(({ look }) => look.log !== undefined);
  if (owners.length === 0) return null;
  const last = Math.max(...owners.map(({ look: { log } }) => log!.first + log!.entries.length - 1));
  const indexes = Array.from(
    { length: logColumns },
    (_, column) => Math.max(1, last - logColumns + 1) + column,
  );
  return (
    <section class="card logs" aria-label="Logs">
      <h2>
        Logs <span class="faint">a colour for each term; filled when committed</span>
      </h2>
      <table>
        <thead>
          <tr>
            <td />
            {indexes.map((index) => (
              <th key={index}>{index}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {owners.map(({ host, status, look: { log } }) => (
            <tr key={host} class={`is-${status}`}>
              <th>{host}</th>
              {indexes.map((index) => {
                const entry = log!.entries[index - log!.first];
                if (entry === undefined) return <td key={index}>{index < log!.first && '…'}</td>;
                const isCommitted = index <= log!.committed;
                return (
                  <td
                    key={index}
                    class={`entry hue-${(entry.term + hues - 1) % hues} ${isCommitted ? 'committed' : ''}`}
                    title={`${entry.text}: term ${entry.term}, ${isCommitted ? '' : 'not '}committed`}
                  >
                    {entry.text}
                  </td>
                );
              })}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

function Locks({ scene: { machines, nowUs } }: PanelProps) {
  const knowing = machines.filter(({ state }) => Array.isArray(state?.locked) || Array.isArray(state?.held));
  const involved = machines.filter((machine) => knowing.includes(machine) || machine.look.locks.length > 0);
  if (involved.length === 0) return null;
  const leaseOf = ({ timer }: MachineNow) => {
    if (timer?.kind !== 'lease') return null;
    const leftUs = Math.max(0, timer.dueUs - nowUs);
    return (
      <>
        <meter aria-label="Time left" max={timer.ofUs} value={leftUs} />{' '}
        {leftUs === 0 ? 'expired' : span(Math.ceil(leftUs / 1000) * 1000)}
      </>
    );
  };
  return (
    <section class="card locks" aria-label="Locks">
      <h2>
        Locks <span class="faint">as each machine sees them</span>
      </h2>
      <table>
        <tbody>
          {involved.map((machine) => (
            <tr key={machine.host} class={`is-${machine.status}`}>
              <th>{machine.host}</th>
              <td>
                {machine.look.locks.length === 0 && (
                  <span class="faint">{machine.isServer ? 'free' : 'holds none'}</span>
                )}
                {lockChips(machine, nowUs)
                  .slice(0, 2)
                  .map(({ text, tone }, index) => (
                    <span key={index} class={`chip ${tone}`}>
                      {text}
                    </span>
                  ))}
              </td>
              <td>{leaseOf(machine)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

function Transactions({ scene: { machines, playback, nowUs } }: PanelProps) {
  const shown = playback.transactions.latest(transactionsMax, nowUs);
  if (shown.length === 0) return null;
  const involved = machines
    .map(({ host, status, isServer, look }) => {
      const stageOf = (name: string) =>
        look.sagas.find(({ transaction }) => transaction === name) ??
        playback.transactions.stageAt(name, host, nowUs);
      return { host, status, isServer, stages: shown.map(stageOf) };
    })
    .filter(
      ({ isServer, stages }) => isServer && (playback.servers.length <= idleRowsMax || stages.some(Boolean)),
    );
  return (
    <section class="card transactions" aria-label="Transactions">
      <h2>Transactions</h2>
      <table>
        <thead>
          <tr>
            <td />
            {shown.map((name) => (
              <th key={name}>
                {name === shown.at(-1) && <b>latest: </b>}
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {involved.map(({ host, status, stages }) => (
            <tr key={host} class={`is-${status}`}>
              <th>{host}</th>
              {stages.map((stage, column) => (
                <td key={shown[column]}>{stage && <span class={`chip ${stage.tone}`}>{stage.text}</span>}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

/** Each server has its own idea of the ring, and they may differ. */
function Ring({ scene: { machines, playback } }: PanelProps) {
  const owners = machines.filter(({ look }) => look.ring !== undefined);
  if (owners.length === 0) return null;
  const hueOf = (host: string) => `hue-${playback.servers.indexOf(host) % hues}`;
  const at = (position: number, radius: number) => ({
    x: radius * Math.sin(2 * Math.PI * position),
    y: -radius * Math.cos(2 * Math.PI * position),
  });
  return (
    <section class="card rings" aria-label="Rings">
      <h2>
        Ring <span class="faint">as each server sees it, with the keys that it stores</span>
      </h2>
      {owners.map(({ host, look: { ring } }) => (
        <svg key={host} viewBox="-60 -60 120 120" role="img" aria-label={`The ring of ${host}`}>
          {ring!.arcs.map((owner, arc) => {
            const [from, to] = [at(arc / ring!.arcs.length, 36), at((arc + 1.1) / ring!.arcs.length, 36)];
            return <path key={arc} class={hueOf(owner)} d={`M${from.x} ${from.y}L${to.x} ${to.y}`} />;
          })}
          {Object.entries(ring!.keys).map(([key, position]) => (
            <text key={key} {...at(position, 51)}>
              {key}
            </text>
          ))}
          <text class={`owner ${hueOf(host)}`}>{host}</text>
        </svg>
      ))}
    </section>
  );
}

interface LatestEventsProps extends PanelProps {
  readonly isBrief: boolean;
  readonly onSeek: (atUs: number) => void;
}

export function LatestEvents({ scene: { playback, nowUs }, isBrief, onSeek }: LatestEventsProps) {
  const { story, servers, clients } = playback;
  const told = countWhile(story, ({ atUs }) => atUs <= nowUs);
  const names = isCrowd(servers) ? clients : [...servers, ...clients];
  return (
    <section class="card story" aria-label="Latest events">
      <h2>Latest events</h2>
      {told === 0 && <p class="faint">Nothing has happened yet.</p>}
      <ol>
        {story
          .slice(Math.max(0, told - storyLines), told)
          .reverse()
          .map((event) => (
            <li key={'seq' in event ? event.seq : `${event.host} ${event.atUs}`}>
              <button type="button" onClick={() => onSeek(event.atUs)}>
                <time>{seconds(event.atUs)}</time>
                <span>
                  <Named text={withoutOwnerIds(storyText(event, playback, isBrief))} names={names} />
                </span>
              </button>
            </li>
          ))}
      </ol>
    </section>
  );
}
