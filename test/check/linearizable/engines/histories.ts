/** Histories for the tests of engines: small ones, often wrong; large ones, all correct; and a short notation. */
import type { Operation } from '../../../../sim/check/history.ts';
import { casesOf, type Random } from '../../random.ts';
import type { SequentialObject } from './objects.ts';

export interface Shape {
  readonly operations: number;
  /** The longest time from call to effect, and from effect to return. Effects are 2 apart. */
  readonly width: number;
  /** One in this many operations has an unknown outcome; 0 for none. */
  readonly unknownOneIn: number;
  /** One in this many answers is replaced, often by a wrong one; 0 for none. */
  readonly wrongOneIn: number;
}

/** Each operation takes effect between its call and its return. Then some answers are replaced. */
export function smallHistory(random: Random, object: SequentialObject, shape: Shape): Operation[] {
  const operations: Operation[] = [];
  const oneIn = (limit: number): boolean => limit > 0 && random(limit) === 0;
  for (let at = 0; at < shape.operations; at++) {
    const { f, value, process = at } = object.ask(random);
    const call = 2 * at - random(shape.width);
    const returned = 2 * at + random(shape.width);
    const isUnknown = oneIn(shape.unknownOneIn);
    const happens = !isUnknown || random(2) === 0;
    const answer = happens ? object.answer(f, value, process) : undefined;
    const output = oneIn(shape.wrongOneIn) ? object.lie(f, value, random) : answer;
    const request = { process, f, ...(value !== undefined && { value }), call };
    operations.push(
      isUnknown
        ? { ...request, type: 'info', return: random(2) === 0 ? null : returned }
        : { ...request, type: 'ok', return: returned, ...(output !== undefined && { output }) },
    );
  }
  // Engines must not depend on the order of the operations.
  if (random(2) === 0) operations.sort((a, b) => a.call - b.call);
  return operations;
}

/** The length of histories for which an engine must not take quadratic time: 25,000 on a developer's machine. */
export const manyOperations = casesOf(100_000, 1);

export interface LargeShape {
  readonly operations: number;
  readonly clients: number;
  /** One in this many operations has an unknown outcome; 0, the default, for none. */
  readonly unknownOneIn?: number;
}

/** A linearizable history of clients that call one operation after another, sorted by call. */
export function largeHistory(
  random: Random,
  object: SequentialObject,
  { operations: count, clients, unknownOneIn = 0 }: LargeShape,
): Operation[] {
  const freeFrom = Array.from({ length: clients }, () => random(100));
  const drafts: { process: number; call: number; effect: number; return: number }[] = [];
  for (let at = 0; at < count; at++) {
    const process = at % clients;
    const call = freeFrom[process]! + random(20);
    const returned = call + 1 + random(200);
    drafts.push({ process, call, effect: call + random(returned - call + 1), return: returned });
    freeFrom[process] = returned + 1;
  }
  drafts.sort((a, b) => a.effect - b.effect);
  let nextProcess = clients;
  const operations = drafts.map((draft): Operation => {
    const { f, value, process = draft.process } = object.ask(random);
    const request = { process, f, ...(value !== undefined && { value }), call: draft.call };
    if (unknownOneIn > 0 && random(unknownOneIn) === 0) {
      if (random(2) === 0) object.answer(f, value, process);
      return { ...request, process: nextProcess++, type: 'info', return: null };
    }
    const output = object.answer(f, value, process);
    return { ...request, type: 'ok', return: draft.return, ...(output !== undefined && { output }) };
  });
  return operations.sort((a, b) => a.call - b.call);
}

/**
 * One operation per line, with its call and return: `write 1 0-10`, `read → 1 12-20`, `cas 1 2 → false 5-9`, or
 * `write 2 3-?` with an unknown outcome. Values are JSON. Each operation has its own process.
 */
export function lines(text: string): Operation[] {
  return text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '')
    .map((line, process): Operation => {
      const match = /^(\S+)\s*(.*?)\s*(?:→\s*(.*?)\s*)?(-?[\d.]+)-(-?[\d.]+|\?)$/.exec(line);
      if (match === null) throw new Error(`cannot read "${line}"`);
      const [, f = '', request = '', answer, call, returned] = match;
      const values = request === '' ? [] : request.split(/\s+/).map((word): unknown => JSON.parse(word));
      return {
        process,
        f,
        ...(values.length > 0 && { value: f === 'cas' ? values : values[0] }),
        ...(answer !== undefined && { output: JSON.parse(answer) }),
        type: returned === '?' ? 'info' : 'ok',
        call: Number(call),
        return: returned === '?' ? null : Number(returned),
      };
    });
}
