/** The page of a report, a playground or a lesson: reads its data, and shows the view that the address names. */

import { type ComponentChildren, render } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { grouped } from '../numbers.ts';
import { readActions, type TimedAction, writeActions } from './cluster/actions.ts';
import { useBranch } from './cluster/branch.ts';
import { FaultSwitch, Playground } from './cluster/playground.tsx';
import type { PageSetup } from './cluster/setup.ts';
import { CounterexampleView } from './counterexample.tsx';
import type { PageData, PageRun } from './data.ts';
import { embedded } from './embedded.ts';
import { EventsView } from './events.tsx';
import { HistoryView } from './history.tsx';
import { CourseView, courseTitle } from './lesson/course.tsx';
import { StoryView } from './lesson/story-view.tsx';
import { LessonView } from './lesson/view.tsx';
import { ServerSimulation } from './live/server-simulation.ts';
import { OperationsView } from './operations.tsx';
import { type PagePlugin, PagePlugins } from './plugin.ts';
import { type PageRoute, readRoute, type View, writeRoute } from './route.ts';
import type { Simulation } from './simulation.ts';
import { SweepView } from './sweep.tsx';
import { TimeView } from './time.tsx';
import { WorkerSimulation } from './worker-simulation.ts';

const titles: Readonly<Record<View, string>> = {
  counterexample: 'What happened',
  story: 'Step by step',
  cluster: 'Cluster',
  events: 'Every event',
  operations: 'Operations',
  time: 'Over time',
  scenario: 'Scenario',
};

const hasStage = (view: View | undefined): boolean => view === 'cluster' || view === 'story';

interface PageProps {
  readonly data: PageData;
  readonly route: PageRoute;
  readonly go: (to: Partial<PageRoute>) => void;
  readonly simulation: Simulation;
  readonly actions: readonly TimedAction[];
}

function App({ data }: { readonly data: PageData }) {
  const [route, setRoute] = useState(() => readRoute(location.hash));
  useEffect(() => {
    const follow = () => setRoute(readRoute(location.hash));
    addEventListener('hashchange', follow);
    return () => removeEventListener('hashchange', follow);
  }, []);
  const go = useMemo(
    () => (to: Partial<PageRoute>) => {
      const current = readRoute(location.hash);
      const next = { ...current, ...to };
      // Steps from event to event would fill the history of the browser.
      history[current.view === next.view ? 'replaceState' : 'pushState'](null, '', writeRoute(next));
      setRoute(next);
    },
    [],
  );
  const simulation = useMemo(
    () => (data.isLive ? new ServerSimulation(data.playground ?? []) : new WorkerSimulation()),
    [],
  );
  const actions = useMemo(() => readActions(route.actions ?? ''), [route.actions]);
  const { lesson, course, playground, sweeps } = data;
  if (actions === undefined) {
    return (
      <Frame data={data} where="Damaged link">
        <h1>This link is damaged</h1>
        <p>
          The end of the link may have been cut off.{' '}
          <a href={writeRoute({ run: 0 })}>Start from the beginning</a>.
        </p>
      </Frame>
    );
  }
  const props = { data, route, go, simulation, actions };
  // Without an overview, the first run comes first.
  const number = Math.max(1, Math.min(route.run, (playground ?? data.runs).length));
  const run = data.runs[number - 1];
  if (lesson !== undefined) return <LessonPage {...props} />;
  if (playground !== undefined)
    return <RunPage {...props} number={number} setup={playground[number - 1]!} recorded={run} />;
  if (data.history !== undefined) {
    return (
      <Frame data={data} where={data.history.file}>
        <HistoryView history={data.history} />
      </Frame>
    );
  }
  if (course !== undefined) {
    return (
      <Frame data={data} where="Lessons" title={courseTitle}>
        <CourseView course={course} />
      </Frame>
    );
  }
  if ((sweeps !== undefined && route.run === 0) || run === undefined) {
    return (
      <Frame data={data} where="Overview">
        <SweepView sweeps={sweeps ?? []} />
      </Frame>
    );
  }
  return <FailurePage key={number} {...props} {...{ number, run }} />;
}

function LessonPage({ data, route, go, simulation, actions }: PageProps) {
  const { lesson, course } = data;
  const place = course?.findIndex(({ name }) => name === lesson!.name) ?? -1;
  return (
    <Frame
      data={data}
      where={place < 0 ? 'Lesson' : `Lesson ${place + 1} of ${course!.length}`}
      title={lesson!.title}
      view="cluster"
      links={course && <a href="index.html">All lessons</a>}
    >
      <LessonView
        {...{ course, simulation, actions }}
        lesson={lesson!}
        part={route.run}
        atUs={route.event}
        onPart={(run) => go({ run, event: undefined })}
        onChange={(newActions, event) => go({ actions: writeActions(newActions), event })}
      />
    </Frame>
  );
}

/** A failure opens this long before its first fault. */
const beforeFaultUs = 50_000;

/** Without a fault, it opens before its first operation. */
const beforeFirstFault = ({ faults, history }: NonNullable<PageRun['run']>): number =>
  Math.max(0, (faults[0]?.atUs ?? history[0]?.callUs ?? 0) - beforeFaultUs);

function FailurePage({ run, ...props }: PageProps & { readonly number: number; readonly run: PageRun }) {
  const setup = useMemo(() => {
    const { scenario: name, system = '', roles = {}, operations = [], guarantees = {} } = run;
    return (
      run.run && {
        name,
        scenario: run.run.scenario,
        seed: run.run.seed,
        opensAtUs: beforeFirstFault(run.run),
        system,
        roles,
        operations,
        guarantees,
      }
    );
  }, [run]);
  if (setup !== undefined) return <RunPage {...props} setup={setup} recorded={run} />;
  return (
    <Frame data={props.data} where={run.scenario} seed={run.seed} view="counterexample">
      <CounterexampleView run={run} onOpen={() => {}} onTry={undefined} />
    </Frame>
  );
}

interface RunPageProps extends PageProps {
  readonly number: number;
  readonly setup: PageSetup;
  readonly recorded: PageRun | undefined;
}

/** All views of one run. A run that was changed by hand takes the place of the recorded one. */
function RunPage({ data, route, go, simulation, actions, number, setup, recorded }: RunPageProps) {
  const { firstView = 'counterexample' } = data;
  const wanted = route.view ?? firstView;
  // A live run follows the cluster view, so that it need not catch up at the first action.
  const isEnough = data.isLive ? wanted !== 'cluster' : recorded?.isSlim !== true || !hasStage(wanted);
  const atUs = (wanted === 'cluster' ? route.event : undefined) ?? actions.at(-1)?.atUs ?? setup.opensAtUs;
  const branch = useBranch(simulation, setup, actions, isEnough ? recorded : undefined, atUs);
  const { run } = branch;
  // Only the recording knows what shrinking has found out.
  const explained = (actions.length === 0 && recorded) || run;
  const shown = [...new Set([firstView, ...(Object.keys(titles) as View[])])].filter(
    (name) => name !== 'story' || explained?.counterexample !== undefined,
  );
  const view = shown.includes(wanted) && (run !== undefined || hasStage(wanted)) ? wanted : 'cluster';
  const change = (newActions: readonly TimedAction[], event: number | undefined) =>
    go({ run: number, view: 'cluster', actions: writeActions(newActions), event });
  const open = (event: number) => go({ run: number, view: 'events', event });
  const tryWithout = (place: number) => {
    const { label = `fault ${place + 1}`, atUs = 0 } = setup.scenario.faults[place] ?? {};
    change([{ type: 'skip', label, atUs }], atUs);
  };
  const links = shown.map((name) => (
    <a
      key={name}
      href={writeRoute({ run: number, view: name, actions: route.actions })}
      aria-current={name === view ? 'page' : undefined}
    >
      {titles[name]}
    </a>
  ));
  const seed = recorded?.seed ?? setup.seed;
  return (
    <Frame {...{ data, view, links, seed }} where={setup.name} title={`${setup.name}, seed ${seed}`}>
      {actions.length > 0 && !hasStage(view) && (
        <p class="notice">
          This is the run that you changed.{' '}
          <a href={writeRoute({ run: number, view })}>Back to the original one</a>
        </p>
      )}
      {run?.events !== undefined && view !== 'counterexample' && view !== 'scenario' && (
        <p class="notice">
          This run has {grouped(run.events)} events. The page contains the {grouped(run.run!.trace.length)}{' '}
          closest to its start, its faults and any violation. Messages and operations in between are left out.
        </p>
      )}
      {view === 'cluster' && (
        <Playground
          {...{ branch, actions }}
          whyNotRunnable={data.whyNotRunnable}
          isFailure={data.playground === undefined}
          atUs={atUs}
          onChange={change}
          storyLink={writeRoute({ run: number, view: 'story', actions: route.actions })}
        >
          {data.playground?.length === 2 && (
            <FaultSwitch
              isOn={number === 2}
              onChange={(isOn) => go({ run: isOn ? 2 : 1, event: undefined, actions: '' })}
            />
          )}
        </Playground>
      )}
      {explained && view === 'story' && (
        <StoryView
          branch={branch}
          run={explained}
          part={route.event ?? 0}
          onPart={(event) => go({ run: number, view, event })}
          playgroundLink={writeRoute({ run: number, view: 'cluster', actions: route.actions })}
        />
      )}
      {run && view === 'counterexample' && (
        <CounterexampleView
          run={run}
          onOpen={open}
          onTry={data.whyNotRunnable === undefined ? tryWithout : undefined}
        />
      )}
      {run && view === 'events' && <EventsView run={run} event={route.event} onSelect={open} />}
      {run && view === 'operations' && <OperationsView run={run} />}
      {run && view === 'time' && <TimeView run={run} />}
      {run && view === 'scenario' && <ScenarioView run={run} />}
    </Frame>
  );
}

interface FrameProps {
  readonly data: PageData;
  readonly where: string;
  /** The title of the document. */
  readonly title?: string;
  readonly seed?: string;
  readonly view?: View;
  readonly links?: ComponentChildren;
  readonly children: ComponentChildren;
}

/** The parts that all pages have. */
function Frame({ data, where, title, seed, view, links, children }: FrameProps) {
  useEffect(() => {
    document.title = title ?? 'skerry';
  }, [title]);
  return (
    <>
      <header class="top">
        <a class="brand" href={writeRoute({ run: 0 })}>
          skerry
        </a>
        <span class="where">
          {where} {seed !== undefined && <span class="faint">seed {seed}</span>}
        </span>
        {links !== undefined && <nav aria-label="Views">{links}</nav>}
      </header>
      <main class={hasStage(view) ? 'wide' : view}>{children}</main>
      <footer>
        Made by skerry {data.version}.{' '}
        {data.isLive
          ? 'This page only talks to the skerry play on your computer.'
          : 'This page works offline and sends nothing.'}
      </footer>
    </>
  );
}

function ScenarioView({ run: { file, run, shrunk } }: { readonly run: PageRun }) {
  return (
    <>
      <h1>{run?.scenario.name ?? 'Scenario'}</h1>
      <p class="about">{run?.scenario.about}</p>
      <p class="faint">
        {shrunk !== undefined && 'This is the smallest scenario that shows the failure. '}
        Save it as a file, and run it with seed {run?.seed}.
      </p>
      <pre>{file}</pre>
    </>
  );
}

export async function showPage(plugins: readonly PagePlugin[]): Promise<void> {
  const data: PageData = await (await embedded('data')).json();
  render(
    <PagePlugins.Provider value={plugins}>
      <App data={data} />
    </PagePlugins.Provider>,
    document.getElementById('page')!,
  );
}
