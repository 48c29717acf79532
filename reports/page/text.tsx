/** Small pieces of text. */

import { useState } from 'preact/hooks';
import { partsOfSentence } from '../words/sentences.ts';

/** `0.738 s`. */
export const seconds = (us: number): string => `${(us / 1_000_000).toFixed(3)} s`;

/** Messages give times to the microsecond, for searching logs. Readers need no more than milliseconds. */
const rounded = (text: string): string =>
  text.replace(/\b\d+\.\d+ ?s\b/g, (time) => `${Number(Number.parseFloat(time).toFixed(3))}\u00a0s`);

/** A sentence in which the names of machines stand out. */
export function Named({ text, names }: { readonly text: string; readonly names: readonly string[] }) {
  return (
    <>
      {partsOfSentence(rounded(text), names).map(({ text: part, isName }, index) =>
        isName ? <b key={index}>{part}</b> : part,
      )}
    </>
  );
}

/** Copies texts to the clipboard, and tells for a moment that it has. */
export function useCopy(): [isCopied: boolean, copy: (text: string) => void] {
  const [isCopied, setCopied] = useState(false);
  const copy = async (text: string) => {
    // Browsers may forbid copying; the text can still be selected.
    const isDone = await navigator.clipboard?.writeText(text).then(
      () => true,
      () => false,
    );
    setCopied(isDone === true);
    if (isDone) setTimeout(() => setCopied(false), 1500);
  };
  return [isCopied, (text) => void copy(text)];
}

export function CommandLine({ text }: { readonly text: string }) {
  const [isCopied, copy] = useCopy();
  return (
    <div class="command">
      <code>{text}</code>
      <button type="button" onClick={() => copy(text)}>
        {isCopied ? 'Copied' : 'Copy'}
      </button>
    </div>
  );
}
