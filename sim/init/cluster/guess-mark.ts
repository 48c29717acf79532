/** The word in a scenario's comments with which `skerry init` marks an answer that it has only guessed. */
import { textIn } from '../../programs/commands/files.ts';

export const guessMark = 'UNCONFIRMED';

/** The numbers of the lines of a file that still have the mark, from 1. */
export const guessedLinesIn = (file: string): number[] =>
  textIn(file)
    .split('\n')
    .flatMap((line, at) => (line.startsWith('#') && line.includes(guessMark) ? at + 1 : []));
