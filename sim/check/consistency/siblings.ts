/**
 * Stores that keep concurrent versions as siblings (DeCandia et al., *Dynamo*, SOSP 2007, §4.4): no write is lost
 * silently, and overwritten values stay overwritten.
 */
import type { ReadRule } from '../evidence.ts';
import { endOf, type History, type Operation } from '../history.ts';
import { canonical, show } from '../plain.ts';
import { failed, inconclusive, passed, shownByOperations, type Verdict, type Violation } from '../verdict.ts';
import { calledAt, formatCaller, returnedAt } from '../wording.ts';

const name = 'siblings-kept';
const violationsMax = 5;

/**
 * The value of a `put` or `delete`: what to write (null to delete), and the values that the client had seen, which it
 * overwrites.
 */
interface Argument {
  readonly value: unknown;
  readonly over: readonly unknown[];
}

interface Write {
  readonly operation: Operation;
  readonly value: unknown;
  readonly isDelete: boolean;
  /** The writes whose values it overwrites. */
  over: readonly Write[];
}

/**
 * Judges `put` and `delete`, whose values are `{ value, over }`, and `get`, which returns a list of values. Every
 * value must be written only once. A write *descends* from the writes whose values it overwrites, and from their
 * ancestors. For every get:
 * 1. Each put that was acknowledged before the call is returned, or a descendant of it is, or a delete that descends
 *    from it had been called. Otherwise the put is lost.
 * 2. No value is returned whose descendant was acknowledged before the call. Otherwise an overwritten value is back.
 * 3. Every value that is returned was written.
 *
 * This holds where read and write quorums overlap; with smaller quorums a get may know less. Takes time proportional
 * to gets times writes of a key.
 */
export function siblingsKept(history: History): Verdict {
  const violations: Violation[] = [];
  let hasGets = false;
  for (const part of Map.groupBy(history, (operation) => operation.key).values()) {
    const writes = writesIn(part);
    for (const get of part) {
      if (get.f !== 'get' || get.type !== 'ok') continue;
      hasGets = true;
      const violation = judgeGet(get, writes);
      if (violation !== undefined) violations.push(violation);
      if (violations.length === violationsMax) return failed(...violations);
    }
  }
  if (violations.length > 0) return failed(...violations);
  return hasGets ? passed : inconclusive('no get succeeded, so nothing shows whether siblings were kept');
}

function writesIn(part: readonly Operation[]): Write[] {
  const byValue = new Map<string, Write>();
  const writes: Write[] = [];
  for (const operation of part) {
    if (operation.f === 'get' || operation.type === 'fail') continue;
    const { value } = operation.value as Argument;
    const write: Write = { operation, value, isDelete: value === null, over: [] };
    writes.push(write);
    byValue.set(canonical(value), write);
  }
  for (const write of writes) {
    const { over } = write.operation.value as Argument;
    write.over = over
      .map((value) => byValue.get(canonical(value)))
      .filter((overwritten) => overwritten !== undefined);
  }
  return writes;
}

function judgeGet(get: Operation, writes: readonly Write[]): Violation | undefined {
  const returned = new Set((get.output as readonly unknown[]).map(canonical));
  const shown = writes.filter(({ isDelete, value }) => !isDelete && returned.has(canonical(value)));
  const acknowledged = writes.filter(({ operation }) => endOf(operation) < get.call);
  const answer = `${formatCaller(get)}'s get of ${show(get.key)} (called at ${calledAt(get)}) returned ${show(get.output)}`;
  const violation = (rule: ReadRule, message: string, ...others: readonly Write[]): Violation => ({
    check: name,
    message,
    ...shownByOperations([...others.map(({ operation }) => operation), get]),
    evidence: { type: 'reads', rule },
  });

  if (shown.length < returned.size) {
    return violation('thin-air-read', `${answer}, but not all of these values were ever written`);
  }

  const overwritten = withAncestors(acknowledged.flatMap(({ over }) => over));
  const back = shown.find((write) => overwritten.has(write));
  const by = back && acknowledged.find(({ over }) => withAncestors(over).has(back));
  if (back !== undefined && by !== undefined) {
    const message =
      `${answer}, although ${nameOf(by)}, acknowledged at ${returnedAt(by.operation)}, had overwritten ` +
      `${nameOf(back)}`;
    return violation('overwritten-value', message, back, by);
  }

  const deletes = writes.filter(({ isDelete, operation }) => isDelete && operation.call <= endOf(get));
  const accounted = withAncestors([...shown, ...deletes]);
  const lost = acknowledged.find((write) => !write.isDelete && !accounted.has(write));
  if (lost === undefined) return undefined;
  const message =
    `${answer}, which includes neither ${nameOf(lost)} (acknowledged at ${returnedAt(lost.operation)}) ` +
    `nor a write that replaced it`;
  return violation('lost-write', message, lost);
}

function withAncestors(writes: readonly Write[]): Set<Write> {
  const past = new Set(writes);
  // The set grows while it is walked.
  for (const write of past) for (const earlier of write.over) past.add(earlier);
  return past;
}

const nameOf = ({ operation, isDelete, value }: Write): string =>
  isDelete ? `${formatCaller(operation)}'s delete` : `${formatCaller(operation)}'s put ${show(value)}`;
