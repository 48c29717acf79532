/** Divides a counterexample into the steps of a story: what to say, and which part of the run to play meanwhile. */

import type { CounterexampleStep } from '../../../sim/engine/index.ts';
import type { PluginWords } from '../../words/plugin.ts';
import { type Exchange, isImplied } from '../../words/slice.ts';
import { storySentences } from '../../words/story.ts';

export interface StoryStep {
  readonly kind: 'fault' | 'operation' | 'message' | 'machine';
  /** Without full stops. The first one is the title. */
  readonly sentences: readonly string[];
  /** The time at which the picture stops. It never decreases. */
  readonly untilUs: number;
  /** The machine to look at. */
  readonly host: string | undefined;
}

/** Everything that leads up to the violation. */
export function storyOf(
  steps: readonly CounterexampleStep[],
  names: readonly string[],
  plugins?: readonly PluginWords[],
): StoryStep[] {
  const told = withoutRetries(steps.filter((step) => step.type !== 'exchange' || !isImplied(step)));
  const story: StoryStep[] = [];
  for (const [index, step] of told.entries()) {
    if (step.type === 'violation') break;
    const [last, kind, host] = [story.at(-1), kindOf(step), hostOf(step)];
    const sentences = storySentences(step, names, plugins);
    const untilUs = Math.max(last?.untilUs ?? 0, Math.min(shownUs(step), told[index + 1]?.atUs ?? step.atUs));
    // What a machine notes at one instant is one step.
    if (kind === 'machine' && last?.kind !== 'message' && last?.untilUs === untilUs && last.host === host)
      story[story.length - 1] = { ...last, sentences: [...last.sentences, ...sentences] };
    else story.push({ kind, sentences, untilUs, host });
  }
  return story;
}

/** A series of requests that get the same answer is told once. */
function withoutRetries(steps: readonly CounterexampleStep[]): CounterexampleStep[] {
  const series: CounterexampleStep[][] = [];
  for (const step of steps) {
    const last = series.at(-1)?.[0];
    if (step.type === 'exchange' && last?.type === 'exchange' && isRetry(last, step))
      series.at(-1)!.push(step);
    else series.push([step]);
  }
  return series.flatMap((alike) => {
    const [first, last] = [alike[0]!, alike.at(-1)!];
    if (alike.length < retriesMin || first.type !== 'exchange') return alike;
    return {
      ...first,
      repetition: { times: alike.length, fromUs: first.atUs, untilUs: last.atUs, varies: true },
    };
  });
}

/** In a shorter series, the differences between the requests are likely to matter. */
const retriesMin = 4;

function isRetry(first: Exchange, next: Exchange): boolean {
  const formOf = ({ requests, answers, repetition }: Exchange) =>
    JSON.stringify([
      requests.map(({ from, to, message, lost, isCopy }) => [from, to, message, lost, isCopy]),
      answers.map(({ from, to, gist, lost }) => [from, to, gist, lost]),
      repetition,
    ]);
  return first.answers.length > 0 && formOf(first) === formOf(next);
}

/** Messages are shown on their way, where they can be seen. */
function shownUs(step: CounterexampleStep): number {
  if (step.type !== 'exchange') return step.atUs;
  const { sent, ended } = step.requests[0] ?? step.answers[0]!;
  return Math.floor((sent.atUs + ended.atUs) / 2);
}

function kindOf(step: CounterexampleStep): StoryStep['kind'] {
  if (step.type === 'operation') return 'operation';
  if (step.type === 'exchange' || step.type === 'packet') return 'message';
  return step.type === 'event' && ['fault', 'kill', 'halt'].includes(step.event.type) ? 'fault' : 'machine';
}

function hostOf(step: CounterexampleStep): string | undefined {
  if (step.type === 'operation') return step.operation.client;
  if (step.type === 'exchange') return (step.requests[0] ?? step.answers[0]!).from;
  if (step.type === 'event') return step.event.host;
  return 'hosts' in step ? step.hosts[0] : 'host' in step ? step.host : undefined;
}
