/**
 * Finds the keys on which few operations overlap, and that are linearizable: with many keys, nearly all are like this.
 * It walks through the history once and prepares nothing for a key.
 *
 * The operations on a key fall into *episodes*: between two of them nothing is pending, so every linearization puts
 * one after the other. What follows depends only on the states that an episode can lead to. An episode of one
 * operation leads to one state; for a few operations all orders are tried.
 *
 * An operation of unknown outcome takes effect just before an operation that would be impossible otherwise, or never.
 * So a key that is accepted has a linearization, but one that is not accepted may have one, too.
 */
import { getOrCreate } from '../collections.ts';
import { assertWellFormedOperation, type History, type Operation } from '../history.ts';
import { illegal, type Model, understanding } from '../models/index.ts';
import { same } from '../plain.ts';

/** Longer episodes, and those that can lead to more states, are left to others. */
const episodeMax = 6;
const statesMax = 8;

/** What is known about a key. It is small, because all of them are needed again and again. */
interface KeyState {
  /** The state after the current episode, as far as it is known, or `illegal`; and others that are possible. */
  state: unknown;
  alternatives: readonly unknown[];
  /** The state before the current episode. */
  stateBefore: unknown;
  /** The other states that were possible at that point. */
  alternativesBefore: readonly unknown[];
  /** The operations of the current episode. `state` takes only the first into account. */
  first: Operation | undefined;
  others: Operation[] | undefined;
  /** Operations of unknown outcome that have not taken effect. */
  unknown: Operation[] | undefined;
  /** The return of the last episode, and the latest one of the current. */
  over: number;
  until: number;
  size: number;
  /** Whether it is left to others. */
  isHard: boolean;
}

const none: readonly unknown[] = [];

export interface Quiet {
  /** The number of keys that are linearizable, and of their operations. */
  readonly keys: number;
  readonly operations: number;
  /** The operations on all other keys. */
  readonly others: Map<string | undefined, Operation[]>;
}

/** Reading a growing state takes time for each of its elements; the engines of such models do better. */
export const isQuick = ({ initial }: Model): boolean => typeof initial !== 'object' || initial === null;

/** If there are fewer keys among this many operations, engines take less time. */
const sample = { operations: 100, keys: 30 };

/**
 * @returns undefined if there are few keys
 * @throws HistoryError if the history is malformed or the model does not understand it
 */
export function quietKeys(history: History, model: Model): Quiet | undefined {
  const assertKnown = understanding(model);
  const keyStates = new Map<string | undefined, KeyState>();
  for (let at = 0; at < history.length; at++) {
    if (at === sample.operations && keyStates.size < sample.keys) return undefined;
    const operation = history[at]!;
    // Here, because every pass through a large history takes time.
    assertWellFormedOperation(operation, at);
    assertKnown(operation, at);
    const key = model.key(operation);
    const keyState = getOrCreate(keyStates, key, () => createKeyState(model.initial));
    keyState.size++;
    if (keyState.isHard || operation.type === 'fail') continue;
    if (operation.type === 'info') {
      keyState.unknown ??= [];
      keyState.unknown.push(operation);
      continue;
    }
    const { call } = operation;
    const returned = operation.return!;
    if (call > keyState.until) {
      finish(keyState, model);
      if (keyState.isHard) continue;
      keyState.over = keyState.until;
      keyState.until = returned;
      begin(keyState, operation, model);
      continue;
    }
    if (returned > keyState.until) keyState.until = returned;
    keyState.others ??= [];
    keyState.others.push(operation);
    // The key is hard to judge if this operation was recorded too late, or too many operations overlap.
    if (call <= keyState.over || keyState.others.length === episodeMax) keyState.isHard = true;
  }
  let [keys, operations] = [0, 0];
  const left = new Set<string | undefined>();
  for (const [key, keyState] of keyStates) {
    if (!keyState.isHard) finish(keyState, model);
    // Without a certain operation there is nothing to accept.
    if (keyState.isHard || keyState.until === Number.NEGATIVE_INFINITY) left.add(key);
    else {
      keys++;
      operations += keyState.size;
    }
  }
  const others =
    left.size === 0
      ? []
      : left.size === keyStates.size
        ? history
        : history.filter((operation) => left.has(model.key(operation)));
  return { keys, operations, others: Map.groupBy(others, model.key) };
}

const createKeyState = (initial: unknown): KeyState => ({
  state: initial,
  alternatives: none,
  stateBefore: initial,
  alternativesBefore: none,
  first: undefined,
  others: undefined,
  unknown: undefined,
  over: Number.NEGATIVE_INFINITY,
  until: Number.NEGATIVE_INFINITY,
  size: 0,
  isHard: false,
});

/** Begins an episode. Most have only one operation, and are over with that. */
function begin(keyState: KeyState, operation: Operation, model: Model): void {
  keyState.first = operation;
  keyState.stateBefore = keyState.state;
  keyState.alternativesBefore = keyState.alternatives;
  if (keyState.alternatives.length === 0) keyState.state = model.step(keyState.state, operation);
  else replay(keyState, [operation], model);
}

/** Ends the current episode, if there is one. */
function finish(keyState: KeyState, model: Model): void {
  if (keyState.others === undefined && keyState.state !== illegal) return;
  const episode = [keyState.first!, ...(keyState.others ?? [])];
  if (keyState.others !== undefined) replay(keyState, episode, model);
  keyState.others = undefined;
  for (const operation of keyState.state === illegal ? (keyState.unknown ?? []) : []) {
    if (operation.call > keyState.until) continue;
    replay(keyState, [...episode, { ...operation, type: 'info', return: Number.POSITIVE_INFINITY }], model);
    if (keyState.state === illegal) continue;
    keyState.unknown = keyState.unknown?.filter((other) => other !== operation);
    break;
  }
  if (keyState.state === illegal || keyState.alternatives.length > statesMax) keyState.isHard = true;
}

/** Sets the states to which the operations of an episode can lead. */
function replay(keyState: KeyState, episode: readonly Operation[], model: Model): void {
  const found: unknown[] = [];
  for (const state of [keyState.stateBefore, ...keyState.alternativesBefore])
    follow(state, episode, model, found);
  [keyState.state = illegal, ...keyState.alternatives] = found;
}

/** Adds the states to which the operations can lead, in all orders that respect real time. */
function follow(state: unknown, left: readonly Operation[], model: Model, found: unknown[]): void {
  if (left.length === 0) {
    if (!found.some((other) => same(other, state))) found.push(state);
    return;
  }
  for (const operation of left) {
    if (left.some((other) => other.return! < operation.call)) continue;
    const after = model.step(state, operation);
    if (after === illegal) continue;
    follow(
      after,
      left.filter((other) => other !== operation),
      model,
      found,
    );
  }
}
