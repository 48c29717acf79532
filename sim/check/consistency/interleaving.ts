/**
 * Searches for an order of operations that keeps that of each process and explains every answer. Whenever a read can
 * come next, it does, since it changes nothing. Of the writes, the one that was called first is tried first, because
 * most stores are nearly linearizable; and none that would replace a value which is still to be read.
 */
import type { History, Operation } from '../history.ts';
import { canonical } from '../plain.ts';
import { readBy, writtenBy } from './registers.ts';

export interface OrderBudget {
  readonly steps: number;
  isOver?(): boolean;
}

/** An operation with numbers for its key and values; -1 stands for none. */
interface Step {
  readonly operation: Operation;
  readonly key: number;
  /** The value that the operation found or, if it was refused, did not find. */
  readonly from: number;
  readonly to: number;
  readonly isFailedCas: boolean;
  readonly isOptional: boolean;
}

/** A choice between writes, and what had been done before it. */
interface Choice {
  readonly done: number;
  readonly processes: readonly number[];
  next: number;
}

const stepsPerLook = 1024;

/** `steps` or `time` is the budget that ran out. */
export function findOrder(
  history: History,
  initial: unknown,
  budget: OrderBudget,
  onStep: () => void = () => {},
): 'found' | 'none' | 'steps' | 'time' {
  const numbers = new Map<string, number>();
  const numberOf = (text: string): number => {
    const number = numbers.get(text) ?? numbers.size;
    numbers.set(text, number);
    return number;
  };
  const keys = new Map<string | undefined, number>();
  /** By key: the number of its value. */
  const stored: number[] = [];
  const byProcess = new Map<number, Step[]>();
  const detached: Step[][] = [];
  for (const operation of history.toSorted((first, right) => first.call - right.call)) {
    const { key: name, process, type, f, value, output } = operation;
    const key = keys.get(name) ?? keys.size;
    if (key === keys.size) {
      keys.set(name, key);
      stored.push(numberOf(canonical([key, initial])));
    }
    const isOptional = type !== 'ok';
    const isFailedCas = f === 'cas' && !isOptional && output === false;
    const read = f === 'cas' ? { value: (value as [unknown, unknown])[0] } : readBy(operation);
    const written = writtenBy(operation);
    // A read of unknown outcome says nothing.
    if (read === undefined && written === undefined) continue;
    const step: Step = {
      operation,
      key,
      from: read === undefined ? -1 : numberOf(canonical([key, read.value])),
      to: written === undefined ? -1 : numberOf(canonical([key, written.value])),
      isFailedCas,
      isOptional,
    };
    const ofProcess = byProcess.get(process);
    const last = ofProcess?.at(-1);
    // Nothing has to wait for an operation of unknown outcome.
    if (last?.isOptional) detached.push([last]);
    if (ofProcess === undefined || last?.isOptional)
      byProcess.set(process, [...(ofProcess?.slice(0, -1) ?? []), step]);
    else ofProcess.push(step);
  }
  const processes = [...byProcess.values(), ...detached];
  /** By value: operations to come that find it for certain, that may find it, and that may write it. */
  const readers = new Int32Array(numbers.size);
  const seekers = new Int32Array(numbers.size);
  const writers = new Int32Array(numbers.size);
  let left = 0;
  let refusals = 0;
  const count = ({ from, to, isFailedCas, isOptional }: Step, change: 1 | -1): void => {
    if (from !== -1 && !isFailedCas) {
      seekers[from]! += change;
      if (!isOptional) readers[from]! += change;
    }
    if (to !== -1) writers[to]! += change;
    if (!isOptional) left += change;
    if (isFailedCas) refusals += change;
  };
  for (const steps of processes) for (const step of steps) count(step, 1);

  const place = new Int32Array(processes.length);
  /** What was done: the process, and the value that was stored before. */
  const done: (readonly [process: number, before: number])[] = [];
  const nextOf = (process: number): Step | undefined => processes[process]![place[process]!];

  const fits = ({ key, from, isFailedCas }: Step): boolean =>
    from === -1 || (stored[key] === from) !== isFailedCas;

  function mayWrite(step: Step): boolean {
    const { key, from, to, isOptional } = step;
    if (to === -1 || !fits(step)) return false;
    // A write that no read returned may be left out, unless a cas was refused because of it.
    if (isOptional && seekers[to] === 0 && refusals === 0) return false;
    const value = stored[key]!;
    const others = readers[value]! - (from === value && !isOptional ? 1 : 0);
    return value === to || others === 0 || writers[value]! > 0;
  }

  function take(process: number): void {
    const step = nextOf(process)!;
    done.push([process, stored[step.key]!]);
    if (step.to !== -1) stored[step.key] = step.to;
    place[process]!++;
    count(step, -1);
    onStep();
  }

  function takeReads(): void {
    for (let process = 0; process < processes.length; process++) {
      for (
        let step = nextOf(process);
        step !== undefined && step.to === -1 && fits(step);
        step = nextOf(process)
      ) {
        take(process);
      }
    }
  }

  function returnTo(length: number): void {
    while (done.length > length) {
      const [process, before] = done.pop()!;
      place[process]!--;
      const step = nextOf(process)!;
      stored[step.key] = before;
      count(step, 1);
    }
  }

  const failed = new Set<string>();
  const here = (): string => `${place.join()} ${stored.join()}`;
  const choices: Choice[] = [];
  const enter = (): void => {
    takeReads();
    if (failed.size > 0 && failed.has(here())) return;
    const able = [...processes.keys()].filter((process) => {
      const step = nextOf(process);
      return step !== undefined && mayWrite(step);
    });
    able.sort((first, right) => nextOf(first)!.operation.call - nextOf(right)!.operation.call);
    choices.push({ done: done.length, processes: able, next: 0 });
  };
  enter();
  for (let turn = 1; left > 0; turn++) {
    const choice = choices.at(-1);
    if (choice === undefined) return 'none';
    if (turn > budget.steps) return 'steps';
    if (turn % stepsPerLook === 0 && budget.isOver?.()) return 'time';
    returnTo(choice.done);
    const process = choice.processes[choice.next++];
    if (process === undefined) {
      failed.add(here());
      choices.pop();
      continue;
    }
    take(process);
    enter();
  }
  return 'found';
}
