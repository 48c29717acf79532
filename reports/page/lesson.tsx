/** Lessons: first a question, then the run that answers it, what a change would do, and something to try. */
import type { Lesson } from '../../scenarios/lessons/course.ts';
import type { Operation } from '../../sim/index.ts';
import { spoken } from '../style.ts';
import { plainAnswer, plainRequest } from '../words/plain.ts';
import type { PageData, PageLesson, PageRun } from './data.ts';
import { writeRoute } from './route.ts';
import { seconds } from './text.tsx';

export const courseTitle = 'Distributed systems in one hour';

/** Longer runs are compared by their verdicts only. */
const operationsMax = 12;

export function CourseView({ course }: { readonly course: readonly Lesson[] }) {
  return (
    <>
      <h1>{courseTitle}</h1>
      <p class="prose">
        In a distributed system, several computers work together over a network. Computers crash, and networks
        lose and delay messages. Each lesson asks a question, shows what happens in a simulation, and explains
        it. You need no previous knowledge. Clients are called c1, c2 and so on; most servers n1, n2 and so
        on.
      </p>
      <ol class="course">
        {course.map(({ name, question }) => (
          <li key={name}>
            <a href={`${name}.html`}>{question}</a>
          </li>
        ))}
      </ol>
    </>
  );
}

/** Does not contain the answer. */
export function QuestionView({ lesson: { question, background } }: { readonly lesson: PageLesson }) {
  return (
    <>
      <h1>{question}</h1>
      <p class="prose">{background}</p>
      <p>What do you expect? Decide before you go on.</p>
      <p>
        <a class="next" href={writeRoute({ run: 1, view: 'counterexample' })}>
          Show what happens
        </a>
      </p>
    </>
  );
}

/** What comes before the counterexample of the first run. */
export const AnswerView = ({ lesson: { question, answer } }: { readonly lesson: PageLesson }) => (
  <>
    <h1>{question}</h1>
    <p class="prose">{answer}</p>
  </>
);

/** What follows it. */
export function LessonView({ lesson, data }: { readonly lesson: PageLesson; readonly data: PageData }) {
  const { change, task, isTaskAboutChange, number } = lesson;
  const [run, changed] = data.runs;
  const next = data.course?.[number];
  return (
    <>
      {run !== undefined && changed !== undefined && (
        <section aria-label="With a change">
          <h2>{change.question}</h2>
          {change.result !== undefined && <p class="prose">{change.result}</p>}
          <Comparison {...{ run, changed }} />
          <p>
            <a href={writeRoute({ run: 2, view: 'counterexample' })}>Show the changed run</a>
          </p>
        </section>
      )}
      <section aria-label="Try it">
        <h2>Try it</h2>
        <p class="prose">{task}</p>
        <p>
          <a class="next" href={writeRoute({ run: isTaskAboutChange ? 2 : 1, view: 'change' })}>
            Open the simulation
          </a>
        </p>
      </section>
      {data.course !== undefined && (
        <p>
          {next !== undefined && (
            <>
              Next lesson: <a href={`${next.name}.html`}>{next.question}</a>{' '}
            </>
          )}
          <a href="index.html">All lessons</a>
        </p>
      )}
    </>
  );
}

/** Introduces the run with the change. */
export const ChangeNote = ({ lesson: { change } }: { readonly lesson: PageLesson }) => (
  <p>
    {change.question} <a href={writeRoute({ run: 1, view: 'counterexample' })}>Back to the lesson</a>
  </p>
);

/** What the clients saw in two runs of the same script. */
function Comparison({ run, changed }: { readonly run: PageRun; readonly changed: PageRun }) {
  const [here, there] = [operationsOf(run), operationsOf(changed)];
  const rows = [...new Set([...here.keys(), ...there.keys()])]
    .flatMap((client) => {
      const [own, other] = [here.get(client) ?? [], there.get(client) ?? []];
      // A run ends at its first violation, so the other one may have more operations.
      const asked = own.length < other.length ? other : own;
      return asked.map((operation, index) => ({ operation, answers: [own[index], other[index]] as const }));
    })
    .sort((left, right) => (left.operation.callUs ?? 0) - (right.operation.callUs ?? 0));
  return (
    <div class="comparison">
      <table>
        <thead>
          <tr>
            <th colSpan={2}>What the clients saw</th>
            <th>in this run</th>
            <th>with the change</th>
          </tr>
        </thead>
        <tbody>
          {rows.length <= operationsMax &&
            rows.map(({ operation, answers: [own, other] }) => (
              <tr key={`${operation.client} ${operation.call}`}>
                <td>{seconds(operation.callUs ?? 0)}</td>
                <td>
                  <b>{operation.client}</b> {plainRequest(operation)}
                </td>
                <Answer operation={own} />
                <Answer operation={other} />
              </tr>
            ))}
          <tr>
            <td />
            <th>Result</th>
            <td>{verdictText(run)}</td>
            <td>{verdictText(changed)}</td>
          </tr>
        </tbody>
      </table>
    </div>
  );
}

const operationsOf = ({ run }: PageRun) => Map.groupBy(run?.history ?? [], ({ client }) => client);

function Answer({ operation }: { readonly operation: Operation | undefined }) {
  if (operation === undefined) return <td>–</td>;
  const { type, returnUs } = operation;
  return (
    <td>
      {plainAnswer(operation)}{' '}
      {type !== 'info' && returnUs !== undefined && <span class="faint">at {seconds(returnUs)}</span>}
    </td>
  );
}

function verdictText({ verdict, violations: [violation] }: PageRun): string {
  if (violation !== undefined) return `✕ failed: ${spoken(violation.check)}`;
  return verdict === 'passed' ? '✓ passed' : '? inconclusive';
}
