/** A failure as a story on the stage: what was guaranteed, the steps that matter, and the violation. */

import { useEffect, useMemo } from 'preact/hooks';
import { spoken } from '../../style.ts';
import { headlineOf, withoutOwnerIds } from '../../words/anomalies/violation.ts';
import { faultName } from '../../words/faults.ts';
import { neededFaultTexts } from '../../words/necessity.ts';
import { capitalized } from '../../words/sentences.ts';
import { neededSettingTexts } from '../../words/settings.ts';
import type { Branch } from '../cluster/branch.ts';
import { Cluster, usePlayback } from '../cluster/cluster.tsx';
import { usePlayer } from '../cluster/player.ts';
import type { PageRun } from '../data.ts';
import { usePlugins } from '../plugin.ts';
import { Named, seconds } from '../text.tsx';
import { Progress, Turns } from './stepping.tsx';
import { type StoryStep, storyOf } from './story.ts';

/** A step plays at most as long as this many messages take, one after another. The rest of a gap is skipped. */
const flightsPlayedMax = 3;
const earlierStepsMax = 8;

interface StoryProps {
  readonly branch: Branch;
  /** The run of the branch, with a counterexample. */
  readonly run: PageRun;
  /** 0 is the introduction; the steps and the violation follow. */
  readonly part: number;
  readonly onPart: (part: number) => void;
  /** The address of the same run in the playground. */
  readonly playgroundLink: string;
}

export function StoryView({ branch, run, onPart, playgroundLink, ...props }: StoryProps) {
  const { check, guarantee, steps: causes } = run.counterexample!;
  const names = useMemo(() => run.run?.hosts.map(({ host }) => host) ?? [], [run]);
  const plugins = usePlugins();
  const steps = useMemo(() => storyOf(causes, names, plugins), [causes, names, plugins]);
  const part = Math.min(props.part, steps.length + 1);
  const [step, last] = [steps[part - 1], causes.at(-1)!];
  const isEnd = part > steps.length;
  const playback = usePlayback(branch);
  const player = usePlayer(playback);
  const perform = () => {
    if (playback === undefined) return;
    if (step === undefined)
      return player.seek(isEnd ? last.atUs : Math.min(playback.startUs, steps[0]?.untilUs ?? last.atUs));
    const earliestUs = step.untilUs - flightsPlayedMax * playback.flights.latencyUs;
    player.playPart(Math.max(steps[part - 2]?.untilUs ?? 0, earliestUs), step.untilUs);
  };
  useEffect(perform, [part, playback]);
  const sentence = (text: string) => <Sentence key={text} {...{ text, names }} />;
  const guaranteeLine = guarantee && (
    <p class="guarantee">
      <b>{capitalized(spoken(check))}:</b> {guarantee}
    </p>
  );
  return (
    <Cluster
      {...{ branch, playback, player }}
      editing={undefined}
      isLesson
      summary={<EarlierSteps steps={steps.slice(0, Math.max(0, part - 1))} {...{ names, onPart }} />}
      spotlight={step?.host}
    >
      <section class="card narration" aria-label="Story">
        <Progress
          {...{ part, onPart }}
          title="How it failed"
          around={['The guarantee', 'The violation']}
          steps={steps.length}
        />
        <div class={`telling about-${isEnd ? 'violation' : (step?.kind ?? 'guarantee')}`} aria-live="polite">
          {part === 0 && (
            <>
              <h2>{capitalized(branch.setup.scenario.name)}</h2>
              <p>{branch.setup.system}</p>
              {guaranteeLine}
              <p>
                This run violates {guarantee ? 'that guarantee' : `“${spoken(check)}”`}. The story tells only
                what led there.
              </p>
              {neededSettingTexts(run).map(sentence)}
            </>
          )}
          {step && (
            <>
              <h2>
                <Named text={withoutOwnerIds(step.sentences[0]!)} names={[]} />
              </h2>
              {step.sentences.slice(1).map(sentence)}
            </>
          )}
          {isEnd && last.type === 'violation' && (
            <>
              <h2>✕ {headlineOf(last.violation, plugins).name}</h2>
              {sentence(headlineOf(last.violation, plugins).sentence)}
              {guaranteeLine}
              {neededTexts(run).map(sentence)}
            </>
          )}
        </div>
        <Turns
          {...{ part, onPart }}
          next={isEnd ? undefined : part === 0 ? 'Watch what happens' : 'Next'}
          onAgain={step && perform}
        >
          {isEnd && <a href={playgroundLink}>Explore this run</a>}
        </Turns>
      </section>
    </Cluster>
  );
}

function Sentence({ text, names }: { readonly text: string; readonly names: readonly string[] }) {
  return (
    <p>
      <Named text={capitalized(withoutOwnerIds(text), names).replace(/(?<![.…])$/, '.')} names={names} />
    </p>
  );
}

/** What shrinking has shown the failure to need. */
function neededTexts(run: PageRun): string[] {
  const faults = (run.shrunk?.necessity ?? []).filter(({ isNeeded }) => isNeeded);
  return [...neededFaultTexts(faults.map(({ line }) => faultName(line))), ...neededSettingTexts(run)];
}

function EarlierSteps({
  steps,
  names,
  onPart,
}: { readonly steps: readonly StoryStep[]; readonly names: readonly string[] } & Pick<StoryProps, 'onPart'>) {
  if (steps.length === 0) return null;
  return (
    <section class="card story" aria-label="Earlier steps">
      <h2>Earlier steps</h2>
      <ol>
        {[...steps.entries()]
          .slice(-earlierStepsMax)
          .reverse()
          .map(([index, { kind, sentences, untilUs }]) => (
            <li key={index} class={`about-${kind}`}>
              <button type="button" onClick={() => onPart(index + 1)}>
                <time>{seconds(untilUs)}</time>
                <span>
                  <Named text={withoutOwnerIds(sentences[0]!)} names={names} />
                </span>
              </button>
            </li>
          ))}
      </ol>
    </section>
  );
}
