/**
 * Sets, element by element: operations on one element reveal nothing about the others, so the elements can be judged
 * separately (linearizability is local: Herlihy & Wing 1990, theorem 1).
 *
 * Additions and removals that return whether the element was present alternate (alternation.ts). Those that return
 * nothing write `true` and `false` to a register (frontier.ts). A read of the whole set counts as a question about every
 * element. If each element by itself has a linearization, there may still be no moment at which a read saw all of
 * them, so a set that was read as a whole and has several elements is either illegal or undecided.
 */
import { endOf, type Operation } from '../../history.ts';
import { answeredFalse } from '../../models/model.ts';
import { show } from '../../plain.ts';
import { calledAt, named, returnedAt } from '../../wording.ts';
import { type EngineDecision, type Illegal, illegalBecause, type LinearizabilityEngine } from '../engine.ts';
import { type AlternationTurn, operationsOf, stuckTurn, type TurnKind } from './alternation.ts';
import { judgeReadsAndWrites } from './lazy.ts';
import { Kind, type RegisterHistory } from './register-history.ts';
import { ValueNumbers } from './values.ts';

/** The most questions about single elements that the reads of the whole set may amount to. */
const questionsMax = 20_000_000;

export const setEngine: LinearizabilityEngine = {
  name: 'elements',
  models: ['set'],
  judge(history, model) {
    const elements = new ValueNumbers();
    /** By element: the additions, removals and questions about it. */
    const operationsOn: Operation[][] = [];
    const numberOf = (element: unknown): number => {
      const number = elements.number(element);
      if (number === operationsOn.length) operationsOn.push([]);
      return number;
    };
    for (const element of model.initial as readonly unknown[]) numberOf(element);
    const initial = elements.count;
    const reads: { operation: Operation; present: ReadonlySet<number> }[] = [];
    for (const operation of history) {
      const { f, type, value, output } = operation;
      if (type !== 'ok' && (f === 'read' || f === 'contains')) continue;
      if (f !== 'read') {
        operationsOn[numberOf(value)]!.push(operation);
        continue;
      }
      const list = output as readonly unknown[];
      const present = new Set(list.map(numberOf));
      reads.push({ operation, present });
      if (present.size < list.length) {
        const why = `${named(operation)}, which returned at ${returnedAt(operation)}, contains an element twice`;
        return illegalBecause('listed-twice', why, [operation]);
      }
    }
    if (reads.length * elements.count > questionsMax) {
      return { verdict: 'undecided', reason: 'the whole set was read too often' };
    }
    let undecided: EngineDecision | undefined;
    for (const [element, operations] of operationsOn.entries()) {
      const turns = operations.map((operation): AlternationTurn => ({ operation, kind: kindOf(operation) }));
      for (const { operation, present } of reads) {
        turns.push({ operation, kind: present.has(element) ? 'saw taken' : 'saw free' });
      }
      const decision = judgeElement(show(elements.value(element)), operations, turns, element < initial);
      if (decision.verdict === 'illegal') return decision;
      if (decision.verdict === 'undecided') undecided = decision;
    }
    if (undecided !== undefined) return undecided;
    if (reads.length === 0 || elements.count <= 1) return { verdict: 'linearizable' };
    return { verdict: 'undecided', reason: 'the whole set was read' };
  },
};

/** An element that is present is taken. */
function kindOf(operation: Operation): TurnKind {
  if (operation.f === 'add') return answeredFalse(operation) ? 'saw taken' : 'take';
  if (operation.f === 'remove') return answeredFalse(operation) ? 'saw free' : 'return';
  return operation.output === true ? 'saw taken' : 'saw free';
}

/**
 * @param operations the additions, removals and questions about the element; `turns` also has the reads of the whole
 * set
 */
function judgeElement(
  element: string,
  operations: readonly Operation[],
  turns: readonly AlternationTurn[],
  isPresentInitially: boolean,
): EngineDecision {
  const changes = operations.filter(({ f, type }) => f !== 'contains' && type === 'ok');
  const informative = changes.filter(({ output }) => typeof output === 'boolean');
  if (informative.length === 0) {
    const decision = judgeReadsAndWrites(createRegisterHistory(turns, isPresentInitially));
    return decision.verdict === 'illegal'
      ? { ...decision, why: whyWrong(decision, element, isPresentInitially) }
      : decision;
  }
  if (informative.length < changes.length) {
    const reason = 'some changes of an element returned whether it was present, and others did not';
    return { verdict: 'undecided', reason };
  }
  const stuck = stuckTurn(turns, isPresentInitially);
  if (stuck === undefined) return { verdict: 'linearizable' };
  const { turn, last } = stuck;
  const isPresent = turn.kind === 'take' || turn.kind === 'saw free';
  const since =
    last === undefined ? 'from the start' : `since ${named(last)}, which was called at ${calledAt(last)}`;
  const why =
    `element ${element}: ${named(turn.operation)} returned at ${returnedAt(turn.operation)}, although the ` +
    `element was ${isPresent ? 'present' : 'absent'} ${since}, and no other ` +
    `${isPresent ? 'removal' : 'addition'} had been called that could have come in between`;
  return illegalBecause(isPresent ? 'still-there' : 'not-there', why, operationsOf(stuck));
}

/** In the words of a set, since the decision is about a register with the values `true` and `false`. */
function whyWrong({ rule, why, conflict }: Illegal, element: string, isPresentInitially: boolean): string {
  const change = isPresentInitially ? 'removed' : 'added';
  const [read, first] = conflict;
  if (rule === 'read-of-unwritten') return `${named(read!)} is wrong: ${element} was never ${change}`;
  if (rule !== 'read-before-write') return `element ${element}: ${why}`;
  return `${named(read!)} returned at ${returnedAt(read!)}, before ${element} was ${change} by ${named(first!)}`;
}

/** An element as a register with the values `false` and `true`. */
function createRegisterHistory(
  turns: readonly AlternationTurn[],
  isPresentInitially: boolean,
): RegisterHistory {
  const values = new ValueNumbers();
  const [absent, present] = [values.number(false), values.number(true)];
  const isWrite = ({ kind }: AlternationTurn): boolean => kind === 'take' || kind === 'return';
  const numberOf = ({ kind }: AlternationTurn): number =>
    kind === 'take' || kind === 'saw taken' ? present : absent;
  return {
    operations: turns.map(({ operation }) => operation),
    count: turns.length,
    kind: Uint8Array.from(turns, (turn) => (isWrite(turn) ? Kind.write : Kind.read)),
    from: Int32Array.from(turns, (turn) => (isWrite(turn) ? -1 : numberOf(turn))),
    to: Int32Array.from(turns, (turn) => (isWrite(turn) ? numberOf(turn) : -1)),
    call: Float64Array.from(turns, ({ operation }) => operation.call),
    returned: Float64Array.from(turns, ({ operation }) => endOf(operation)),
    values,
    initial: isPresentInitially ? present : absent,
  };
}
