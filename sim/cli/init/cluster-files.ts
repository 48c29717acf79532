/** The scenario and the client that `skerry init` writes for a cluster. */

import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { parse } from 'yaml';
import type { ClientProgram, ClientRequest } from '../../init/clients/client-program.ts';
import { clientFor } from '../../init/clients/clients.ts';
import type { MachineEntries } from '../../init/cluster/cluster-job.ts';
import type { Language } from '../../init/cluster/languages.ts';
import { ScenarioDraft } from '../../init/cluster/scenario-draft.ts';
import {
  assumedChecksLines,
  assumedFaultLines,
  blankMark,
  type ClientType,
  clientTypes,
  type Durability,
  type Grounds,
  isAssumed,
  questions,
  withoutMachineBlank,
} from '../../init/cluster/scenario-text.ts';
import { installed, schemaLine } from '../../init/reading/scripts.ts';
import { joinPath } from '../../platform/paths.ts';
import { UsageError, unwritable } from '../../platform/usage-error.ts';
import { textIn } from '../../programs/commands/files.ts';

/** What a client must know about the system, apart from its workload. */
export type ClientSubject = Omit<ClientRequest, 'type' | 'scenario'> & { readonly language: Language };

/** Every change is saved at once, so that an interruption loses no answer. */
export class ClusterFiles {
  /** The files that have been written, as the user would name them. */
  readonly written = new Set<string>();
  readonly draft: ScenarioDraft;
  readonly #folder: string;
  readonly #file: string;

  /**
   * @param folder the working directory as the user would name it
   * @param file the scenario in it, which need not exist
   */
  constructor(folder: string, file: string) {
    this.#folder = folder;
    this.#file = file;
    const head = installed('skerry/schema.json') === undefined ? '' : schemaLine('.');
    this.draft = new ScenarioDraft(existsSync(file) ? textIn(file) : head);
  }

  get machines(): MachineEntries {
    return parse(this.draft.text)?.machines ?? {};
  }

  /** The URLs to which the scenario sends its requests, if it names only some of these. `skerry init` itself may have listed them all. */
  targetsAmong(origins: readonly string[]): string[] | undefined {
    const written: string[] = [parse(this.draft.text)?.workload?.target ?? []].flat();
    const isChoice = written.length > 0 && written.length < origins.length;
    return isChoice && written.every((url) => origins.includes(url)) ? written : undefined;
  }

  /** Whether the scenario has no machines, or a blank in place of a command. */
  get lacksMachines(): boolean {
    const entries = Object.values(this.machines);
    return entries.length === 0 || JSON.stringify(entries).includes(`"${blankMark}"`);
  }

  /** Whether the user has yet to give this key a value, although `skerry init` may have assumed one. */
  lacks(key: 'checks' | 'nemesis'): boolean {
    const text = this.draft.textOf(key);
    return text === '' || isAssumed(text);
  }

  setMachines(lines: readonly string[]): void {
    this.#set(['machines', 'omitted'], lines);
  }

  /** Removes the request to fill in the machines, once they have started. */
  noteStart(grounds: Grounds): void {
    const written = this.draft.textOf('machines');
    const started = withoutMachineBlank(written, grounds);
    if (started !== written) this.#set(['machines'], [started]);
  }

  setWorkload(lines: readonly string[]): void {
    this.#set(['workload'], lines);
  }

  setChecks(lines: readonly string[]): void {
    this.#set(['checks'], lines);
  }

  setFaults(lines: readonly string[]): void {
    this.#set(['nemesis'], lines);
  }

  /** Writes what is assumed about the promises that the user has not stated. Only a store has a choice of checks. */
  assumePromises(type: ClientType | undefined, durability: Durability): void {
    if (this.lacks('checks')) {
      // The answer about crashes refers to the checks, and so has to follow them.
      if (this.lacks('nemesis')) this.draft.replace(['nemesis'], []);
      this.setChecks(type === 'kv' ? assumedChecksLines : []);
    }
    if (this.lacks('nemesis')) this.setFaults(assumedFaultLines(type, durability));
  }

  /** The client for a workload, without writing it. */
  clientOf(type: ClientType, { language, ...subject }: ClientSubject): ClientProgram {
    return clientFor(language, { ...subject, type, scenario: this.#file.replace(/\.ya?ml$/, '') });
  }

  /** Whether the client does not exist, or is still as it was written for some workload. */
  isUntouched(subject: ClientSubject): boolean {
    return (Object.keys(clientTypes) as ClientType[]).some((type) => {
      const client = this.clientOf(type, subject);
      const calls = callsFileOf(client);
      return !existsSync(calls) || client.files[calls]!.trimEnd() === textIn(calls).trimEnd();
    });
  }

  /**
   * Writes a client, unless the user has begun to fill it in.
   * @throws UsageError a file of the project has the name of the client's runtime
   */
  writeClient(type: ClientType, subject: ClientSubject): ClientProgram {
    const client = this.clientOf(type, subject);
    if (!this.isUntouched(subject)) return client;
    const isOfUser = (file: string) => existsSync(file) && !textIn(file).includes('Written by skerry init');
    const taken = Object.keys(client.files).find((file) => file !== callsFileOf(client) && isOfUser(file));
    if (taken !== undefined)
      throw new UsageError(
        `the client needs a file called ${this.shown(taken)}, which already exists and was not changed`,
        'The client is named after the scenario, so rename either the scenario or that file.',
      );
    for (const [file, code] of Object.entries(client.files)) this.#write(file, `${code.trimEnd()}\n`);
    return client;
  }

  /** A file as the user would name it. */
  shown(file = this.#file): string {
    return joinPath(this.#folder, file);
  }

  #set(keys: readonly string[], lines: readonly string[]): void {
    const old = this.draft.textOf(...keys);
    const isOurs = Object.values(questions).some((question) => old.includes(question));
    const comments = isOurs ? [] : old.split('\n').filter((line) => line.trimStart().startsWith('#'));
    this.draft.replace(keys, [...comments.map((line) => line.trim()), ...lines]);
    this.#write(this.#file, this.draft.text);
  }

  #write(file: string, text: string): void {
    if (textIn(file) === text) return;
    try {
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, text);
    } catch (error) {
      unwritable(file)(error as Error);
    }
    this.written.add(this.shown(file));
  }
}

/** The file of a client that has the blanks. */
export const callsFileOf = ({ files }: ClientProgram): string => Object.keys(files)[0]!;
