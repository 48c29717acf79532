/** Wrong answers to reads and writes, by their usual names and in a plain sentence. */

import {
  isAboutRegisters,
  type MissedWrite,
  missedWriteIn,
  valueAfter,
} from '../../../sim/check/consistency/missed-write.ts';
import { readBy, writtenBy } from '../../../sim/check/consistency/registers.ts';
import type { LinearizabilityEvidence, OrderReason, ReadRule } from '../../../sim/check/evidence.ts';
import { same } from '../../../sim/check/plain.ts';
import { formatCaller } from '../../../sim/check/wording.ts';
import type { Operation, Violation } from '../../../sim/engine/index.ts';
import { counted, span } from '../../numbers.ts';
import { invocationText } from '../counterexample.ts';
import { listed } from '../faults.ts';
import { plainOperation } from '../plain.ts';
import { valueText } from '../values.ts';
import type { Headline } from './headline.ts';

/** At most this many operations fit into a sentence. */
const operationsMax = 6;

/** @param usual the name of a violation of its check */
export function linearizabilityHeadline(
  violation: Violation,
  evidence: LinearizabilityEvidence,
  usual: string,
): Headline {
  const { about, diagnoses = [], message } = violation;
  const { operations = [] } = about;
  const missed = missedWriteIn(violation);
  if (missed !== undefined) {
    const isLost = diagnoses.some(({ type }) => type === 'lost-write');
    const name = missed.read.f === 'cas' ? 'Lost update' : isLost ? 'Lost write' : 'Stale read';
    return { name, sentence: missedText(missed) };
  }
  const refused = operations.find(({ type }) => type === 'fail');
  const [only] = operations.filter((operation) => operation !== refused);
  if (
    evidence.core.size === 1 &&
    only !== undefined &&
    isAboutRegisters(violation) &&
    readBy(only) !== undefined
  ) {
    if (refused === undefined)
      return {
        name: 'Read of an unwritten value',
        sentence: `${readText(only)}, although nobody had written ${valueText(readBy(only)!.value)} there`,
      };
    const sentence = `${readText(only)}, although ${formatCaller(refused)}'s write of ${valueText(readBy(only)!.value)} had been refused`;
    return { name: 'Dirty read', sentence };
  }
  const [rejected] = evidence.next;
  if (rejected === undefined) return { name: usual, sentence: message };
  const { operation, why } = rejected;
  const subject = `${formatCaller(operation)}'s ${operation.f === 'txn' ? 'transaction' : invocationText(operation)}`;
  // The model's reason is about its initial state, but this answer is wrong in every state that the other operations could lead to.
  if (evidence.core.size === 1 && evidence.core.others > 0)
    return {
      name: usual,
      sentence: `${subject} returned ${valueText(operation.output)}, which no order of the other operations explains`,
    };
  const others = operations.filter(({ call, type }) => call !== operation.call && type !== 'fail');
  // The steps show a transaction or a longer list better than a sentence can.
  const isShort = others.length > 0 && others.length <= 2 && operation.f !== 'txn';
  const context = isShort ? ` (${listed(others.map(plainOperation))})` : '';
  const name =
    (isAboutRegisters(violation) && operation.f === 'cas' && operation.output === true
      ? 'Lost update'
      : nameOfRejected(operation, evidence)) ?? usual;
  if (name === 'Lost update')
    return {
      name,
      sentence: `${plainOperation(operation)}, although it was ${valueText(evidence.prefix.state)} by then${context}`,
    };
  return { name, sentence: `${subject} ${why}${context}` };
}

function nameOfRejected(
  { f, output }: Operation,
  { model, rule }: LinearizabilityEvidence,
): string | undefined {
  if (rule === 'issued-twice') return 'Duplicate id';
  if (!f.startsWith('acquire') || output === false || output === null) return undefined;
  return model === 'semaphore'
    ? 'Too many holders'
    : /mutex|read-write-lock/.test(model)
      ? 'Two lock holders'
      : undefined;
}

const namesOfRules: Readonly<Partial<Record<ReadRule, string>>> = {
  'thin-air-read': 'Read of an unwritten value',
  disagreement: 'Diverged replicas',
  'lost-write': 'Lost write',
  'overwritten-value': 'Overwritten value came back',
};

/** For the consistency models that are weaker than linearizability. */
export function readsHeadline(
  violation: Violation,
  { rule, cycle = [], missed: versions = 1, allowed }: Extract<Violation['evidence'], { type: 'reads' }>,
  usual: string,
): Headline {
  const { operations = [] } = violation.about;
  const name = namesOfRules[rule] ?? usual;
  const missed = missedWriteIn(violation);
  if (missed !== undefined) {
    const { versions: versionsMax = 0, withinUs = 0 } = allowed ?? {};
    const ageUs = (missed.read.callUs ?? 0) - (missed.newer.returnUs ?? 0);
    const sentence = [
      withinUs > 0 ? `${missedText(missed, ageUs)} (the limit is ${span(withinUs)})` : missedText(missed),
      ...(versionsMax > 0
        ? [`and missed ${counted(versions, 'version')} (the limit is ${versionsMax})`]
        : []),
    ];
    return { name, sentence: sentence.join(', ') };
  }
  const reads = operations.filter((operation) => readBy(operation) !== undefined);
  if (rule === 'disagreement' && reads.length === 2)
    return { name, sentence: `${listed(reads.map(readText))}, long after the writes had stopped` };
  const [shown, ...others] = cycle.filter(({ shownBy }) => shownBy !== undefined);
  if (shown?.before && others.length === 0)
    return { name, sentence: knownWriteText(shown.shownBy!, shown.before, shown.reason) };
  const last = reads.at(-1);
  const [known, ...further] = operations.filter(
    (write) =>
      last && write.key === last.key && writtenBy(write) && !same(valueAfter(write), valueAfter(last)),
  );
  if (['WriteCOInitRead', 'WriteCORead'].includes(rule) && last && known && further.length === 0)
    return { name, sentence: knownWriteText(last, known, 'overwritten') };
  if (others.length === 0 || operations.length > operationsMax) return { name, sentence: violation.message };
  const deeds = operations.map((operation) =>
    readBy(operation) ? readText(operation) : plainOperation(operation),
  );
  return { name, sentence: `these operations fit no order of the writes: ${deeds.join('; ')}` };
}

/** A read has returned an older value than a write of which its client knew. */
function knownWriteText(read: Operation, known: Operation, reason: OrderReason): string {
  const value = valueAfter(known);
  if (reason === 'read later')
    return `${readText(read)} after it had already ${value === null ? 'found it deleted' : `read the newer value ${valueText(value)}`}`;
  return formatCaller(known) === formatCaller(read)
    ? `${readText(read)}, although its own ${writeText(known)} is newer`
    : `${readText(read)}, although it had already seen an effect of ${formatCaller(known)}'s newer ${writeText(known)}`;
}

const writeText = (write: Operation): string =>
  write.f === 'delete' ? 'deletion' : `write of ${valueText(valueAfter(write))}`;

/** `c1 read "a" = 3`, `c1 found "a" empty`. */
function readText(read: Operation): string {
  const { key, output = null } = read;
  const who = formatCaller(read);
  if (read.f === 'cas') return plainOperation(read);
  if (key === undefined) return `${who} read ${valueText(output)}`;
  return output === null
    ? `${who} found ${valueText(key)} empty`
    : `${who} read ${valueText(key)} = ${valueText(output)}`;
}

/**
 * `c1 read "a" = 3 after its own write of 4 had finished`.
 * @param ageUs how long after, if that matters
 */
function missedText({ read, newer }: MissedWrite, ageUs?: number): string {
  const isOwn = formatCaller(newer) === formatCaller(read);
  const start = `${readText(read)}${ageUs === undefined ? '' : `, ${span(ageUs)}`} after`;
  if (writtenBy(newer) !== undefined)
    return `${start} ${isOwn ? 'its own' : `${formatCaller(newer)}'s`} ${writeText(newer)} had finished`;
  const value = valueAfter(newer);
  return `${start} ${isOwn ? 'it' : formatCaller(newer)} had already ${value === null ? 'found it deleted' : `read ${valueText(value)}`}`;
}
