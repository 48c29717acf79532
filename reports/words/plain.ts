/** Operations for readers who know neither the protocol nor the names of its functions. */
import type { Operation } from '../../sim/engine/index.ts';
import { invocationText, operationText } from './counterexample.ts';
import { listed } from './faults.ts';
import { valueText } from './values.ts';

/** What was asked, with the answer if there is one. */
type Request = Pick<Operation, 'f' | 'key' | 'value' | 'output'>;

interface Verb {
  /** `write 9 to "a"`. */
  readonly does: string;
  /** With the answer: `read "a" and got 9`. */
  readonly did: string;
}

/**
 * The functions of the built-in workloads, and of models that clients of ordinary programs use. Others are shown as they are, even if
 * they have the same name.
 */
function verbOf(operation: Request): Verb | undefined {
  return operation.key === undefined ? verbWithoutKey(operation) : verbOfKey(operation, operation.key);
}

function verbOfKey({ f, value, output }: Request, key: string): Verb | undefined {
  const place = JSON.stringify(key);
  switch (f) {
    case 'get':
      return { does: `read ${place}`, did: `read ${place} and got ${valueText(output)}` };
    case 'put':
    case 'write': {
      const what = `${valueText(value)} to ${place}`;
      return { does: `write ${what}`, did: `wrote ${what}` };
    }
    case 'delete':
      return { does: `delete ${place}`, did: `deleted ${place}` };
    case 'cas': {
      if (!Array.isArray(value) || value.length !== 2) return undefined;
      const change = `${place} from ${valueText(value[0])} to ${valueText(value[1])}`;
      const did = output === false ? `did not change ${change}: it had another value` : `changed ${change}`;
      return { does: `change ${change}`, did };
    }
    case 'acquire': {
      const token = typeof output === 'number' ? ` with token ${output}` : '';
      const what = `the lock ${place}`;
      return { does: `acquire ${what}`, did: `acquired ${what}${token}` };
    }
    case 'release':
      return { does: `release the lock ${place}`, did: `released the lock ${place}` };
    default:
      return undefined;
  }
}

function verbWithoutKey({ f, value, output }: Request): Verb | undefined {
  const parts: readonly unknown[] = Array.isArray(value) ? value : [];
  const [first, second, third] = parts;
  if (f === 'transfer' && parts.length === 3) {
    const what = `${third} from ${first} to ${second}`;
    return { does: `transfer ${what}`, did: `transferred ${what}` };
  }
  if (f === 'book' && parts.length > 0 && parts.every(Array.isArray)) {
    const what = listed(parts.map(([service, item]) => `item ${item} at ${service}`));
    return { does: `book ${what}`, did: `booked ${what}` };
  }
  // Customer, number, product and quantity.
  if (f === 'place' && parts.length === 4) {
    const what = `order ${first}/${second}`;
    return { does: `place ${what}`, did: `placed ${what}` };
  }
  if (f === 'open' && value === undefined) {
    return { does: 'open a session', did: 'opened a session' };
  }
  if (f === 'close' && value === undefined) {
    return { does: 'close its session', did: 'closed its session' };
  }
  if (f === 'discover' && Array.isArray(output)) {
    return { does: 'look for servers', did: `found ${formatList(output)}` };
  }
  if (f === 'add' && typeof value === 'number') {
    return { does: `add ${value}`, did: `added ${value}` };
  }
  if (f === 'read' && value === undefined) {
    return { does: 'read', did: `read ${valueText(output)}` };
  }
  if (f === 'generate' && value === undefined) {
    return { does: 'generate an id', did: `got the id ${valueText(output)}` };
  }
  if (f === 'stamp' && value === undefined) {
    return { does: 'get a timestamp', did: `got the timestamp ${valueText(output)}` };
  }
  return undefined;
}

const formatList = (names: unknown): string =>
  Array.isArray(names) && names.length > 0 ? listed(names.map(String)) : 'nothing';

/** What a client asked for, without its name: `write 9 to "a"`. */
export const plainRequest = (operation: Request): string =>
  verbOf(operation)?.does ?? invocationText(operation);

/** `c1 wrote 9 to "a"`, `c1 tried to write 9 to "a", but got no answer`. */
export function plainOperation(operation: Operation): string {
  const verb = verbOf(operation);
  if (verb === undefined) return operationText(operation, false);
  const who = operation.client ?? 'a client';
  switch (operation.type) {
    case 'ok':
      return `${who} ${verb.did}`;
    case 'fail':
      return `${who} tried to ${verb.does}, but was refused`;
    case 'info':
      if (operation.return === null)
        return `${who} asked to ${verb.does}, and was still waiting when the run ended`;
      return `${who} tried to ${verb.does}, but got ${operation.answer?.label === undefined ? 'no answer' : `the answer ${operation.answer.label}`}`;
  }
}
