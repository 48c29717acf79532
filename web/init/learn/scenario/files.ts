/**
 * The two files of a service's scenario. The scenario itself belongs to its owner: `skerry init` only makes it extend the file with what
 * was learnt, and gives it `machines` if it has none. The learnt file is written afresh each time.
 */

import { existsSync, readFileSync, rmSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { type Document, type Node, parse, parseDocument, type YAMLMap } from 'yaml';
import { isMap, propertiesOf } from '../../../../sim/check/plain.ts';
import type { DataMap } from '../../../../sim/engine/scenario/notation/source.ts';
import { readYaml } from '../../../../sim/engine/scenario/notation/yaml.ts';
import { badScenarios, UsageError, unwritable } from '../../../../sim/platform/usage-error.ts';
import { textIn } from '../../../../sim/programs/commands/files.ts';
import { maskedExcept } from '../../../../sim/programs/secrets/secrets.ts';
import { writeWhole, writeWithFolder } from '../../../../sim/sandbox/modules/whole-file.ts';
import { basesOf } from '../../../../sim/sweep/extends.ts';
import { withBases, writtenBases } from '../../../../sim/sweep/load/drafts.ts';
import { learntFileOf } from '../../../../sim/sweep/load/scenario-files.ts';
import { type DraftMock, mocksIn, mocksText } from '../../draft/mocks.ts';
import { newScenarioText } from './text.ts';

export class ScenarioFiles {
  /** The scenario file and the learnt file, both in the working directory. */
  readonly file: string;
  readonly learntFile: string;
  /** The SQL file for the tables that the start command created while `skerry init` watched it. */
  readonly schemaFile: string;
  /** What the owner has written, with all that it extends except the learnt file. It has not been checked. */
  written: DataMap = {};
  /** What the learnt file had before. Empty if it cannot be read, as after a merge conflict. */
  readonly earlier: DataMap;
  /** Whether the scenario already extended the learnt file. Also true for a newly created scenario. */
  wasLearnt = false;
  #text: string;
  #learntWorkload: string;
  /**
   * The file that holds a copy of the generated `machines` section while it is still a draft, that is, until a write request has worked.
   */
  readonly #draftFile: string;

  private constructor(file: string) {
    [this.file, this.learntFile, this.#draftFile] = [file, learntFileOf(file), `.skerry/${file}.draft`];
    this.schemaFile = `./${file.replace(/\.ya?ml$/, '')}.schema.sql`;
    this.#text = textIn(file).trim() === '' ? newScenarioText(this.learntFile) : textIn(file);
    const { source, problems } = readYaml(textIn(this.learntFile), this.learntFile);
    this.earlier = problems.length === 0 && isMap(source.root) ? source.root : {};
    this.#learntWorkload =
      (this.earlier.workload && /^workload:.*/ms.exec(textIn(this.learntFile))?.[0]) || '';
  }

  /** @throws UsageError the scenario is not valid YAML, or something that it extends is missing */
  static async read(file: string): Promise<ScenarioFiles> {
    const files = new ScenarioFiles(file);
    let draft = readYaml(files.#text, file);
    if (draft.problems.length === 0 && !isMap(draft.source.root))
      throw new UsageError(
        `${file} is not a scenario`,
        'Delete it, or name another file: skerry init api.yaml',
      );
    const others = writtenBases(draft, file);
    files.wasLearnt = others.length < basesOf(draft).length;
    draft = await withBases(draft, '.', [], others);
    if (draft.problems.length > 0) throw badScenarios(draft.problems);
    files.written = draft.source.root as DataMap;
    if (!files.wasLearnt) files.#text = extending(files.#text, [`./${files.learntFile}`, ...others]);
    return files;
  }

  /** Whether the scenario has `machines` that must stay as they are, because a person has written them or they have worked. */
  get hasMachines(): boolean {
    return Object.keys(propertiesOf(this.written.machines)).length > 0 && this.#draft === undefined;
  }

  get #draft(): string | undefined {
    const draft = textIn(this.#draftFile);
    const isUnchanged = draft !== '' && this.#text.includes(draft);
    return isUnchanged && isDeepStrictEqual(parse(draft).machines, parse(this.#text).machines)
      ? draft
      : undefined;
  }

  /** Writes the section `machines`, as a draft that a later call may replace. */
  async writeMachines(section: string): Promise<void> {
    const draft = this.#draft;
    // Remove any existing `machines:` line. Unless there is a draft, that section can only be empty.
    const rest = this.#text.replace(/^machines:.*\n?/m, '').replace(/(?<!\n)$/, '\n');
    const text = draft === undefined ? rest + section : this.#text.replace(draft, () => section);
    if (readYaml(text, this.file).problems.length > 0)
      throw new UsageError(
        `machines cannot be added to ${this.file}`,
        'Begin each of its top-level keys on a line of its own, without indentation.',
      );
    this.#text = text;
    this.written = { ...this.written, ...parse(section) };
    await write(this.#draftFile, section);
    await this.writeLearnt();
  }

  /** Saves the tables that a watched command has created, or removes them again. A file that somebody else has written stays. */
  async writeSchema(sql: string | undefined): Promise<void> {
    const head = '-- The tables that your start command created when skerry init watched it.\n';
    if (existsSync(this.schemaFile) && !textIn(this.schemaFile).startsWith(head)) return;
    if (sql === undefined) rmSync(this.schemaFile, { force: true });
    else await write(this.schemaFile, head + sql);
  }

  /** Ends the draft status of the `machines` section, so that `skerry init` no longer replaces it. */
  acceptMachines(): void {
    rmSync(this.#draftFile, { force: true });
  }

  /** The mocks that were learnt before, except for hosts that the owner now mocks under another name. */
  get earlierMocks(): DraftMock[] {
    const ofOwner = mocksIn(this.written.machines);
    return mocksIn(this.earlier.machines).filter(
      ({ name, missingFeature }) =>
        !ofOwner.some((other) => other.name !== name && other.missingFeature.name === missingFeature.name),
    );
  }

  /**
   * Writes the learnt file, and the scenario if it has changed. The defaults keep what was learnt before, so that an interruption loses
   * nothing.
   * @param workload the text of the `workload` section
   */
  async writeLearnt(
    mocks: readonly DraftMock[] = this.earlierMocks,
    workload = this.#learntWorkload,
  ): Promise<void> {
    const head = `# What skerry init has learnt for ${this.file}. It writes this file afresh each time, so make your changes there.\n`;
    this.#learntWorkload = workload;
    // Mask secrets, except for values that the owner's file already contains. Masking those would needlessly make the scenario depend on an
    // env file.
    await write(
      this.learntFile,
      maskedExcept(`${head}schema: 1\n${mocksText(mocks)}${workload}`, this.#text),
    );
    if (this.#text !== textIn(this.file)) await write(this.file, withLineEndingsOf(this.file, this.#text));
  }
}

/** Sets `extends`, and leaves the rest of the text as it is. */
function extending(text: string, bases: readonly string[]): string {
  const document: Document = parseDocument(text);
  const { items, flow } = document.contents as YAMLMap<Node>;
  const value = bases.length === 1 ? bases[0] : `[${bases.map((name) => JSON.stringify(name)).join(', ')}]`;
  const old = items.find(({ key }) => String(key) === 'extends');
  const [from, to] = [old?.key.range?.[0], (old?.value as Node | undefined)?.range?.[1]];
  if (from !== undefined)
    return text.slice(0, from) + text.slice(from, to).replace(/.*\S/s, `extends: ${value}`) + text.slice(to);
  const at = items[0]?.key.range?.[0] ?? text.indexOf('{') + 1;
  const separator = flow ? ', ' : `\n${/ *$/.exec(text.slice(0, at))![0]}`;
  return `${text.slice(0, at)}extends: ${value}${separator}${text.slice(at)}`;
}

const write = (file: string, text: string): Promise<void> =>
  (file.startsWith('.skerry/') ? writeWithFolder : writeWhole)(file, text).catch(unwritable(file));

/** A file that was saved on Windows keeps its line endings, so that its diff only shows what has changed. */
const withLineEndingsOf = (file: string, text: string): string =>
  existsSync(file) && readFileSync(file).includes('\r') ? text.replaceAll('\n', '\r\n') : text;
