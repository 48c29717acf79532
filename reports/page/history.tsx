/** The verdict on a history that was recorded elsewhere. */
import { counted } from '../numbers.ts';
import type { PageHistory } from './data.ts';
import { Explanation, OperationBars } from './operations.tsx';

/** Violations that are drawn. */
const shownMax = 10;

const titles = {
  passed: '✓ The history is correct',
  failed: (
    <>
      <span class="sign">✕</span> The history is not correct
    </>
  ),
  inconclusive: '? Undecided',
};

export function HistoryView({ history }: { readonly history: PageHistory }) {
  const { file, model, verdict, reason, operations, keys, violations, violationCount } = history;
  return (
    <>
      <section class={`verdict ${verdict}`}>
        <h1>{titles[verdict]}</h1>
        <p>
          {file}: {counted(operations, 'operation')}
          {keys !== undefined && ` on ${counted(keys, 'key')}`}, judged as {model}.
        </p>
        {reason !== undefined && <p>{reason}</p>}
      </section>
      {violations.slice(0, shownMax).map((violation) => (
        <section key={violation.message} aria-label="A violation">
          {violation.about.operations !== undefined && (
            <OperationBars operations={violation.about.operations} violation={violation} />
          )}
          <Explanation violation={violation} hosts={[]} />
        </section>
      ))}
      {violationCount > shownMax && (
        <p class="faint">
          and {counted(violationCount - Math.min(shownMax, violations.length), 'more violation')}
        </p>
      )}
    </>
  );
}
