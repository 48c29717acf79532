/** Every event of a trace in words, as the subject of its host: `received appendEntries from n2`. */
import type { TraceEvent, TraceEventOf } from '../../sim/engine/index.ts';
import { lifeText } from '../terminal/state.ts';
import { faultBegan, faultEnded } from './faults.ts';
import { lossTexts } from './messages.ts';

export function traceEventText(event: TraceEvent): string {
  switch (event.type) {
    case 'operation':
      return operationText(event);
    case 'fault':
      return faultBegan(event);
    case 'heal':
      return faultEnded(event);
    case 'recovery':
      return `the recovery phase began: ${event.core.join(', ')} healed`;
    case 'deliver':
      return `received ${event.message} from ${event.from}`;
    case 'lost':
      return `${event.message} from ${event.from} to ${event.to} ${lossTexts[event.why]}`;
    case 'duplicated':
      return `${event.message} from ${event.from} to ${event.to} was duplicated`;
    case 'held':
      return `${event.message} from ${event.from} to ${event.to} was held back`;
    case 'reset':
      return `the connection from ${event.from} to ${event.to} was reset`;
    case 'timer':
      return 'a timer fired';
    case 'socket':
      return 'a socket was ready';
    case 'timeout':
      return 'a call timed out';
    case 'disk':
      return 'a file operation ended';
    case 'disk error':
      return `${event.operation} failed because of a disk fault${event.file === '' ? '' : ` (${event.file})`}`;
    default:
      return lifeText(event) ?? event.type;
  }
}

function operationText({ stage, f, key, value }: TraceEventOf<'operation'>): string {
  const what = `${f}${key === undefined ? '' : ` ${JSON.stringify(key)}`}`;
  const shown = value === undefined ? '' : ` ${JSON.stringify(value)}`;
  switch (stage) {
    case 'invoke':
      return `called ${what}${shown}`;
    case 'ok':
      return `${what} returned${shown}`;
    case 'fail':
      return `${what} was refused`;
    case 'info':
      return `${what}: outcome unknown`;
  }
}
