/** Wrong answers to reads and writes, by their usual names and in a plain sentence. */
import { type MissedWrite, missedWriteIn } from '../../../sim/check/consistency/missed-write.ts';
import { readBy, writtenBy } from '../../../sim/check/consistency/registers.ts';
import type { LinearizabilityEvidence, ReadRule } from '../../../sim/check/evidence.ts';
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
  if (evidence.core.size === 1 && only !== undefined && isPlainRead(only)) {
    if (refused === undefined)
      return {
        name: 'Read of an unwritten value',
        sentence: `${readText(only)}, which no earlier write explains`,
      };
    const sentence = `${readText(only)}, although ${formatCaller(refused)}'s write of that value had been refused`;
    return { name: 'Dirty read', sentence };
  }
  const [rejected] = evidence.next;
  if (rejected === undefined) return { name: usual, sentence: message };
  const { operation, why } = rejected;
  const others = operations.filter(({ call, type }) => call !== operation.call && type !== 'fail');
  // The steps show a transaction or a longer list better than a sentence can.
  const isShort = others.length > 0 && others.length <= 2 && operation.f !== 'txn';
  const context = isShort ? ` (${listed(others.map(plainOperation))})` : '';
  const name = nameOfRejected(operation, evidence) ?? usual;
  if (name === 'Lost update')
    return {
      name,
      sentence: `${plainOperation(operation)}, although it was ${valueText(evidence.prefix.state)} by then${context}`,
    };
  const subject = operation.f === 'txn' ? 'transaction' : invocationText(operation);
  return { name, sentence: `${formatCaller(operation)}'s ${subject} ${why}${context}` };
}

function nameOfRejected(
  { f, output }: Operation,
  { model, rule }: LinearizabilityEvidence,
): string | undefined {
  if (rule === 'issued-twice') return 'Duplicate id';
  if (f === 'cas' && output === true) return 'Lost update';
  if (!f.startsWith('acquire') || output === false || output === null) return undefined;
  return model === 'semaphore'
    ? 'Too many holders'
    : model.endsWith('mutex')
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
  { rule, missed: versions = 1, allowed }: Extract<Violation['evidence'], { type: 'reads' }>,
  usual: string,
): Headline {
  const { about, message } = violation;
  const { operations = [] } = about;
  const name = namesOfRules[rule] ?? usual;
  const missed = missedWriteIn(violation);
  if (missed !== undefined && allowed !== undefined) {
    const { read, newer } = missed;
    const ageUs = (read.callUs ?? 0) - (newer.returnUs ?? 0);
    const excess = [
      ...(allowed.withinUs > 0 ? [` ${span(ageUs)} earlier (the limit is ${span(allowed.withinUs)})`] : []),
      ...(allowed.versions > 0
        ? [`, and missed ${counted(versions, 'version')} (the limit is ${allowed.versions})`]
        : []),
    ];
    return { name, sentence: missedText(missed) + excess.join('') };
  }
  // A stale read only violates the guarantee of a session by itself if the same client knew better.
  if (missed !== undefined && (rule === 'stale-read' || missed.newer.client === missed.read.client))
    return { name, sentence: missedText(missed) };
  const isAboutOrder = namesOfRules[rule] === undefined && rule !== 'stale-read';
  if (!isAboutOrder || operations.length === 0 || operations.length > operationsMax)
    return { name, sentence: message };
  return { name, sentence: `no order of the writes explains that ${listed(operations.map(plainOperation))}` };
}

const isPlainRead = (operation: Operation): boolean =>
  operation.f !== 'cas' && readBy(operation) !== undefined;

/** `c1 read "a" = 3`, `c1 found nothing under "a"`. */
function readText(read: Operation): string {
  const { key, output = null } = read;
  const who = formatCaller(read);
  if (read.f === 'cas') return plainOperation(read);
  if (key === undefined) return `${who} read ${valueText(output)}`;
  return output === null
    ? `${who} found ${valueText(key)} empty`
    : `${who} read ${valueText(key)} = ${valueText(output)}`;
}

/** `c1 read "a" = 3 after its write of 4 had finished`. */
function missedText({ read, newer }: MissedWrite): string {
  const isOwn = formatCaller(newer) === formatCaller(read);
  const written = writtenBy(newer);
  if (written === undefined) {
    const { value = null } = readBy(newer)!;
    const seen = value === null ? 'found it deleted' : `read the newer value ${valueText(value)}`;
    return `${readText(read)} after ${isOwn ? 'it' : formatCaller(newer)} had ${seen}`;
  }
  const what = newer.f === 'delete' ? 'deletion' : `write of ${valueText(written.value)}`;
  return `${readText(read)} after ${isOwn ? 'its own' : `${formatCaller(newer)}'s`} ${what} had finished`;
}
