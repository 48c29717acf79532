/** The same requests one at a time, and the data that differs. */

import type { SerialComparison } from '../reports/comparison.ts';

type Props = { readonly comparison: SerialComparison };

export function Serial({ comparison: { serial, differences } }: Props) {
  if (serial.length === 0) return null;
  return (
    <section aria-label="One at a time">
      <h2>One at a time</h2>
      <p class="faint">
        The same program got the same requests one after the other. No order gives the result above; this one
        comes closest.
      </p>
      <ol class="in-turn">
        {serial.map(({ request, answer, differs, got }, at) => (
          <li key={at}>
            <code>{answer === '' ? request : `${request} → ${answer}`}</code>
            {differs && <b> ← the expected result</b>}
            {got !== undefined && <span class="instead"> This run got {got} instead.</span>}
          </li>
        ))}
      </ol>
      {differences.length > 0 && (
        <table class="differences">
          <thead>
            <tr>
              <th scope="col">Expected (one at a time)</th>
              <th scope="col">Received in this run</th>
            </tr>
          </thead>
          <tbody>
            {differences.map(({ field, observed, serial: expected }, at) => (
              <tr key={at}>
                {[expected, observed].map((value, side) => (
                  <td key={side}>
                    <code>{field === '' ? value : `${field}: ${value}`}</code>
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </section>
  );
}

export function Changes({ comparison: { changes } }: Props) {
  if (changes.length === 0) return null;
  return (
    <section aria-label="The data">
      <h2>The data</h2>
      {changes.map(({ place, before, serial, observed }, at) => (
        <table key={at} class="differences">
          <caption>
            <code>{place}</code>
          </caption>
          <thead>
            <tr>
              <th scope="col">Before</th>
              <th scope="col">One at a time</th>
              <th scope="col">In this run</th>
            </tr>
          </thead>
          <tbody>
            <tr>
              {[before, serial, observed].map((value, side) => (
                <td key={side}>
                  <code>{value}</code>
                </td>
              ))}
            </tr>
          </tbody>
        </table>
      ))}
    </section>
  );
}
