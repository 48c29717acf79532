/** The sentences of `sim/check`: violations, the reasons of engines, and mistakes in histories. */

import {
  checkers,
  HistoryError,
  linearizable,
  modelNamed,
  type Operation,
  readHistory,
  type Violation,
} from '../../sim/check/index.ts';
import { engines } from '../../sim/check/linearizable/engines/index.ts';
import { violationOfChecker, violationsOfInvariants } from '../check/examples.ts';
import { lines } from '../check/linearizable/engines/histories.ts';
import { timeline } from '../check/timeline.ts';
import { lists, registers } from '../check/transactions/notation.ts';
import { transcript } from '../transcripts/transcript.ts';

const inWords = ({ message, explanation = [] }: Violation): string =>
  [message, ...explanation.map((step) => `  - ${step}`)].join('\n');

/** The first line says what to do with the others. */
function execute([first = '', ...rest]: readonly string[]): string {
  const [command = '', name = '', ...words] = first.split(' ');
  const text = rest.join('\n');
  switch (command) {
    case 'examples':
      return name === 'checkers'
        ? [...checkers.keys()]
            .map((checkName) => `${checkName}: ${inWords(violationOfChecker(checkName))}`)
            .join('\n')
        : Object.entries(violationsOfInvariants)
            .map(([checkName, violation]) => `${checkName}: ${inWords(violation()!)}`)
            .join('\n');
    case 'judge':
      return judged(name, historyFrom(rest), JSON.parse(words.join(' ') || '{}'));
    case 'engine':
      return rest.map((line) => reasonOf(name, line.replaceAll(' | ', '\n'))).join('\n');
    case 'refuse':
      return rest.map((line) => refusal(name, JSON.parse(line))).join('\n');
    case 'read':
      return readHistory(text)
        .findings.map(({ line, column, message, hint }) =>
          [line, column, ` ${message}; ${hint}`].filter((part) => part !== undefined).join(':'),
        )
        .join('\n');
    default:
      throw new Error(`unknown command: ${first}`);
  }
}

function historyFrom(script: readonly string[]): Operation[] {
  if (script[0]?.includes(': [')) return timeline(script.join('\n'));
  return script.some((line) => /\bw[a-z]\d/.test(line)) ? registers(...script) : lists(...script);
}

function judged(name: string, history: Operation[], options: object): string {
  const verdict = checkers.get(name)!.judge(history, { ...options });
  if (verdict.verdict === 'failed') return verdict.violations.map(inWords).join('\n');
  return verdict.verdict === 'inconclusive' ? `unknown: ${verdict.reason}` : verdict.verdict;
}

function reasonOf(model: string, text: string): string {
  const decisions = engines
    .filter(({ models }) => models.includes(model))
    .map(({ judge }) => judge(lines(text), modelNamed(model)));
  return decisions
    .map((decision) =>
      decision.verdict === 'illegal' ? `${decision.rule}: ${decision.why}` : decision.verdict,
    )
    .join('\n');
}

function refusal(model: string, operation: object): string {
  const complete = { process: 0, f: '', type: 'ok', call: 0, return: 1, ...operation } as Operation;
  try {
    return linearizable([complete], modelNamed(model)).verdict;
  } catch (error) {
    if (error instanceof HistoryError) return error.message;
    throw error;
  }
}

transcript('reports/violations', execute);
