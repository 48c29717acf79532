/** The lines of a program that a sweep has never run. */

import { counted } from '../numbers.ts';
import type { UnexecutedCode } from './data.ts';

/** With more lines than this, the files are folded. */
const openLinesMax = 40;

export function Unexecuted({ files }: { readonly files: readonly UnexecutedCode[] }) {
  const total = files.reduce((sum, { count }) => sum + count, 0);
  return (
    <>
      <h3>
        {total === 0
          ? 'Each line of your code has run, at least in part'
          : `${counted(total, 'line')} never ran`}
      </h3>
      {files.map(({ file, count, excerpts }) => (
        <details key={file} class="unexecuted" open={total <= openLinesMax}>
          <summary>
            <code>{file}</code> <span class="faint">{counted(count, 'line')}</span>
          </summary>
          {excerpts.map((lines) => (
            <pre key={lines[0]!.line}>
              {lines.map(({ line, text, hasRun }) => (
                <span key={line} class={hasRun ? 'faint' : 'never'}>
                  <span class="line-number">{line}</span>
                  {text}
                  {'\n'}
                </span>
              ))}
            </pre>
          ))}
        </details>
      ))}
    </>
  );
}
