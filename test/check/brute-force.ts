/**
 * Linearizability of registers by definition: every order that respects real time, with every choice of the
 * operations whose outcome is unknown. It shares no code with the models. Only for a handful of operations.
 */
import { endOf, type Operation } from '../../sim/check/history.ts';
import { randomNumbers } from './random.ts';

export function hasLinearization(history: readonly Operation[]): boolean {
  const certain = history.filter((operation) => operation.type === 'ok');
  const unknown = history.filter((operation) => operation.type === 'info');
  for (let choice = 0; choice < 1 << unknown.length; choice++) {
    const chosen = unknown.filter((_, at) => (choice >> at) & 1);
    if (hasOrder([...certain, ...chosen], null)) return true;
  }
  return false;
}

function hasOrder(left: readonly Operation[], stored: unknown): boolean {
  if (left.length === 0) return true;
  return left.some((operation) => {
    if (left.some((other) => endOf(other) < operation.call)) return false;
    const rest = left.filter((other) => other !== operation);
    const after = step(operation, stored);
    return after !== undefined && hasOrder(rest, after.stored);
  });
}

/** Undefined if the operation cannot have had its answer. */
function step(operation: Operation, stored: unknown): { stored: unknown } | undefined {
  const isKnown = operation.type === 'ok';
  if (operation.f === 'read' || operation.f === 'get') {
    return isKnown && (operation.output ?? null) !== stored ? undefined : { stored };
  }
  if (operation.f === 'write' || operation.f === 'put') return { stored: operation.value };
  if (operation.f === 'delete') return { stored: null };
  const [from, to] = operation.value as [unknown, unknown];
  const succeeded = stored === from;
  if (isKnown && succeeded !== (operation.output !== false)) return undefined;
  return { stored: succeeded ? to : stored };
}

export interface Shape {
  readonly operations: number;
  readonly processes: number;
  /** The values are 1, 2, … up to this one. */
  readonly values: number;
  readonly functions: readonly string[];
  /** One in this many operations has an unknown outcome; 0 for none. */
  readonly unknownOneIn: number;
  /** One in this many answers is replaced by a random one; 0 for none. */
  readonly wrongOneIn: number;
  /** Whether 1, 2, 3 … are written, instead of repeated values. */
  readonly isDistinct?: boolean;
}

interface Running {
  readonly at: number;
  readonly operation: Operation;
  answer?: { readonly output: unknown };
}

/**
 * A history of clients of one register that call one operation after another. Each operation takes effect at a random
 * moment between its call and its return. Then some answers are replaced.
 */
export function randomHistory(seed: number, shape: Shape): Operation[] {
  const random = randomNumbers(seed);
  const oneIn = (limit: number): boolean => limit > 0 && random(limit) === 0;
  const pick = <T>(list: T[]): T => list.splice(random(list.length), 1)[0]!;
  const operations: Operation[] = [];
  const running: Running[] = [];
  const idle = Array.from({ length: shape.processes }, (_, process) => process);
  let nextProcess = shape.processes;
  let stored: unknown = null;
  let written = 0;
  const newValue = (): number => (shape.isDistinct ? ++written : 1 + random(shape.values));
  const anyValue = (): unknown => random(shape.values + 1) || null;
  const answer = ({ f, value }: Operation): unknown => {
    if (f === 'cas') return stored === (value as unknown[])[0];
    return f === 'read' || f === 'get' ? stored : undefined;
  };
  for (let position = 1; operations.length < shape.operations || running.length > 0; position++) {
    const mayCall = operations.length < shape.operations && idle.length > 0;
    if (mayCall && (running.length === 0 || random(2) === 0)) {
      const f = shape.functions[random(shape.functions.length)]!;
      const value =
        f === 'cas' ? [anyValue(), newValue()] : f === 'write' || f === 'put' ? newValue() : undefined;
      const operation: Operation = {
        process: pick(idle),
        f,
        value,
        type: 'info',
        call: position,
        return: null,
      };
      running.push({ at: operations.length, operation });
      operations.push(operation);
      continue;
    }
    const picked = running[random(running.length)]!;
    const { operation } = picked;
    if (picked.answer === undefined) {
      picked.answer = { output: answer(operation) };
      stored = step(operation, stored)?.stored;
      continue;
    }
    running.splice(running.indexOf(picked), 1);
    if (oneIn(shape.unknownOneIn)) {
      idle.push(nextProcess++);
      continue;
    }
    idle.push(operation.process);
    let { output } = picked.answer;
    if (output !== undefined && oneIn(shape.wrongOneIn)) {
      output = typeof output === 'boolean' ? !output : anyValue();
    }
    operations[picked.at] = { ...operation, type: 'ok', return: position, output };
  }
  return operations;
}
