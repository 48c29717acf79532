/** With `model: self`: what the system does with the operations of a failed run when they come one at a time. */
import type { SerialEvidence, SerialRow } from '../sim/index.ts';
import { counted } from './numbers.ts';
import { indented, type Style, wrapped } from './style.ts';
import { answerText, invocationText } from './words/counterexample.ts';

const rowsMax = 12;

/** The order that comes closest, up to the answer that differs. */
export function serialLines(evidence: SerialEvidence, style: Style): string[] {
  const { rows, finalRead, wrongPlace, orders } = evidence;
  const { palette, columns } = style;
  const placed = [...rows, ...(finalRead === undefined ? [] : [finalRead])]
    .filter(({ place }) => place !== undefined)
    .sort((left, right) => left.place! - right.place!);
  const lineOf = ({ operation, serial, place }: SerialRow): string => {
    // The bodies of the other responses are those above, with other ids.
    const isLabelled = serial!.answer?.label !== undefined;
    const shown = place === wrongPlace || !isLabelled ? serial! : { answer: serial!.answer };
    const answer = serial!.type === 'ok' || isLabelled ? answerText(shown) : 'no answer';
    const who = operation === finalRead?.operation ? 'in the end' : operation.client;
    const text = wrapped(
      `${who}: ${invocationText(operation)}${answer === '' ? '' : ` → ${answer}`}`,
      6,
      4,
      columns,
    );
    return place === wrongPlace ? `  ${palette.bad('≠')} ${palette.strong(text)}` : `    ${text}`;
  };
  const tried = orders === 1 ? '' : `, in the closest of ${counted(orders, 'order')}`;
  return [
    indented(`one at a time${tried}:`, style),
    ...(placed.length > rowsMax
      ? [palette.faint(`    (after ${counted(placed.length - rowsMax, 'operation')})`)]
      : []),
    ...placed.slice(-rowsMax).map(lineOf),
    ...ignoreHint(evidence).map((hint) => indented(hint, style, palette.faint)),
  ];
}

/** A response may report more than its own write, such as a count that it reads afterwards. */
function ignoreHint({ rows, finalRead, wrongPlace, field }: SerialEvidence): string[] {
  const name = field.findLast((step) => step !== '*');
  const wrong = rows.find(({ place }) => place === wrongPlace);
  if (name === undefined || finalRead !== undefined || wrong === undefined) return [];
  return [
    `if ${name} need not be exact in this answer, write ignore: ['${wrong.operation.f}.${field.join('.')}']`,
  ];
}
