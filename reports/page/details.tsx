/** One event: what it changed on every machine, what caused it, and what it caused. */
import type { FileState, TraceEvent } from '../../sim/engine/index.ts';
import { traceEventText } from '../words/events.ts';
import { Contents } from './contents.tsx';
import type { HostState, RunModel } from './model.ts';
import { short } from './short.ts';
import { Named, seconds } from './text.tsx';

const effectsMax = 6;
const linesMax = 12;
const fieldsMax = 14;

/** What every part needs that links to events. */
interface Linking {
  readonly model: RunModel;
  readonly onSelect: (seq: number) => void;
}

export function EventDetails({
  model,
  seq,
  isPinned,
  onPin,
  onSelect,
}: Linking & { readonly seq: number; readonly isPinned: boolean; readonly onPin: () => void }) {
  const event = model.trace[seq];
  if (event === undefined) return null;
  const cause = event.cause < 0 ? undefined : model.index.firstOf(event.cause);
  const effects = model.effectsOf(event.event);
  const states = model.statesAt(seq);
  const changed = states.filter(({ isChanged }) => isChanged);
  const others = states.filter(({ isChanged }) => !isChanged);
  return (
    <section class="details" aria-label="The chosen event" aria-live="polite">
      <h2>
        {event.host !== undefined && <b>{event.host} </b>}
        <Named text={traceEventText(event)} names={model.lanes} />
      </h2>
      <p class="faint">
        at {seconds(event.atUs)}, event {event.seq + 1} of {model.trace.length}
      </p>
      <button type="button" class="plain" aria-pressed={isPinned} onClick={onPin}>
        {isPinned ? 'Show all events equally' : 'Highlight what influenced it, and what it influenced'}
      </button>
      {'role' in event && ('body' in event || 'content' in event) && (
        <Contents body={event.content ?? event.body} />
      )}
      <dl class="links">
        {cause !== undefined && (
          <div>
            <dt>Because</dt>
            <dd>
              <EventLink {...{ onSelect, model }} event={cause} />
            </dd>
          </div>
        )}
        {effects.length > 0 && (
          <div>
            <dt>Led to</dt>
            {effects.slice(0, effectsMax).map((effect) => (
              <dd key={effect}>
                <EventLink {...{ onSelect, model }} event={model.trace[effect]!} />
              </dd>
            ))}
            {effects.length > effectsMax && <dd class="faint">and {effects.length - effectsMax} more</dd>}
          </div>
        )}
      </dl>
      {event.host !== undefined && <Log {...{ model, onSelect }} host={event.host} until={seq} />}
      {changed.map((state) => (
        <Changes key={state.host} state={state} />
      ))}
      {others.length > 0 && (
        <details>
          <summary>{changed.length > 0 ? 'The other machines' : 'The state of every machine'}</summary>
          {others.map(({ host, after, diskAfter }) => (
            <div key={host} class="state">
              <h3>{host}</h3>
              {after === undefined && <p class="faint">exposes nothing, or is down</p>}
              <Fields fields={stateFields(after, diskAfter)} />
            </div>
          ))}
        </details>
      )}
    </section>
  );
}

function EventLink({ event, model, onSelect }: Linking & { readonly event: TraceEvent }) {
  return (
    <button type="button" class="link" onClick={() => onSelect(event.seq)}>
      {event.host !== undefined && <b>{event.host} </b>}
      <Named text={traceEventText(event)} names={model.lanes} />{' '}
      <span class="faint">{seconds(event.atUs)}</span>
    </button>
  );
}

/** What the machine had logged last. */
function Log({ model, host, until, onSelect }: Linking & { readonly host: string; readonly until: number }) {
  const lines: TraceEvent[] = [];
  for (let seq = until - 1; seq >= 0 && lines.length < linesMax; seq -= 1) {
    const event = model.trace[seq]!;
    if (event.host === host && event.type === 'log') lines.unshift(event);
  }
  if (lines.length === 0) return null;
  return (
    <details>
      <summary>The log of {host}</summary>
      {lines.map((event) => (
        <div key={event.seq}>
          <EventLink {...{ event, model, onSelect }} />
        </div>
      ))}
    </details>
  );
}

/** The fields and files that changed, with their values before and after. */
function Changes({ state }: { readonly state: HostState }) {
  const { host, before, after, diskBefore, diskAfter } = state;
  // What a machine exposed when it went down says nothing about the change, but what its disk has lost does.
  const old = stateFields(after === undefined ? undefined : before, diskBefore);
  const now = stateFields(after, diskAfter);
  const names = [...new Set([...old.keys(), ...now.keys()])].filter(
    (name) => old.get(name) !== now.get(name),
  );
  const title =
    (before === undefined) === (after === undefined)
      ? 'changed'
      : after === undefined
        ? 'went down'
        : 'came up';
  return (
    <div class="state">
      <h3>
        {host} {title}
      </h3>
      <table>
        <tbody>
          {names.slice(0, fieldsMax).map((name) => (
            <tr key={name}>
              <th scope="row">{name}</th>
              <td>
                {old.has(name) && <del>{old.get(name)}</del>} {now.has(name) && <ins>{now.get(name)}</ins>}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {names.length > fieldsMax && <p class="faint">and {names.length - fieldsMax} more fields</p>}
    </div>
  );
}

function Fields({ fields }: { readonly fields: ReadonlyMap<string, string> }) {
  return (
    <table>
      <tbody>
        {[...fields].slice(0, 4 * fieldsMax).map(([name, value]) => (
          <tr key={name}>
            <th scope="row">{name}</th>
            <td>{value}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** What a machine exposes and stores, by name: `log.lastIndex` → `3`, `disk: votes` → `40 bytes, 1 change not synced …`. */
function stateFields(state: object | undefined, disk: HostState['diskAfter']): Map<string, string> {
  const leaves = new Map<string, string>();
  const visit = (value: object, prefix: string) => {
    for (const [name, inner] of Object.entries(value)) {
      const isNested = typeof inner === 'object' && inner !== null && !Array.isArray(inner);
      if (isNested && Object.keys(inner).length > 0) visit(inner, `${prefix}${name}.`);
      else leaves.set(`${prefix}${name}`, short(inner));
    }
  };
  visit(state ?? {}, '');
  for (const [name, file] of Object.entries(disk)) {
    if (file !== null) leaves.set(`disk: ${name}`, fileText(file));
  }
  return leaves;
}

function fileText({ bytes, unsynced, end }: FileState): string {
  const changes = unsynced === 1 ? '1 change' : `${unsynced} changes`;
  return `${bytes} bytes${unsynced === 0 ? '' : `, ${changes} not synced`}: ${end}`;
}
