/** A `RequestTable` for the page: the requests side by side, next to the code that has sent their statements. */

import { type ConflictMark, listingsOf, type RequestRow, type RequestTable } from '../requests/table.ts';
import { packageRelativeText, shortLocationText } from '../words/locations.ts';
import { capitalized } from '../words/sentences.ts';
import { usePlugins } from './plugin.ts';
import { seconds } from './text.tsx';

type Props = { readonly table: RequestTable };

export function RequestsView({ table }: Props) {
  const [plugin] = usePlugins();
  const { above, below } = (table.comparison && plugin?.comparisonViews(table.comparison)) ?? {};
  return (
    <>
      <Advice table={table} />
      <Sides table={table} />
      {above}
      <section aria-label="The run">
        <h2>The requests</h2>
        <p class="faint">
          Time runs downwards. Below each request are its client, its program and its numbered connections.{' '}
          {table.marks.length > 0 && 'The numbered steps cause the failure; their code follows below.'}
        </p>
        <Timeline table={table} />
      </section>
      <Code marks={table.marks} />
      {below}
    </>
  );
}

function Advice({ table: { advice } }: Props) {
  if (advice === undefined) return null;
  const { pattern, about, fix, link } = advice;
  return (
    <section class="verdict" aria-label="The pattern">
      <dl>
        <div class="seen">
          <dt>Pattern</dt>
          <dd>
            <b>{capitalized(pattern)}.</b> {about}
          </dd>
        </div>
        <div>
          <dt>Usual fix</dt>
          <dd>
            {fix}{' '}
            {link !== undefined && (
              <>
                For examples, see <code>{link}</code>.
              </>
            )}
          </dd>
        </div>
      </dl>
    </section>
  );
}

function Sides({ table: { sides } }: Props) {
  if (sides.length === 0) return null;
  return (
    <section aria-label="Who waits for whom">
      <h2>Who waits for whom</h2>
      <div class="sides">
        {sides.map(({ name, title, holds, waitsFor }) => (
          <div key={name ?? title}>
            <h3>
              {name !== undefined && <span class="initial">{name}</span>}
              {name === undefined ? title : <code>{title}</code>}
            </h3>
            {Object.entries({ Holds: holds, 'Waits for': waitsFor }).map(
              ([label, claim]) =>
                claim && (
                  <p key={label} class={claim === holds ? 'holds' : 'waits'}>
                    <b>{label}</b>
                    <span>{claim.text}</span>
                    {claim.mark !== undefined && <span class="number">{claim.mark}</span>}
                  </p>
                ),
            )}
          </div>
        ))}
      </div>
    </section>
  );
}

const hourUs = 3_600_000_000;

function Timeline({ table: { columns, rows, whyWrong: why = '' } }: Props) {
  const first = rows.findIndex(({ column }) => column !== undefined);
  const rowOf = (row: RequestRow, key: number) => (
    <tr key={key}>
      <td>
        <time>{row.atUs < hourUs ? seconds(row.atUs) : `${(row.atUs / hourUs).toFixed(1)} h`}</time>
      </td>
      {row.column === undefined ? (
        <td colSpan={Math.max(1, columns.length)} class="across">
          <Cell row={row} why={why} />
        </td>
      ) : (
        columns.map(({ name }, at) => <td key={name}>{at === row.column && <Cell row={row} why={why} />}</td>)
      )}
    </tr>
  );
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: on a narrow screen it scrolls, which must be possible with the keyboard.
    <div class="requests" tabIndex={0}>
      <table style={{ minWidth: `${5 + 9 * columns.length}rem` }}>
        <tbody>
          {rows.slice(0, Math.max(0, first)).map(rowOf)}
          <tr hidden={columns.length === 0}>
            <td />
            {columns.map(({ name, title, path }) => (
              <th key={name} scope="col">
                <span class="initial">{name}</span> <code>{title}</code>
                <small>{path}</small>
              </th>
            ))}
          </tr>
          {rows.slice(Math.max(0, first)).map(rowOf)}
        </tbody>
      </table>
    </div>
  );
}

function Cell({
  row: { kind, text, outcome, effects = [], where, mark, isWrong, isFailure },
  why,
}: {
  readonly row: RequestRow;
  /** Why its answer is wrong, if it is. */
  readonly why: string;
}) {
  return (
    <div class={`cell is-${kind}${mark ? ' is-marked' : ''}${isWrong || isFailure ? ' is-wrong' : ''}`}>
      {where !== undefined && <small title={packageRelativeText(where)}>{shortLocationText(where)}</small>}
      {mark !== undefined && <span class="number">{mark}</span>}
      <code>{text}</code>
      {outcome && <samp>{outcome}</samp>}
      {effects.map((effect, at) => (
        <samp key={at} class="effect">
          ↳ {effect}
        </samp>
      ))}
      {isWrong && <em> {why}</em>}
    </div>
  );
}

/** One listing for each file, with the notes below their lines. */
function Code({ marks }: { readonly marks: readonly ConflictMark[] }) {
  const noteOf = (mark: ConflictMark) => (
    <p class="remark">
      <span class="number">{marks.indexOf(mark) + 1}</span> {mark.note}
      {mark.source === undefined && mark.where !== undefined && ` (${packageRelativeText(mark.where)})`}
      {mark.caller !== undefined && <span class="faint"> (called from {mark.caller})</span>}
    </p>
  );
  if (marks.length === 0) return null;
  return (
    <section aria-label="The code">
      <h2>The code</h2>
      {listingsOf(marks, 3, 3).map(({ file, lines }) => (
        <figure key={file} class="listing">
          <figcaption>{file}</figcaption>
          {lines.map(({ number, text, marks: here, isAfterGap }) => (
            <div
              key={number}
              class={`${here.length > 0 ? 'is-marked' : ''} ${isAfterGap ? 'after-gap' : ''}`}
            >
              <span class="faint">{number}</span>
              <code>{text}</code>
              {here.map(noteOf)}
            </div>
          ))}
        </figure>
      ))}
      {marks.filter(({ source }) => source === undefined).map(noteOf)}
    </section>
  );
}
