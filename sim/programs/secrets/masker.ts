/** Replaces secrets in a text by masks, and back. A mask says exactly what it stands for, so nothing is lost where the env file exists. */
import { addTo } from '../../check/collections.ts';
import { sha256 } from '../../platform/program-hash.ts';
import { formsOf, isWord, type SecretForm } from './forms.ts';

/** `(secret:PAY_KEY)`, or `(secret:PAY_KEY:0-14)` for a piece. It needs no escaping in JSON, YAML, XML or Markdown. */
const maskPattern = /\(secret:([\w.-]+)(?::(\d+)-(\d+))?\)/g;

/** A piece of this length is masked anywhere. A shorter one is only masked where a text was cut. */
const pieceMin = 12;
const cutPieceMin = 4;
/** Every piece contains one of the samples that are taken from a text. */
const sampleLength = 8;
const stride = pieceMin - sampleLength + 1;

/** The characters `from` up to `to` of a form, which begin at `at` in a text. */
interface Piece {
  readonly form: SecretForm;
  readonly from: number;
  readonly to: number;
  readonly at: number;
}

/** The variables that the masks in a text stand for. */
export const maskedVariablesIn = (text: string): string[] => [
  ...new Set([...text.matchAll(maskPattern)].map(([, label]) => label!.split('.')[0]!)),
];

export class Masker {
  /** Whether a secret may also turn up as a number. */
  readonly hasNumbers: boolean;
  readonly #byLabel = new Map<string, SecretForm>();
  readonly #forms: SecretForm[] = [];
  /** Where each sample occurs in the opaque forms. */
  readonly #samples = new Map<string, (readonly [form: SecretForm, from: number])[]>();

  /** @param variables If a name has several values, their masks have a short hash after it. */
  constructor(variables: readonly (readonly [name: string, value: string])[]) {
    const texts = new Set<string>();
    for (const [name, value] of variables) {
      const plain = name.replace(/\W/g, '_');
      const [short, long] = [plain, `${plain}.${sha256(value).slice(0, 3)}`].map((label) =>
        formsOf(label, value),
      );
      for (const form of [...short!, ...long!])
        if (!this.#byLabel.has(form.label)) this.#byLabel.set(form.label, form);
      const isAmbiguous = variables.some(([other, its]) => other === name && its !== value);
      for (const form of (isAmbiguous ? long : short)!) {
        if (!texts.has(form.value)) this.#forms.push(form);
        texts.add(form.value);
      }
    }
    this.hasNumbers = this.#forms.some(({ label, value }) => /^\d+$/.test(value) && !label.endsWith('.hex'));
    for (const form of this.#forms.filter(({ isOpaque }) => isOpaque))
      for (let from = 0; from + sampleLength <= form.value.length; from += 1)
        addTo(this.#samples, form.value.slice(from, from + sampleLength), [form, from]);
  }

  get isEmpty(): boolean {
    return this.#forms.length === 0;
  }

  /** Masks that the text has already stay as they are. */
  readonly mask = (text: string): string => {
    if (text.length < cutPieceMin || this.isEmpty) return text;
    const pieces = [...this.#wholeIn(text), ...this.#piecesIn(text), ...this.#cutPiecesIn(text)];
    if (pieces.length === 0) return text;
    const isTaken = new Uint8Array(text.length);
    for (const { index, 0: mask } of text.matchAll(maskPattern)) isTaken.fill(1, index, index + mask.length);
    const chosen: Piece[] = [];
    for (const piece of pieces.sort((left, right) => lengthOf(right) - lengthOf(left))) {
      // Of a piece that overlaps a longer one, the rest is masked.
      const marks = isTaken.subarray(piece.at, piece.at + lengthOf(piece));
      const start = marks.indexOf(0);
      if (start < 0) continue;
      const end = marks.includes(1, start) ? marks.indexOf(1, start) : marks.length;
      marks.fill(1, start, end);
      chosen.push({ form: piece.form, from: piece.from + start, to: piece.from + end, at: piece.at + start });
    }
    let [masked, done] = ['', 0];
    for (const piece of chosen.sort((left, right) => left.at - right.at)) {
      const { form, from, to, at } = piece;
      masked += `${text.slice(done, at)}(secret:${form.label}${lengthOf(piece) < form.value.length ? `:${from}-${to}` : ''})`;
      done = at + lengthOf(piece);
    }
    return masked + text.slice(done);
  };

  /** Masks of unknown secrets stay. */
  readonly unmask = (text: string): string =>
    text.replace(
      maskPattern,
      (mask, label, from, to) => this.#byLabel.get(label)?.value.slice(from, to) ?? mask,
    );

  *#wholeIn(text: string): Iterable<Piece> {
    for (const form of this.#forms)
      for (let at = text.indexOf(form.value); at >= 0; at = text.indexOf(form.value, at + form.value.length))
        yield { form, from: 0, to: form.value.length, at };
  }

  *#piecesIn(text: string): Iterable<Piece> {
    let last: Piece | undefined;
    for (let at = 0; at + sampleLength <= text.length; at += stride) {
      if (last !== undefined && at + sampleLength <= last.at + lengthOf(last)) continue;
      for (const [form, start] of this.#samples.get(text.slice(at, at + sampleLength)) ?? []) {
        let [from, to] = [start, start + sampleLength];
        while (from > 0 && form.value[from - 1] === text[at + from - 1 - start]) from -= 1;
        while (to < form.value.length && form.value[to] === text[at + to - start]) to += 1;
        if (to - from < pieceMin) continue;
        last = { form, from, to, at: at + from - start };
        yield last;
      }
    }
  }

  /** The beginning of a secret before an ellipsis or at the end of a text, and its end after an ellipsis. */
  *#cutPiecesIn(text: string): Iterable<Piece> {
    const cuts = text.includes('…') ? [...text.matchAll(/…/g)].map(({ index }) => index) : [];
    for (const cut of [...cuts, text.length]) {
      const isEnd = cut === text.length;
      for (const form of this.#forms) {
        if (!form.isOpaque) continue;
        for (
          let length = isEnd ? sampleLength : cutPieceMin;
          length < Math.min(pieceMin, form.value.length);
          length += 1
        ) {
          const at = cut - length;
          if (
            text[at] === form.value[0] &&
            form.value.startsWith(text.slice(at, cut)) &&
            !(isEnd && isWord(text.slice(at)))
          )
            yield { form, from: 0, to: length, at };
          if (!isEnd && text.startsWith(form.value.slice(-length), cut + 1))
            yield { form, from: form.value.length - length, to: form.value.length, at: cut + 1 };
        }
      }
    }
  }
}

const lengthOf = ({ from, to }: Piece): number => to - from;
