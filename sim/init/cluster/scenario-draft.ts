/** The text of a scenario, in which `skerry init` replaces single keys, and leaves all else as the user has written it. */

/** A key at the top level, with the comments directly above it and all lines up to the next such block. */
interface Block {
  readonly key: string;
  readonly lines: readonly string[];
}

function blocksOf(lines: readonly string[]): Block[] {
  const keys = lines.flatMap((line, at) => {
    const key = /^(\w+):/.exec(line)?.[1];
    const from = lines.slice(0, at).findLastIndex((above) => !/^#(?! yaml-language-server)/.test(above)) + 1;
    return key === undefined ? [] : { key, from };
  });
  const starts = [{ key: '', from: 0 }, ...keys];
  return starts.map(({ key, from }, at) => ({ key, lines: lines.slice(from, starts[at + 1]?.from) }));
}

export class ScenarioDraft {
  #blocks: readonly Block[];

  constructor(text: string) {
    this.#blocks = blocksOf(text.trimEnd().split(/\r?\n/));
  }

  get text(): string {
    return `${linesIn(this.#blocks).join('\n').trim()}\n`;
  }

  /** The text of these keys, with their comments. Empty if the scenario has none of them. */
  textOf(...keys: string[]): string {
    return linesIn(this.#blocks.filter(({ key }) => keys.includes(key)))
      .join('\n')
      .trim();
  }

  /** Puts a paragraph in the place of these keys, or at the end if the scenario has none of them. */
  replace(keys: readonly string[], paragraph: readonly string[]): void {
    const found = this.#blocks.findIndex(({ key }) => keys.includes(key));
    const others = this.#blocks.filter(({ key }) => !keys.includes(key));
    const at = found < 0 ? others.length : found;
    const parts = [linesIn(others.slice(0, at)), paragraph, linesIn(others.slice(at))];
    const texts = parts.map((lines) => lines.join('\n').trim()).filter((text) => text !== '');
    this.#blocks = blocksOf(texts.join('\n\n').split('\n'));
  }
}

const linesIn = (blocks: readonly Block[]): string[] => blocks.flatMap(({ lines }) => lines);
