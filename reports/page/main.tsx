/** The page of a report: reads its data, and shows the view that the address names. */
import { type ComponentChildren, render } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { ChangeView, type Draft, draftOf } from './change.tsx';
import { CounterexampleView } from './counterexample.tsx';
import type { PageData, PageRun } from './data.ts';
import { embedded } from './embedded.ts';
import { EventsView } from './events.tsx';
import { HistoryView } from './history.tsx';
import { AnswerView, ChangeNote, CourseView, courseTitle, LessonView, QuestionView } from './lesson.tsx';
import { OperationsView } from './operations.tsx';
import { type Route, readRoute, type View, writeRoute } from './route.ts';
import { Simulation } from './simulation.ts';
import { SweepView } from './sweep.tsx';
import { TimeView } from './time.tsx';

const titles: Readonly<Record<View, string>> = {
  counterexample: 'What happened',
  events: 'Every event',
  operations: 'Operations',
  time: 'Over time',
  change: 'What if?',
  scenario: 'Scenario',
};

function App({ data }: { readonly data: PageData }) {
  const [route, setRoute] = useState(() => readRoute(location.hash));
  useEffect(() => {
    const follow = () => setRoute(readRoute(location.hash));
    addEventListener('hashchange', follow);
    return () => removeEventListener('hashchange', follow);
  }, []);
  const isOverview = data.sweeps !== undefined && route.run === 0;
  // Without an overview, the first run comes first.
  const number = Math.max(1, Math.min(route.run, data.runs.length));
  const run = data.runs[number - 1];
  const go = useMemo(
    () => (to: Partial<Route>) => {
      const next = { ...readRoute(location.hash), run: number, ...to };
      // Steps from event to event would fill the history of the browser.
      const isStep = readRoute(location.hash).view === next.view;
      history[isStep ? 'replaceState' : 'pushState'](null, '', writeRoute(next));
      setRoute(next);
    },
    [number],
  );
  const { lesson, course } = data;
  const title = run === undefined ? course && courseTitle : `${run.scenario}, seed ${run.seed}`;
  useEffect(() => {
    document.title = lesson?.question ?? title ?? document.title;
  }, [lesson, title]);
  const simulation = useMemo(() => new Simulation(), []);
  const [drafts, setDrafts] = useState<ReadonlyMap<PageRun, Draft>>(new Map());
  // A changed run takes the place of the recorded one in the views of its details.
  const [changed, setChanged] = useState<PageRun>();
  const original = useMemo(() => run && draftOf(run), [run]);
  const draft = (run && drafts.get(run)) ?? original;
  if (data.history !== undefined) {
    return (
      <Frame data={data} where={data.history.file}>
        <HistoryView history={data.history} />
      </Frame>
    );
  }
  if (lesson !== undefined && route.run === 0) {
    return (
      <Frame data={data} where={`Lesson ${lesson.number}`}>
        <QuestionView lesson={lesson} />
      </Frame>
    );
  }
  if (course !== undefined && run === undefined) {
    return (
      <Frame data={data} where="Lessons">
        <CourseView course={course} />
      </Frame>
    );
  }
  if (isOverview || run === undefined) {
    return (
      <Frame data={data} where="Overview">
        <SweepView sweeps={data.sweeps ?? []} />
      </Frame>
    );
  }
  const shown = viewsOf(run);
  const view = shown.includes(route.view) ? route.view : 'counterexample';
  const detailed = changed ?? run;
  const tryWithout = (fault: number) => {
    if (original !== undefined)
      setDrafts(new Map(drafts).set(run, { ...original, without: new Set([fault]) }));
    go({ view: 'change', event: undefined });
  };
  const showChanged = (other: PageRun, event?: number) => {
    setChanged(other.run?.fingerprint === run.run?.fingerprint ? undefined : other);
    go({ view: 'events', event });
  };
  return (
    <Frame
      data={data}
      where={run.scenario}
      seed={run.seed}
      view={view}
      links={shown.map((name) => (
        <a
          key={name}
          href={writeRoute({ run: number, view: name })}
          aria-current={name === view ? 'page' : undefined}
        >
          {titles[name]}
        </a>
      ))}
    >
      {changed !== undefined && ['events', 'operations', 'time'].includes(view) && (
        <p class="notice">
          This is the run that you changed.{' '}
          <button type="button" class="plain" onClick={() => setChanged(undefined)}>
            Back to the recorded one
          </button>
        </p>
      )}
      {view === 'counterexample' && (
        <CounterexampleView
          run={run}
          intro={lesson && number === 1 && <AnswerView lesson={lesson} />}
          onOpen={(event) => go({ view: 'events', event })}
          onTry={data.obstacle === undefined ? tryWithout : undefined}
        >
          {lesson && (number === 1 ? <LessonView {...{ lesson, data }} /> : <ChangeNote lesson={lesson} />)}
        </CounterexampleView>
      )}
      {view === 'events' && (
        <EventsView run={detailed} event={route.event} onSelect={(event) => go({ view: 'events', event })} />
      )}
      {view === 'operations' && <OperationsView run={detailed} />}
      {view === 'time' && <TimeView run={detailed} />}
      {view === 'change' && data.obstacle !== undefined && (
        <>
          <h1>What if?</h1>
          <p class="about">This page cannot simulate the run again: {data.obstacle}.</p>
        </>
      )}
      {view === 'change' && data.obstacle === undefined && draft !== undefined && (
        <ChangeView
          {...{ run, draft, simulation }}
          version={data.version}
          onDraft={(next) => setDrafts(new Map(drafts).set(run, next))}
          onShow={showChanged}
        />
      )}
      {view === 'scenario' && <ScenarioView run={run} />}
    </Frame>
  );
}

/** The parts that all pages have. */
function Frame({
  data,
  where,
  seed,
  view,
  links,
  children,
}: {
  readonly data: PageData;
  readonly where: string;
  readonly seed?: string;
  readonly view?: View;
  readonly links?: ComponentChildren;
  readonly children: ComponentChildren;
}) {
  return (
    <>
      <header class="top">
        <a class="brand" href={writeRoute({ run: 0, view: 'counterexample' })}>
          skerry
        </a>
        <span class="where">
          {where} {seed !== undefined && <span class="faint">seed {seed}</span>}
        </span>
        {links !== undefined && <nav aria-label="Views">{links}</nav>}
      </header>
      <main class={view}>{children}</main>
      <footer>Made by skerry {data.version}. This page works offline and sends nothing.</footer>
    </>
  );
}

function viewsOf({ run, file }: PageRun): View[] {
  return [
    'counterexample',
    ...(run === undefined ? [] : (['events', 'operations', 'time', 'change'] as const)),
    ...(file === undefined ? [] : (['scenario'] as const)),
  ];
}

function ScenarioView({ run: { file, run } }: { readonly run: PageRun }) {
  return (
    <>
      <h1>{run?.scenario.name ?? 'Scenario'}</h1>
      <p class="about">{run?.scenario.about}</p>
      <p class="faint">
        This is the smallest scenario that shows the failure. Save it as a file, and run it with seed{' '}
        {run?.seed}.
      </p>
      <pre>{file}</pre>
    </>
  );
}

const data: PageData = await (await embedded('data')).json();
render(<App data={data} />, document.getElementById('page')!);
