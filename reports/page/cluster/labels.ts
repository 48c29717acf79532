/** Finds places for the labels of messages, where they hide neither each other nor anything else on the stage. */
import { distance, type Point } from './layout.ts';

/** A rectangle around its centre, in pixels. */
export interface Box extends Point {
  readonly width: number;
  readonly height: number;
}

/** A message, and the width of its label in pixels. */
export interface Labelled {
  readonly at: Point;
  readonly text: string;
  readonly width: number;
}

/** The sizes of a label and of a message, and the least distance between two equal labels, in em. */
const [heightEm, messageEm, repeatEm] = [1.16, 0.9, 5];

/** Where a label may be, seen from its message, in order of preference: above or below, then on the right, then on the left. */
const directions = [0, 1, -1].flatMap((right) =>
  (right === 0 ? [-1, 1] : [0, -1, 1]).map((down) => [right, down] as const),
);

/**
 * The box of each label, next to its message. Undefined if there is no room, or if a message nearby has the
 * same label already, as in a broadcast.
 * @param obstacles the machines and their descriptions
 */
export function placeLabels(
  messages: readonly Labelled[],
  obstacles: readonly Box[],
  stage: { readonly width: number; readonly height: number; readonly em: number },
): (Box | undefined)[] {
  const { em } = stage;
  const taken = [
    ...obstacles,
    ...messages.map(({ at }) => ({ ...at, width: messageEm * em, height: messageEm * em })),
  ];
  const shown: Labelled[] = [];
  return messages.map((message) => {
    const { at, text, width } = message;
    if (shown.some((other) => other.text === text && distance(other.at, at) < repeatEm * em))
      return undefined;
    const box = directions
      .map(([right, down]) => ({
        x: Math.max(width / 2, Math.min(stage.width - width / 2, at.x + right * (width / 2 + 0.6 * em))),
        y: at.y + down * 1.25 * em,
        width,
        height: heightEm * em,
      }))
      .filter(({ y, height }) => y >= height / 2 && y <= stage.height - height / 2)
      .find((candidate) => !taken.some((other) => overlap(candidate, other)));
    if (box === undefined) return undefined;
    taken.push(box);
    shown.push(message);
    return box;
  });
}

export const overlap = (left: Box, right: Box): boolean =>
  Math.abs(left.x - right.x) < (left.width + right.width) / 2 &&
  Math.abs(left.y - right.y) < (left.height + right.height) / 2;
