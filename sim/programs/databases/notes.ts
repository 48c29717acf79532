/** Collects what a server does beyond what its replies show, in recorded runs and those with `Accesses.notesScripts`. */
import type { World } from '../../engine/world/world.ts';
import type { ServerNote } from './engine.ts';

/** A command that may run scripts, with the commands by which they have written. */
interface ScriptRun {
  readonly words: readonly string[];
  readonly atUs: number;
  readonly writes: (readonly string[])[];
}

const bytesOf = (word: string): Buffer => Buffer.from(word, 'latin1');

export class ServerNotes {
  readonly #world: Pick<World, 'nowUs' | 'programs'>;
  readonly #host: string;
  /** Those whose replies have not been decoded yet, oldest first. */
  #runs: ScriptRun[] = [];

  constructor(world: Pick<World, 'nowUs' | 'programs'>, host: string) {
    this.#world = world;
    this.#host = host;
  }

  add({ kind, words }: ServerNote): void {
    const { nowUs, programs } = this.#world;
    if (kind === 'scriptWrites') this.#runs.at(-1)?.writes.push(words);
    else if (kind === 'scriptBegins') {
      // A reply is sent at the instant of its command, so older ones are left over from skerry's own queries.
      if (this.#runs[0]?.atUs !== nowUs) this.#runs = [];
      this.#runs.push({ words, atUs: nowUs, writes: [] });
    } else {
      const key = String(bytesOf(words[0]!));
      programs.traceInStore('expiry', this.#host, { key, ...(kind === 'evicted' && { isEvicted: true }) });
    }
  }

  /** The writes of the scripts that a command has just run. Undefined if the server has said nothing about the command. */
  takeScriptWrites(command: readonly Buffer[]): Buffer[][] | undefined {
    const index = this.#runs.findIndex(
      ({ words, atUs }) =>
        atUs === this.#world.nowUs &&
        words.every((word, at) => command[at]?.toString('latin1', 0, word.length) === word),
    );
    return index < 0 ? undefined : this.#runs.splice(index, 1)[0]!.writes.map((words) => words.map(bytesOf));
  }
}
