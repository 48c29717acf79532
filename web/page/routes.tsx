/** The table of a service's routes. */
import type { RouteSummary } from '../reports/routes.ts';

const rivalsMax = 8;

/** What needs attention comes first, and reads come after writes. */
const rankOf = ({ standing, hasWorked, isWrite }: RouteSummary): number => {
  const isMiss = standing === 'untested' || (!hasWorked && ['requested', 'unknown'].includes(standing));
  return (isWrite ? 0 : 3) + (isMiss ? 0 : hasWorked ? 1 : 2);
};

export function RouteTable({ routes }: { readonly routes: readonly RouteSummary[] }) {
  return (
    <div class="comparison routes">
      <table>
        <thead>
          <tr>
            <th scope="col">Route</th>
            <th scope="col">Result</th>
            <th scope="col">Collided with</th>
            <th scope="col">Crashes and other faults</th>
          </tr>
        </thead>
        <tbody>
          {routes
            .toSorted((left, right) => rankOf(left) - rankOf(right))
            .map((route) => (
              <Route key={route.title} route={route} />
            ))}
        </tbody>
      </table>
    </div>
  );
}

function Route({ route }: { readonly route: RouteSummary }) {
  const { title, result, hasWorked, rivals, faults } = route;
  const [mark, sign] = hasWorked ? ['worked', '✓'] : rankOf(route) === 0 ? ['missed', '!'] : ['faint', '–'];
  const others = rivals.filter((rival) => rival !== title);
  return (
    <tr>
      <th scope="row">{title}</th>
      <td class={mark}>
        <span aria-hidden="true">{sign}</span> {result}
      </td>
      <td>
        {others.length < rivals.length && <span class="rival">itself</span>}
        {others.slice(0, rivalsMax).map((rival) => (
          <code key={rival} class="rival">
            {rival}
          </code>
        ))}
        {others.length > rivalsMax && (
          <span title={others.slice(rivalsMax).join('\n')}>and {others.length - rivalsMax} more</span>
        )}
        {rivals.length === 0 && hasWorked && <span class="faint">nothing</span>}
      </td>
      <td>
        {faults.map((text) => (
          <div key={text}>{text}</div>
        ))}
        {faults.length === 0 && hasWorked && route.isWrite && <span class="faint">none tried</span>}
      </td>
    </tr>
  );
}
