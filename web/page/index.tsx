/** The plug-in's views and words for the page. */

import type { PagePlugin } from '../../reports/page/plugin.ts';
import type { ShownComparison } from '../reports/comparison.ts';
import type { SweepDetails } from '../reports/page-details.ts';
import { reportPlugin } from '../reports/plugin.ts';
import { Changes, Serial } from './comparison.tsx';
import { EndStates } from './end-states.tsx';
import { RouteTable } from './routes.tsx';

export const pagePlugin: PagePlugin = {
  ...reportPlugin,
  comparisonViews: (data) => comparisonViews(data as ShownComparison),
  sweepViews: (data) => sweepViews(data as SweepDetails),
};

const comparisonViews = (comparison: ShownComparison) =>
  comparison.type === 'web/serial'
    ? {
        below: (
          <>
            <Serial comparison={comparison} />
            <Changes comparison={comparison} />
          </>
        ),
      }
    : {
        above: (
          <section aria-label="The end state">
            <h2>The end state</h2>
            <EndStates grid={comparison.grid} />
          </section>
        ),
      };

const sweepViews = ({ routes, endStates, notCompared }: SweepDetails) => ({
  above: endStates.map((summary) => (
    <section key={summary.title} aria-label={summary.title}>
      <h3>{summary.title}</h3>
      <EndStates grid={summary} />
      <p class="faint">{summary.about}.</p>
    </section>
  )),
  below: routes.length > 0 && <RouteTable routes={routes} />,
  last: notCompared.length > 0 && (
    <>
      <p class="faint">Not compared with serial runs:</p>
      <ul class="tried faint">
        {notCompared.map((line) => (
          <li key={line}>{line}</li>
        ))}
      </ul>
    </>
  ),
});
