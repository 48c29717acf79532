/** "What if?": change the scenario or the seed, and see the result at once. */
import { useEffect, useState } from 'preact/hooks';
import type { Distribution, OptionTable, Scenario } from '../../sim/index.ts';
import { duration } from '../numbers.ts';
import { faultName } from '../words/faults.ts';
import { Board } from './board.tsx';
import { Verdict } from './counterexample.tsx';
import type { PageRun } from './data.ts';
import { failureText, offer } from './save.ts';
import type { Simulated, Simulation } from './simulation.ts';

/** A run to try. */
export interface Draft {
  readonly scenario: Scenario;
  readonly seed: string;
  /** The faults that are switched off, by their place in the scenario. */
  readonly without: ReadonlySet<number>;
  /** The latency of the network, as a multiple of that of the scenario. */
  readonly slower: number;
}

export const draftOf = ({ run }: PageRun): Draft | undefined =>
  run && { scenario: run.scenario, seed: run.seed, without: new Set(), slower: 1 };

/** While typing, not every letter starts a run. */
const pauseMs = 150;

export interface ChangeViewProps {
  readonly run: PageRun;
  readonly draft: Draft;
  readonly onDraft: (draft: Draft) => void;
  readonly simulation: Simulation;
  /** Of skerry. */
  readonly version: string;
  /** Shows the changed run in all other views. */
  readonly onShow: (run: PageRun, event?: number) => void;
}

export function ChangeView({ run, draft, onDraft, simulation, version, onShow }: ChangeViewProps) {
  const [result, setResult] = useState<Simulated | { readonly error: string }>();
  const [isRunning, setRunning] = useState(true);
  useEffect(() => {
    let isCurrent = true;
    setRunning(true);
    const timer = setTimeout(async () => {
      const found = await simulation
        .run(run.scenario, scenarioOf(draft), draft.seed)
        .catch((error: Error) => ({ error: error.message }));
      if (!isCurrent) return;
      setResult(found);
      setRunning(false);
    }, pauseMs);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [run, draft, simulation]);
  const save = async (changed: PageRun) =>
    offer(
      `${run.scenario.replace(/\W+/g, '-')}-changed.json`,
      await failureText(run, version, scenarioOf(draft), changed),
    );
  const isSame =
    result !== undefined && 'run' in result && result.run.run?.fingerprint === run.run?.fingerprint;
  return (
    <>
      <h1>What if?</h1>
      <p class="about">
        This page contains the simulator. Switch a fault off, move it, or try another seed: the run is
        simulated again, here and now.
      </p>
      <Controls {...{ run, draft, onDraft }} />
      <div
        class="result"
        aria-live="polite"
        aria-busy={isRunning}
        data-fingerprint={fingerprintOf(result, isRunning)}
      >
        {isRunning && <Waiting key={JSON.stringify(draft)} />}
        {result !== undefined && 'error' in result && <p class="error">The run failed: {result.error}</p>}
        {result !== undefined && 'run' in result && (
          <>
            <Verdict run={result.run} hosts={result.run.run?.hosts.map(({ host }) => host) ?? []} />
            <p class="faint">
              {isSame ? 'This is the recorded run. ' : ''}Simulated in {duration(result.wallMs)}; fingerprint{' '}
              <code>{result.run.run?.fingerprint}</code>.{' '}
              <button type="button" class="plain" onClick={() => onShow(result.run)}>
                Show all its events
              </button>{' '}
              <button type="button" class="plain" onClick={() => void save(result.run)}>
                Save it for skerry replay
              </button>
            </p>
            <Board run={result.run} onOpen={(event) => onShow(result.run, event)} />
          </>
        )}
      </div>
    </>
  );
}

/** Most runs end before anyone could read it. */
function Waiting() {
  const [seconds, setSeconds] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => setSeconds((last) => last + 1), 1000);
    return () => clearInterval(timer);
  }, []);
  return seconds === 0 ? null : (
    <p class="notice">
      Simulating… <span aria-hidden="true">{seconds} s</span>
    </p>
  );
}

const fingerprintOf = (result: Simulated | { readonly error: string } | undefined, isRunning: boolean) =>
  isRunning || result === undefined || 'error' in result ? undefined : result.run.run?.fingerprint;

function scenarioOf({ scenario, without, slower }: Draft): Scenario {
  const { network, faults } = scenario;
  return {
    ...scenario,
    ...(without.size > 0 && { faults: faults.filter((_, place) => !without.has(place)) }),
    ...(slower !== 1 && { network: { ...network, latency: scaled(network.latency, slower) } }),
  };
}

const scaled = (distribution: Distribution, factor: number): Distribution =>
  Object.fromEntries(
    Object.entries(distribution).map(([name, value]) => [
      name,
      typeof value === 'number' && /Us$/.test(name) ? Math.round(value * factor) : value,
    ]),
  ) as Distribution;

/** With the same search strategy: `18+events` after `17+events`. */
const nextSeed = (seed: string): string =>
  /^\d+/.test(seed) ? seed.replace(/^\d+/, (number) => String(Number(number) + 1)) : `${seed}+`;

function Controls({ run, draft, onDraft }: Pick<ChangeViewProps, 'run' | 'draft' | 'onDraft'>) {
  const { scenario, seed, slower } = draft;
  const change = (part: Partial<Draft>) => onDraft({ ...draft, ...part });
  const [hits, outOf] = scenario.network.loss;
  return (
    <form class="controls" onSubmit={(event) => event.preventDefault()}>
      <Faults {...{ run, draft, change }} />
      <fieldset>
        <legend>Chance and network</legend>
        <label>
          Seed{' '}
          <input
            value={seed}
            size={8}
            onInput={({ currentTarget }) => change({ seed: currentTarget.value })}
          />
        </label>
        <button type="button" onClick={() => change({ seed: nextSeed(seed) })}>
          Next seed
        </button>
        <label>
          Latency{' '}
          <select
            value={String(slower)}
            onChange={({ currentTarget }) => change({ slower: Number(currentTarget.value) })}
          >
            {[0.1, 0.25, 0.5, 1, 2, 4, 10].map((factor) => (
              <option key={factor} value={String(factor)}>
                {factor === 1 ? 'as in the scenario' : `× ${factor}`}
              </option>
            ))}
          </select>
        </label>
        <label>
          Lost messages{' '}
          <input
            type="number"
            min="0"
            max="100"
            step="1"
            value={(100 * hits) / outOf}
            onInput={({ currentTarget: { valueAsNumber: percent } }) => {
              if (percent >= 0 && percent <= 100) {
                change({
                  scenario: {
                    ...scenario,
                    network: { ...scenario.network, loss: [Math.round(10 * percent), 1000] },
                  },
                });
              }
            }}
          />{' '}
          %
        </label>
      </fieldset>
      {Object.keys(run.options ?? {}).length > 0 && (
        <details>
          <summary>Options of the protocol</summary>
          <Options table={run.options ?? {}} {...{ scenario, change }} />
        </details>
      )}
      <button type="button" onClick={() => onDraft(draftOf(run) ?? draft)}>
        Undo all changes
      </button>
    </form>
  );
}

interface PartProps {
  readonly change: (part: Partial<Draft>) => void;
}

function Faults({ run, draft, change }: PartProps & { readonly run: PageRun; readonly draft: Draft }) {
  const { scenario, without } = draft;
  const { nemesis, ...rest } = scenario;
  if (nemesis !== undefined) {
    const faults = run.run?.faults ?? [];
    return (
      <fieldset>
        <legend>Faults</legend>
        <p>They occur at random.</p>
        <button type="button" onClick={() => change({ scenario: { ...rest, faults } })}>
          Change them one by one
        </button>
      </fieldset>
    );
  }
  const toggle = (place: number) => {
    const off = new Set(without);
    if (!off.delete(place)) off.add(place);
    change({ without: off });
  };
  const move = (place: number, part: { readonly atUs?: number; readonly forUs?: number }) =>
    change({
      scenario: {
        ...scenario,
        faults: scenario.faults.map((line, own) => (own === place ? { ...line, ...part } : line)),
      },
    });
  return (
    <fieldset>
      <legend>Faults</legend>
      {scenario.faults.length === 0 && <p>There are none.</p>}
      {scenario.faults.map(({ fault, atUs, forUs, label }, place) => (
        <div key={label ?? place} class="fault">
          <label>
            <input type="checkbox" checked={!without.has(place)} onChange={() => toggle(place)} />
            {faultName({ fault })}
          </label>
          {atUs !== undefined && <Seconds name="at" us={atUs} onChange={(us) => move(place, { atUs: us })} />}
          {forUs !== undefined && (
            <Seconds name="for" us={forUs} onChange={(us) => move(place, { forUs: us })} />
          )}
        </div>
      ))}
    </fieldset>
  );
}

function Seconds({
  name,
  us,
  onChange,
}: {
  readonly name: string;
  readonly us: number;
  readonly onChange: (us: number) => void;
}) {
  return (
    <label class="seconds">
      {name}{' '}
      <input
        type="number"
        min="0"
        step="0.05"
        value={us / 1_000_000}
        onInput={({ currentTarget: { valueAsNumber: value } }) => {
          if (value >= 0) onChange(Math.round(value * 1_000_000));
        }}
      />{' '}
      s
    </label>
  );
}

function Options({
  table,
  scenario,
  change,
}: PartProps & { readonly table: OptionTable; readonly scenario: Scenario }) {
  const set = (name: string, value: number | boolean | string) =>
    change({ scenario: { ...scenario, options: { ...scenario.options, [name]: value } } });
  return (
    <div class="options">
      {Object.entries(table).map(([name, option]) => {
        const value = scenario.options[name] ?? option.default;
        const id = `option-${name}`;
        return (
          <div key={name}>
            <label htmlFor={id}>
              <code>{name}</code>
            </label>
            {option.type === 'flag' && (
              <input
                id={id}
                type="checkbox"
                checked={value === true}
                onChange={() => set(name, value !== true)}
              />
            )}
            {option.type === 'choice' && (
              <select
                id={id}
                value={String(value)}
                onChange={({ currentTarget }) => set(name, currentTarget.value)}
              >
                {option.of.map((choice) => (
                  <option key={choice}>{choice}</option>
                ))}
              </select>
            )}
            {(option.type === 'integer' || option.type === 'duration') && (
              <input
                id={id}
                type="number"
                min={option.min ?? 0}
                {...(option.type === 'integer' && option.max !== undefined && { max: option.max })}
                value={Number(value)}
                onInput={({ currentTarget: { validity, value: text, valueAsNumber } }) => {
                  if (validity.valid && text !== '') set(name, valueAsNumber);
                }}
              />
            )}
            {option.type === 'text' && (
              <input
                id={id}
                value={String(value)}
                onChange={({ currentTarget: { value: text } }) => {
                  if (new RegExp(option.pattern ?? '').test(text)) set(name, text);
                }}
              />
            )}
            {option.type === 'duration' && 'ms'}
            <p class="faint">{option.about}</p>
          </div>
        );
      })}
    </div>
  );
}
