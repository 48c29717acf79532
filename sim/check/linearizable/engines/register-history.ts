/** The operations on one register, in arrays. */
import { endOf, type Operation } from '../../history.ts';
import { ValueNumbers } from './values.ts';

/** A refused cas found any value but the one that it expected. */
export const Kind = { read: 0, write: 1, cas: 2, refused: 3 } as const;

/** Arrays are indexed by operation. Operations that can neither have an effect nor reveal anything are left out. */
export interface RegisterHistory {
  readonly operations: readonly Operation[];
  readonly count: number;
  /** One of `Kind`. */
  readonly kind: Uint8Array;
  /** The number of the value that was read or expected, or -1. */
  readonly from: Int32Array;
  /** The number of the value that was written, or -1. */
  readonly to: Int32Array;
  readonly call: Float64Array;
  /** Infinite if the outcome is unknown: the operation may take effect at any time after its call, or never. */
  readonly returned: Float64Array;
  readonly values: ValueNumbers;
  /** The number of the initial value. */
  readonly initial: number;
}

/** Undefined if an operation is not one of a register. */
export function createRegisterHistory(
  history: readonly Operation[],
  initial: unknown,
): RegisterHistory | undefined {
  const values = new ValueNumbers();
  const initialNumber = values.number(initial);
  /** The operations that count: the history itself as long as none is left out. */
  let counting: Operation[] | undefined;
  let at = 0;
  const kind = new Uint8Array(history.length);
  const from = new Int32Array(history.length).fill(-1);
  const to = new Int32Array(history.length).fill(-1);
  const call = new Float64Array(history.length);
  const returned = new Float64Array(history.length);
  for (let index = 0; index < history.length; index++) {
    const operation = history[index]!;
    const { f, type, value, output } = operation;
    if (at < index) counting ??= history.slice(0, at);
    switch (f) {
      case 'read':
      case 'get':
        if (type !== 'ok') continue;
        kind[at] = Kind.read;
        from[at] = values.number(output);
        break;
      case 'write':
      case 'put':
        kind[at] = Kind.write;
        to[at] = values.number(value);
        break;
      case 'delete':
        kind[at] = Kind.write;
        to[at] = values.number(null);
        break;
      case 'cas': {
        if (!Array.isArray(value) || value.length !== 2) return undefined;
        const [expected, written] = [values.number(value[0]), values.number(value[1])];
        const isRead = expected === written;
        if (isRead && type !== 'ok') continue;
        from[at] = expected;
        if (type === 'ok' && output === false) kind[at] = Kind.refused;
        else if (isRead) kind[at] = Kind.read;
        else {
          kind[at] = Kind.cas;
          to[at] = written;
        }
        break;
      }
      default:
        return undefined;
    }
    call[at] = operation.call;
    returned[at] = endOf(operation);
    counting?.push(operation);
    at++;
  }
  const count = at;
  const operations = counting ?? (at === history.length ? history : history.slice(0, at));
  // A view of a small array costs more than a copy.
  const cut = <T extends Uint8Array | Int32Array | Float64Array>(array: T): T =>
    count === history.length ? array : (array.slice(0, count) as T);
  return {
    operations,
    count,
    kind: cut(kind),
    from: cut(from),
    to: cut(to),
    call: cut(call),
    returned: cut(returned),
    values,
    initial: initialNumber,
  };
}

/** The operations with these indexes, in this order. */
export function selected(register: RegisterHistory, chosen: readonly number[]): RegisterHistory {
  return {
    ...register,
    operations: chosen.map((operation) => register.operations[operation]!),
    count: chosen.length,
    kind: Uint8Array.from(chosen, (operation) => register.kind[operation]!),
    from: Int32Array.from(chosen, (operation) => register.from[operation]!),
    to: Int32Array.from(chosen, (operation) => register.to[operation]!),
    call: Float64Array.from(chosen, (operation) => register.call[operation]!),
    returned: Float64Array.from(chosen, (operation) => register.returned[operation]!),
  };
}
