import { expect, test } from 'vitest';
import { checkers, eventLog, HistoryError, type Operation, readHistory } from '../../../sim/check/index.ts';
import { type Random, randomNumbers } from '../random.ts';
import { evidenceOf, violationsOf } from '../violations.ts';

type Event = readonly [offset: number, event: number];
type Events = readonly Event[];

/**
 * One operation per word: `p1+7@0` producer 1 sends 7, which gets offset 0; without an offset the outcome is unknown, and `!`
 * says that it failed. `c1:0=7,1=8` consumer 1 polls these offsets; `c1?` its poll fails; `c1*` it is assigned the
 * partition, `c1~` it subscribes to it.
 */
function log(words: string): Operation[] {
  return words.split(' ').map((word, at): Operation => {
    const [, process, mark, rest = ''] = /^[pc](\d)(.)(.*)$/.exec(word)!;
    const common = { process: Number(process), call: 2 * at, return: 2 * at + 1, type: 'ok' } as const;
    if (mark === '*' || mark === '~') {
      return { ...common, f: mark === '*' ? 'assign' : 'subscribe', value: ['a'] };
    }
    if (mark === '?') return { ...common, f: 'poll', type: 'fail', value: [['poll']] };
    if (mark === ':') {
      const events = rest.split(',').map((pair) => pair.split('=').map(Number));
      return { ...common, f: 'poll', value: [['poll']], output: [['poll', { a: events }]] };
    }
    const [event, offset] = rest.split('@').map(Number);
    const send = { ...common, f: 'send', value: [['send', 'a', Number.parseInt(rest, 10)]] };
    if (rest.endsWith('!')) return { ...send, type: 'fail' };
    return offset === undefined
      ? { ...send, type: 'info' }
      : { ...send, output: [['send', 'a', [offset, event]]] };
  });
}

const anomaliesOf = (words: string, complete = false) =>
  violationsOf(eventLog(log(words), { complete })).map((violation) => evidenceOf(violation, 'event').anomaly);

test.each([
  ['every event is received in order', 'p1+7@0 p1+8@1 c2*a c2:0=7,1=8'],
  ['offsets may have gaps', 'p1+7@0 p1+8@4 c2*a c2:0=7 c2:4=8'],
  [
    'an event whose send had an unknown outcome may be in the log, or not',
    'p1+7 p2+8 p3+9@5 c4*a c4:2=8,5=9',
  ],
  ['another consumer has received the events before', 'p1+7@0 p1+8@1 c2*a c2:0=7 c3*a c3:1=8'],
  ['a consumer reads again after an assignment', 'p1+7@0 p1+8@1 c2*a c2:0=7,1=8 c2*a c2:0=7'],
  ['a consumer reads again after a failed poll', 'p1+7@0 p1+8@1 c2*a c2:0=7 c2? c2:0=7,1=8'],
  ['subscribers may be given another position at any time', 'p1+7@0 p1+8@1 c2~a c2:0=7,1=8 c2:0=7'],
  ['the last events have not been received yet', 'p1+7@0 p1+8@1 c2*a c2:0=7'],
])('accepted: %s', (_, words) => {
  expect(eventLog(log(words)).verdict).toBe('passed');
});

test.each([
  ['inconsistent-offset', 'p1+7@0 p2+8@0 c3*a c3:0=7'],
  ['duplicate', 'p1+7@0 c2*a c2:0=7,1=7'],
  ['never-sent', 'p1+7@0 c2*a c2:0=7,1=9'],
  ['never-sent', 'p1+7! c2*a c2:0=7'],
  ['lost', 'p1+7@0 p1+8@1 c2*a c2:1=8'],
  ['skipped', 'p1+7@0 p1+8@1 p1+9@2 c2*a c2:0=7,2=9 c3*a c3:1=8'],
  ['skipped', 'p1+7@0 p1+8@1 p1+9@2 c2*a c2:0=7 c2:2=9 c3*a c3:1=8'],
  ['polled-backwards', 'p1+7@0 p1+8@1 c2*a c2:0=7,1=8 c2:1=8'],
  ['sent-backwards', 'p1+7@1 p1+8@0 c2*a c2:0=8,1=7'],
])('rejected: %s in %s', (anomaly, words) => {
  expect(anomaliesOf(words)).toEqual([anomaly]);
});

test('with "complete", every acknowledged event must have been received', () => {
  expect(anomaliesOf('p1+7@0 p1+8@1 c2*a c2:0=7', true)).toEqual(['lost']);
  expect(anomaliesOf('p1+7@0', true)).toEqual(['lost']);
  expect(anomaliesOf('p1+7@0 p1+8 c2*a c2:0=7', true)).toEqual([]);
});

test('inconclusive if no event was received; refused if an event is sent twice', () => {
  expect(eventLog(log('p1+7@0 c2*a')).verdict).toBe('inconclusive');
  expect(() => eventLog(log('p1+7@0 p2+7@1'))).toThrow(HistoryError);
  expect(() => eventLog([{ ...log('p1+7@0')[0]!, f: 'read' }])).toThrow(HistoryError);
});

test("histories of Maelstrom's Kafka workload", () => {
  const text = (second: string) => `
{:process 0, :type :invoke, :f :send, :value [[:send "1" 9]], :time 1}
{:process 0, :type :ok, :f :send, :value [[:send "1" [0 9]]], :time 2}
{:process 1, :type :invoke, :f :assign, :value ["1"], :time 3}
{:process 1, :type :ok, :f :assign, :value ["1"], :time 4}
{:process 1, :type :invoke, :f :poll, :value [[:poll]], :time 5}
{:process 1, :type :ok, :f :poll, :value [[:poll {"1" [[0 ${second}]]}]], :time 6}`;
  const verdictOf = (history: string) =>
    checkers.get('event-log')!.judge(readHistory(history, { format: 'jepsen' }).operations).verdict;
  expect([verdictOf(text('9')), verdictOf(text('8'))]).toEqual(['passed', 'failed']);
});

const eventOf = (send: Operation): number => (send.value as [[string, string, number]])[0][2];
const placedBy = ({ f, type, output }: Operation): Events =>
  f === 'send' && type === 'ok' ? [(output as [[string, string, Event]])[0][2]] : [];
const receivedBy = ({ f, type, output }: Operation): Events =>
  f === 'poll' && type === 'ok' ? (output as [[string, { a: Events }]])[0][1].a : [];

/** By definition: whether some content of the partition explains every answer. */
function isExplained(history: readonly Operation[], offsetsMax: number, events: readonly number[]): boolean {
  const contents: (number | undefined)[][] = [[]];
  for (let offset = 0; offset < offsetsMax; offset++) {
    const shorter = contents.splice(0);
    for (const start of shorter) {
      for (const event of [undefined, ...events]) {
        if (event === undefined || !start.includes(event)) contents.push([...start, event]);
      }
    }
  }
  return contents.some((content) => explains(content, history));
}

function explains(content: readonly (number | undefined)[], history: readonly Operation[]): boolean {
  const sends = history.filter(({ f }) => f === 'send');
  const received = history.flatMap(receivedBy);
  const end = Math.max(-1, ...received.map(([offset]) => offset));
  const isSent = (event: number | undefined) =>
    event === undefined || sends.some((send) => send.type !== 'fail' && eventOf(send) === event);
  return (
    [...received, ...history.flatMap(placedBy)].every(([offset, event]) => content[offset] === event) &&
    content.every(isSent) &&
    history
      .flatMap(placedBy)
      .every(([offset]) => offset >= end || received.some(([other]) => other === offset)) &&
    history.every((operation, at) => {
      const ofProcess = history.slice(0, at + 1).filter(({ process }) => process === operation.process);
      const start = ofProcess.findLastIndex(({ f, type }) => f !== 'send' && (f !== 'poll' || type !== 'ok'));
      const isNext = ([offset]: Event, index: number, all: Events) =>
        index === 0 ||
        content.slice(all[index - 1]![0] + 1, offset + 1).filter((event) => event !== undefined).length === 1;
      const rises = ([offset]: Event, index: number, all: Events) =>
        index === 0 || offset > all[index - 1]![0];
      return (
        ofProcess.flatMap(placedBy).every(rises) &&
        ofProcess
          .slice(start + 1)
          .flatMap(receivedBy)
          .every(isNext)
      );
    })
  );
}

test('agrees with the definition on small histories', () => {
  const tally = { passed: 0, failed: 0, inconclusive: 0 };
  for (let seed = 0; seed < 1500; seed++) {
    const history = log(randomWords(randomNumbers(seed)));
    const { verdict } = eventLog(history);
    tally[verdict]++;
    const text = history.map((operation) => JSON.stringify(operation)).join('\n');
    expect(isExplained(history, 4, [1, 2, 3]), `seed ${seed}\n${text}`).toBe(verdict !== 'failed');
  }
  expect(Math.min(tally.passed, tally.failed)).toBeGreaterThan(200);
});

/** A log of up to three events whose answers are sometimes wrong. */
function randomWords(random: Random): string {
  const content: number[] = [];
  const words: string[] = [];
  const position = [0, 0, 0];
  const wrong = () => random(12) === 0;
  for (let event = 1, step = 0; step < 7; step++) {
    const consumer = random(2) + 1;
    if (random(2) === 0 && event <= 3) {
      const outcome = random(8);
      if (outcome > 0) content.push(event);
      const offset = wrong() ? random(4) : content.length - 1;
      words.push(`p${random(2) + 3}+${event}${['!', ''][outcome] ?? `@${offset}`}`);
      event++;
    } else if (random(4) === 0) {
      position[consumer] = random(2) === 0 ? 0 : position[consumer]!;
      words.push(`c${consumer}${random(3) === 0 ? '?' : '*'}`);
    } else {
      const start = wrong() ? random(3) : position[consumer]!;
      const events = content.slice(start, start + 1 + random(2));
      if (events.length === 0) continue;
      position[consumer] = start + events.length;
      words.push(
        `c${consumer}:${events.map((appended, at) => `${start + at}=${wrong() ? 1 + random(3) : appended}`)}`,
      );
    }
  }
  return words.length === 0 ? 'c1*' : words.join(' ');
}
