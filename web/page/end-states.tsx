/** The states in which some work comes to rest, with a row for each. */
import { Fragment } from 'preact';
import { CommandLine } from '../../reports/page/plugin.ts';
import { capitalized } from '../../reports/words/sentences.ts';
import type { EndStateGrid } from '../reports/end-states.ts';
import { standingSigns } from '../reports/end-states.ts';

export function EndStates({ grid: { columns, rows } }: { readonly grid: EndStateGrid }) {
  return (
    <div class="comparison end-states">
      <table>
        <thead>
          <tr>
            <th scope="col">verdict</th>
            {columns.map((name) => (
              <th key={name} scope="col">
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map(({ standing, verdict, cells, cause, replay, command }) => (
            <Fragment key={JSON.stringify([cause, cells])}>
              <tr class={`is-${standing}`}>
                <th scope="row" rowSpan={2}>
                  <span aria-hidden="true">{standingSigns[standing]}</span> {verdict}
                </th>
                {cells.map(({ lines, isUnusual }, at) => (
                  <td key={columns[at]} class={isUnusual ? 'unusual' : undefined}>
                    {lines.join('\n')}
                  </td>
                ))}
              </tr>
              <tr>
                <td class="cause" colSpan={columns.length}>
                  <span class="faint">{capitalized(cause)}.</span>
                  {replay !== undefined && <CommandLine text={replay} />}
                  {command !== undefined && <CommandLine text={command} />}
                </td>
              </tr>
            </Fragment>
          ))}
        </tbody>
      </table>
    </div>
  );
}
