/** Checks of Maelstrom's workloads. */
import { duration } from '../../protocols/options.ts';
import {
  failed,
  type History,
  inconclusive,
  type Operation,
  passed,
  setFull,
  shownByOperations,
  stableLatenciesUs,
  type Verdict,
} from '../../sim/check/index.ts';
import { same } from '../../sim/check/plain.ts';
import type { Check, Workload } from '../../sim/engine/index.ts';
import { quietMs } from './messages.ts';

const of =
  (...names: readonly string[]) =>
  ({ name }: Workload): boolean =>
    names.includes(name);

const echoed: Check = {
  name: 'echoed',
  about: 'Every message is sent back unchanged.',
  kind: 'history',
  fits: of('echo'),
  judge({ history }) {
    const answers = history.filter(({ type }) => type === 'ok');
    const wrong = answers.find(({ value, output }) => !same(value, output));
    if (wrong === undefined) return answers.length > 0 ? passed : inconclusive('no message was sent back');
    const message = `${JSON.stringify(wrong.value)} was sent back as ${JSON.stringify(wrong.output)}`;
    return failed({ ...shownByOperations([wrong]), check: 'echoed', message });
  },
};

/** Judges what clients read once the nodes had time to agree. */
const afterRecovery = (
  name: string,
  about: string,
  workloads: readonly string[],
  judge: (history: History, reads: readonly Operation[]) => Verdict,
): Extract<Check, { judge: unknown }> => ({
  name,
  about,
  fits: of(...workloads),
  kind: 'eventually',
  timing: { class: 'liveness', due: ['recovery'], boundOption: 'within' },
  options: {
    within: duration(quietMs, 'How long the nodes may take to agree.'),
  },
  judge({ history, recoveryUs }, { within }) {
    if (recoveryUs === undefined) return inconclusive('the run ended before its recovery phase');
    const fromUs = recoveryUs.from + Number(within) * 1000;
    const reads = history.filter(
      ({ f, type, callUs = 0 }) => f === 'read' && type === 'ok' && callUs >= fromUs,
    );
    if (reads.length === 0) return inconclusive('no client read anything after the nodes had time to agree');
    if (history.some(({ f, callUs = 0 }) => f === 'add' && callUs >= recoveryUs.from)) {
      return inconclusive('clients still wrote in the recovery phase; writesUntil ends that');
    }
    return judge(history, reads);
  },
});

const elementsKept: Check = {
  ...afterRecovery(
    'elements-kept',
    'Every element that was added reaches all nodes, and none is lost.',
    ['broadcast', 'g-set'],
    (history, reads) => {
      const overall = setFull(history);
      if (overall.verdict !== 'passed') return overall;
      // The final reads overlap, so one that has an element would hide another that lacks it.
      const additions = history.filter(({ f }) => f === 'add');
      const each = reads.map((read) => setFull([...additions, read]));
      return each.find(({ verdict }) => verdict === 'failed') ?? overall;
    },
  ),
  figures({ history }): Record<string, number> {
    const latencies = stableLatenciesUs(history);
    if (latencies.length === 0) return {};
    return { stableLatencyUsP50: latencies[latencies.length >> 1]!, stableLatencyUsMax: latencies.at(-1)! };
  },
};

const countersAgree = afterRecovery(
  'counters-agree',
  'By the end of the run, every client reads the sum of all additions.',
  ['g-counter', 'pn-counter'],
  sumsRead,
);

function sumsRead(history: History, reads: readonly Operation[]): Verdict {
  const additions = history.filter(({ f, type }) => f === 'add' && type !== 'fail');
  // An addition of unknown outcome counts or does not.
  let sums = new Set([0]);
  for (const { type, value } of additions) {
    const delta = Number(value);
    const after = [...sums].map((sum) => sum + delta);
    sums = new Set(type === 'ok' ? after : [...sums, ...after]);
  }
  const first = reads.find(({ output }) => !sums.has(Number(output)));
  if (first === undefined) return passed;
  const range = [Math.min(...sums), Math.max(...sums)];
  const expected = range[0] === range[1] ? `${range[0]}` : `between ${range[0]} and ${range[1]}`;
  const message = `${first.client} finally reads ${JSON.stringify(first.output)}, but the sum of all additions is ${expected}`;
  return failed({ ...shownByOperations([first]), check: 'counters-agree', message });
}

export const checks: readonly Check[] = [echoed, elementsKept, countersAgree];
