/**
 * Linearizability of any object by definition. A *reference* is an object that shares no code with the models. A
 * history is correct if some order of its operations, with any choice of those whose outcome is unknown, is one of
 * its runs.
 */
import { endOf, type Operation } from '../../../sim/check/history.ts';
import { type Random, randomNumbers } from '../random.ts';

interface Request {
  readonly f: string;
  readonly value?: unknown;
}

export interface Reference<State = unknown> {
  /** The name of the model. */
  readonly name: string;
  readonly initial: State;
  /**
   * All possible answers to a request, each with the state after it. The answer `undefined` reveals nothing. An empty
   * list means that the client has to wait.
   */
  answers(
    state: State,
    request: Request & { readonly process: number },
  ): readonly (readonly [answer: unknown, after: State])[];
  /** @param fresh a number that no request has contained yet */
  ask(random: Random, fresh: number): Request;
  /** A plausible answer, which may be wrong. */
  lie(random: Random, request: Request): unknown;
  /** Whether two answers are the same. Default: whether their JSON is. */
  isSame?(answer: unknown, output: unknown): boolean;
  /** Operations that, one after another after any history without pending operations, are always illegal. */
  readonly violation: readonly (Request & { readonly output?: unknown })[];
  /** Whether values can be replaced by those of any other type. */
  readonly isOpaque?: boolean;
  /** One in this many answers is replaced, so that about half of the histories are illegal. */
  readonly wrongOneIn: number;
  /** The most operations for which all orders can be tried. Default: 8. */
  readonly operationsMax?: number;
}

const sameJson = (answer: unknown, output: unknown): boolean =>
  JSON.stringify(answer ?? null) === JSON.stringify(output ?? null);

/** Whether a history has a linearization. Only for a handful of operations. */
export function isRunOf<State>(reference: Reference<State>, history: readonly Operation[]): boolean {
  const isSame = reference.isSame ?? sameJson;
  const operations = history.filter(({ type }) => type !== 'fail');
  /** Sets of operations are bits. */
  const setOf = (isMember: (operation: Operation) => boolean): number =>
    operations.reduce((bits, operation, at) => (isMember(operation) ? bits | (1 << at) : bits), 0);
  const certain = setOf(({ type }) => type === 'ok');
  const before = operations.map(({ call }) => setOf((other) => endOf(other) < call));
  const failed = new Set<string>();
  const visit = (placed: number, state: State): boolean => {
    if ((placed & certain) === certain) return true;
    const configuration = `${placed} ${JSON.stringify(state)}`;
    if (failed.has(configuration)) return false;
    const isRun = operations.some((operation, at) => {
      if ((placed >> at) & 1 || (before[at]! & ~placed) !== 0) return false;
      return reference.answers(state, operation).some(([answer, after]) => {
        const isPossible =
          operation.type === 'info' || answer === undefined || isSame(answer, operation.output);
        return isPossible && visit(placed | (1 << at), after);
      });
    });
    if (!isRun) failed.add(configuration);
    return isRun;
  };
  return visit(0, reference.initial);
}

export interface Shape {
  readonly operations: number;
  readonly processes: number;
  /** One in this many operations has an unknown outcome; 0 for none. */
  readonly unknownOneIn: number;
  /** One in this many answers is replaced; 0 for none. */
  readonly wrongOneIn: number;
}

interface Running {
  readonly request: Request;
  readonly process: number;
  readonly at: number;
  effect?: { readonly answer: unknown };
}

/** After this many attempts in a row at which a client had to wait, the run ends. */
const waitsMax = 50;

/**
 * A history of clients of the reference that call one operation after another. Each takes effect at a random moment
 * between its call and its return. Operations that have to wait until the end have an unknown outcome, and no effect.
 */
export function historyFrom<State>(reference: Reference<State>, seed: number, shape: Shape): Operation[] {
  const random = randomNumbers(seed);
  const oneIn = (limit: number): boolean => limit > 0 && random(limit) === 0;
  const operations: Operation[] = [];
  const running: Running[] = [];
  const idle = Array.from({ length: shape.processes }, (_, process) => process);
  let nextProcess = shape.processes;
  let state = reference.initial;
  let waits = 0;
  for (let position = 1; waits < waitsMax; position++) {
    const mayCall = operations.length < shape.operations && idle.length > 0;
    if (mayCall && (running.length === 0 || random(2) === 0)) {
      const process = idle.splice(random(idle.length), 1)[0]!;
      const request = reference.ask(random, operations.length + 1);
      running.push({ request, process, at: operations.length });
      operations.push({ process, ...request, type: 'info', call: position, return: null });
      continue;
    }
    const picked = running[random(running.length)];
    if (picked === undefined) break;
    const { request, process, at, effect } = picked;
    if (effect === undefined) {
      const answers = reference.answers(state, { ...request, process });
      waits = answers.length === 0 ? waits + 1 : 0;
      const chosen = answers[random(Math.min(answers.length, 3))];
      if (chosen === undefined) continue;
      picked.effect = { answer: chosen[0] };
      state = chosen[1];
      continue;
    }
    running.splice(running.indexOf(picked), 1);
    if (oneIn(shape.unknownOneIn)) {
      idle.push(nextProcess++);
      continue;
    }
    idle.push(process);
    const isWrong = effect.answer !== undefined && oneIn(shape.wrongOneIn);
    const output = isWrong ? reference.lie(random, request) : effect.answer;
    operations[at] = { ...operations[at]!, type: 'ok', return: position, output };
  }
  return operations;
}

/** Operations that follow a history, one after another. */
export function after(
  history: readonly Operation[],
  operations: readonly Pick<Operation, 'f' | 'value' | 'output'>[],
): Operation[] {
  const end = Math.max(0, ...history.map((operation) => operation.return ?? operation.call));
  return operations.map((operation, at) => ({
    process: 1000,
    ...operation,
    type: 'ok',
    call: end + 1 + 2 * at,
    return: end + 2 + 2 * at,
  }));
}
