/** What the programs that run on a simulated Linux have in common, whatever their language. */
import { isElf } from '../../programs/commands/files.ts';
import type { NodeCommand } from '../reading/scripts.ts';

/** The programs of one kind in the project in the working directory. */
export interface LinuxPrograms {
  /** The commands that may start a node, the likeliest first. They lack its arguments. */
  readonly servers: readonly string[];
  /**
   * What a command starts, with a `run` that works in the same folder. Undefined if it starts no node of this kind.
   * @param line its words, without quotes and variables
   * @param folder where it is run
   */
  programOf(line: readonly string[], folder: string): NodeCommand | undefined;
}

export const runsOnLinux = ({ entry }: Pick<NodeCommand, 'entry'>): boolean =>
  entry !== undefined && (/\.(rs|py|java)$/.test(entry) || isElf(entry));

/** Only the nodes of a cluster can be written in another language than JavaScript. */
export const cannotBeApplication = (program: Pick<NodeCommand, 'entry'>): boolean =>
  runsOnLinux(program) || program.entry?.endsWith('.go') === true;
