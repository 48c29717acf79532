/**
 * What can be done to a run by hand. Every action becomes an entry of the scenario's script, which takes effect no earlier than the
 * action. Running that scenario again therefore repeats the past, and changes only the future.
 */
import type { Fault, Scenario, ScriptedOperation, TimedFault } from '../../../sim/engine/index.ts';
import { withOperation } from '../../../sim/engine/scenario/scenario.ts';
import { span } from '../../numbers.ts';
import { listed } from '../../words/faults.ts';
import { plainRequest } from '../../words/plain.ts';

/** Names a message by its link, its kind, and the time at which it would arrive. */
export interface MessageAction {
  readonly type: 'drop' | 'delay' | 'duplicate';
  readonly from: string;
  readonly to: string;
  readonly message: string;
  readonly dueUs: number;
  /** How much later the message, or its copy, arrives. */
  readonly byUs: number;
}

export type Action =
  | { readonly type: 'kill' | 'pause' | 'isolate'; readonly host: string }
  | { readonly type: 'cut'; readonly host: string; readonly others: readonly string[] }
  /** `skew` sets the wall clock by this much. `timeout` fires the machine's timers this much earlier. */
  | { readonly type: 'skew' | 'timeout'; readonly host: string; readonly byUs: number }
  | MessageAction
  | ({ readonly type: 'request' } & Pick<ScriptedOperation, 'client' | 'f' | 'key' | 'value' | 'server'>)
  /** Ends a fault, by its label. `restart` and `resume` end it for one machine only. */
  | { readonly type: 'restart' | 'resume'; readonly label: string; readonly host: string }
  | { readonly type: 'repair'; readonly label: string }
  /** Leaves out a fault of the scenario. */
  | { readonly type: 'skip'; readonly label: string };

export type TimedAction = Action & { readonly atUs: number };

const faultTools = [
  'kill',
  'pause',
  'isolate',
  'cut',
  'skew',
  'timeout',
  'drop',
  'delay',
  'duplicate',
] as const;
export const tools = [...faultTools, 'request'] as const;
export type Tool = (typeof tools)[number];

/** How a run can be changed. */
export interface Editing {
  readonly tools: readonly Tool[];
  readonly actions: readonly TimedAction[];
  /** @param atUs the time that a link to the new run shows */
  onChange(actions: readonly TimedAction[], atUs: number): void;
}

/** What the viewer may do now. */
export interface Controls {
  readonly tools: readonly Tool[];
  /** The functions that clients can be asked to perform. */
  readonly operations: readonly string[];
  /** The servers to which a client can be told to turn. */
  readonly servers: readonly string[];
  act(...actions: readonly [Action, ...Action[]]): void;
}

export const isFault = ({ type }: Action): boolean => faultTools.some((tool) => tool === type);

/** Whether one of these tools allows an action. Repairs need none. */
export const isAllowed = (action: Action, allowed: readonly Tool[]): boolean =>
  'label' in action || allowed.includes(action.type);

export const isAboutMessage = <T extends Action>(action: T): action is T & MessageAction =>
  action.type === 'drop' || action.type === 'delay' || action.type === 'duplicate';

/** Adds an action right after a time. What was done later belongs to another branch, and is dropped. */
export function branched(actions: readonly TimedAction[], nowUs: number, action: Action): TimedAction[] {
  return [...actions.filter(({ atUs }) => atUs <= nowUs), { ...action, atUs: Math.floor(nowUs) + 1 }];
}

/** Labels keep the random choices of a fault the same when its place changes. */
export const labelled = (faults: readonly TimedFault[]): (TimedFault & { readonly label: string })[] =>
  faults.map((line, index) => ({ ...line, label: line.label ?? `fault ${index + 1}` }));

/** @param scenario a plan, whose faults and operations have fixed times */
export function withActions(scenario: Scenario, actions: readonly TimedAction[]): Scenario {
  let faults: TimedFault[] = labelled(scenario.faults);
  let { script } = scenario.workload;
  // A scenario that was saved from a page has such labels already.
  const takenMax = Math.max(
    0,
    ...faults.map(({ label }) => Number(/^by hand (\d+)/.exec(label ?? '')?.[1] ?? 0)),
  );
  for (const [index, action] of actions.entries()) {
    switch (action.type) {
      case 'request': {
        const { client, atUs, f, key, value, server } = action;
        const given = {
          ...(key !== undefined && { key }),
          ...(value !== undefined && { value }),
          ...(server && { server }),
        };
        script = withOperation(script ?? [], { client, atUs, f, ...given });
        break;
      }
      case 'skip':
        faults = faults.filter(({ label }) => label !== action.label);
        break;
      case 'restart':
      case 'resume':
      case 'repair':
        faults = faults.flatMap((line) => (line.label === action.label ? ended(line, action) : [line]));
        break;
      default: {
        const atUs = isAboutMessage(action) ? Math.max(action.atUs, action.dueUs) : action.atUs;
        faults = [...faults, { atUs, label: `by hand ${takenMax + index + 1}`, fault: faultOf(action) }];
      }
    }
  }
  return { ...scenario, faults, workload: { ...scenario.workload, ...(script && { script }) } };
}

/** The fault with an end. If that is for one of several machines, each of them gets a fault of its own. */
function ended(line: TimedFault, action: TimedAction): TimedFault[] {
  const { fault } = line;
  const forUs = action.atUs - (line.atUs ?? 0);
  const isSplit =
    'host' in action && (fault.kind === 'pause' || (fault.kind === 'kill' && !fault.afterEffects));
  const end = (ending: TimedFault): TimedFault => {
    if (ending.fault.kind !== 'kill') return { ...ending, forUs };
    const { restartAfterUs: _, ...kill } = ending.fault;
    return { ...ending, forUs, fault: kill };
  };
  if (!isSplit || typeof fault.targets === 'string' || fault.targets.length === 1) return [end(line)];
  return fault.targets.map((host) => {
    const perHost = { ...line, label: `${line.label} ${host}`, fault: { ...fault, targets: [host] } };
    return host === action.host ? end(perHost) : perHost;
  });
}

function faultOf(
  action:
    | Extract<Action, { type: 'kill' | 'pause' | 'isolate' | 'cut' | 'skew' | 'timeout' }>
    | MessageAction,
): Fault {
  switch (action.type) {
    case 'kill':
      return { kind: 'kill', targets: [action.host], storage: 'lose-unsynced' };
    case 'pause':
      return { kind: 'pause', targets: [action.host] };
    case 'isolate':
      return { kind: 'partition', shape: 'isolate', targets: [action.host] };
    case 'cut':
      return { kind: 'partition', shape: 'groups', groups: [[action.host], action.others] };
    case 'skew':
      return { kind: 'clock', targets: [action.host], offsetUs: action.byUs };
    case 'timeout':
      return { kind: 'clock', targets: [action.host], skipUs: Math.max(1, action.byUs) };
    default: {
      const { type, from, to, message, byUs } = action;
      return {
        ...{ kind: 'packet', targets: [to], from, message, once: true },
        loss: [type === 'drop' ? 1 : 0, 1],
        duplicate: [type === 'duplicate' ? 1 : 0, 1],
        delay: { dist: 'constant', valueUs: byUs },
      };
    }
  }
}

export function actionText(action: Action): string {
  switch (action.type) {
    case 'kill':
      return `Crash ${action.host}`;
    case 'pause':
      return `Pause ${action.host}`;
    case 'isolate':
      return `Cut ${action.host} off from the other servers`;
    case 'cut':
      return `Cut ${action.host} off from ${listed(action.others)}`;
    case 'skew':
      return `Set the clock of ${action.host} ${action.byUs < 0 ? 'back' : 'ahead'} by ${span(Math.abs(action.byUs))}`;
    case 'timeout':
      return `Fire ${action.host}'s timer`;
    case 'drop':
      return `Drop ${action.message} from ${action.from} to ${action.to}`;
    case 'delay':
      return `Delay ${action.message} from ${action.from} to ${action.to} by ${span(action.byUs)}`;
    case 'duplicate':
      return `Duplicate ${action.message} from ${action.from} to ${action.to}`;
    case 'request':
      return `Let ${action.client} ${plainRequest(action)}${action.server === undefined ? '' : ` at ${action.server}`}`;
    case 'restart':
      return `Restart ${action.host}`;
    case 'resume':
      return `Resume ${action.host}`;
    case 'repair':
      return 'Repair a fault';
    case 'skip':
      return 'Leave out a fault';
  }
}

/** The fields of each type of action: `s` text, `s?` text or nothing, `n` a whole number, `+` one from 0, `l` a list of texts. */
const onHost = { host: 's' };
const onMessage = { from: 's', to: 's', message: 's', dueUs: '+', byUs: '+' };
const fields: Readonly<Record<TimedAction['type'], Readonly<Record<string, string>>>> = {
  ...{
    kill: onHost,
    pause: onHost,
    isolate: onHost,
    drop: onMessage,
    delay: onMessage,
    duplicate: onMessage,
  },
  cut: { host: 's', others: 'l' },
  skew: { host: 's', byUs: 'n' },
  timeout: { host: 's', byUs: '+' },
  request: { client: 's', f: 's', key: 's?', server: 's?' },
  restart: { label: 's', host: 's' },
  resume: { label: 's', host: 's' },
  repair: { label: 's' },
  skip: { label: 's' },
};

export function isAction(value: unknown): value is TimedAction {
  const given = (value ?? {}) as Readonly<Record<string, unknown>>;
  if (typeof given.type !== 'string' || !Object.hasOwn(fields, given.type)) return false;
  return Object.entries({ atUs: '+', ...fields[given.type as TimedAction['type']] }).every(([name, kind]) => {
    const part = given[name];
    if (kind === 'l') return Array.isArray(part) && part.every((item) => typeof item === 'string');
    if (kind === 'n' || kind === '+')
      return Number.isSafeInteger(part) && (kind === 'n' || Number(part) >= 0);
    return typeof part === 'string' || (kind === 's?' && part === undefined);
  });
}

/** Actions as a part of an address. */
export function writeActions(actions: readonly TimedAction[]): string {
  if (actions.length === 0) return '';
  const bytes = new TextEncoder().encode(JSON.stringify(actions));
  return bytes.toBase64({ alphabet: 'base64url', omitPadding: true });
}

/** Undefined if the text is damaged, for example because a link was cut off. */
export function readActions(text: string): TimedAction[] | undefined {
  if (text === '') return [];
  try {
    const bytes = Uint8Array.fromBase64(text, { alphabet: 'base64url' });
    const actions: unknown = JSON.parse(new TextDecoder().decode(bytes));
    return Array.isArray(actions) && actions.every(isAction) ? actions : undefined;
  } catch {
    return undefined;
  }
}
