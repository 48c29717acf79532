/** `skerry init` for a cluster in a terminal: it asks its three questions, offers its guesses as defaults, and tries each answer. */

import { ladderOf, type Rung } from '../../../scenarios/general/ladder.ts';
import { isolationLevels } from '../../check/transactions/levels.ts';
import { parseDuration } from '../../engine/scenario/notation/units.ts';
import { areRunning, commandOf, lastingRefusals, type Tried } from '../../init/cluster/cluster.ts';
import type { ClusterTrial, WorkloadSettings } from '../../init/cluster/cluster-job.ts';
import { libraryOfProject, libraryOfStores, libraryOn } from '../../init/cluster/library.ts';
import { loneProgram } from '../../init/cluster/lone-program.ts';
import { type ClusterStart, nodesStartedBy } from '../../init/cluster/nodes.ts';
import type { Operations, PutAndGet, SearchGoal, Success } from '../../init/cluster/operation-finder.ts';
import * as text from '../../init/cluster/scenario-text.ts';
import { typedFormOf } from '../../init/cluster/typed-requests.ts';
import type { ExitCode } from '../exit.ts';
import type { ClientSubject } from './cluster-files.ts';
import {
  type ClusterSetup,
  durabilityOf,
  seemsToBe,
  subjectOfLibrary,
  subjectOfNodes,
} from './cluster-setup.ts';
import type { Choice, Prompts } from './prompts.ts';
import { askForJoins, askForPutAndGet, askForRequests } from './request-questions.ts';
import type { WorkloadResult } from './trial-report.ts';

type Step = () => Promise<ExitCode>;

/** How to go on after requests have not worked: by asking for others, or by trying them again. */
interface Repairs {
  readonly retype: Step;
  readonly retry: Step;
}

export const nodesMax = 9;

export class Interview {
  readonly #setup: ClusterSetup;
  readonly #prompts: Prompts;
  readonly #guesses: readonly ClusterStart[];
  /** The latest answer to the first question. Undefined for a library, and for machines that were already in the scenario. */
  #start: ClusterStart | undefined;
  /** The latest trial in which the nodes have started. Undefined for a library. */
  #trial: ClusterTrial | undefined;
  /** What the workload has besides its operations, such as the `setup` that joins the nodes. */
  #settings: WorkloadSettings = {};
  #type: text.ClientType | 'other' | undefined;

  /** @param guesses the ways in which the project seems to start its nodes, the likeliest first */
  constructor(setup: ClusterSetup, prompts: Prompts, guesses: readonly ClusterStart[]) {
    this.#setup = setup;
    this.#prompts = prompts;
    this.#guesses = guesses;
  }

  /**
   * Only asks how the nodes start if the scenario does not say that yet.
   * @param settings those that the scenario has given its workload
   */
  run(settings: WorkloadSettings = {}): Promise<ExitCode> {
    const { files } = this.#setup;
    this.#settings = settings;
    if (files.lacksMachines) return this.#askForNodes();
    return libraryOfStores(files.machines) ? this.#askForUse() : this.#tryNodes();
  }

  async #askForNodes(): Promise<ExitCode> {
    const { files } = this.#setup;
    const library = this.#guesses.length === 0 ? libraryOfProject() : undefined;
    const answer = await this.#prompts.choose<ClusterStart | 'typed' | 'library'>(
      text.questions.nodes,
      [
        ...this.#guesses.map((guess): Choice<ClusterStart> => [guess, labelOf(guess)]),
        [
          'typed',
          this.#guesses.length > 0 || this.#start ? 'Let me edit the commands' : 'Let me type their commands',
        ],
        ['library', 'There are none: this is a library of locks or caches'],
      ],
      this.#start ? 'typed' : library && 'library',
    );
    if (answer === 'library') return this.#askForStores(library);
    this.#start = answer === 'typed' ? await this.#askForCommands() : answer;
    this.#setup.explainOmissions(this.#start);
    this.#setup.writeNodes(this.#start, undefined);
    if (files.draft.textOf('workload') === '') files.setWorkload(text.laterLines);
    return this.#tryNodes();
  }

  async #tryNodes(): Promise<ExitCode> {
    const { report, files } = this.#setup;
    const trial = await this.#try('start');
    report.nodes(trial);
    const accept = () => {
      files.noteStart(undefined);
      return this.#askForUse();
    };
    if (areRunning(trial) && lastingRefusals(trial).length === 0) return accept();
    const trouble = areRunning(trial)
      ? 'Not all nodes have reached each other'
      : 'The nodes have not started like this';
    return this.#follow(`${trouble}. What now?`, [
      [
        () => this.#askForNodes(),
        this.#start ? 'Change the commands' : `Replace the machines in ${files.shown()}`,
      ],
      [
        async () => this.#setup.ask('Write under "machines" how the nodes start'),
        `Stop, so that I can edit ${files.shown()}`,
      ],
      ...(areRunning(trial) ? [[accept, 'Go on with these nodes'] as const] : []),
    ]);
  }

  async #askForCommands(): Promise<ClusterStart> {
    const { nodes: earlier = [] } = this.#start ?? this.#guesses[0] ?? {};
    const { program } = loneProgram(undefined);
    const count = await this.#prompts.line(
      'How many nodes are there?',
      String(earlier.length || 3),
      (answer) =>
        /^[1-9]\d*$/.test(answer) && Number(answer) <= nodesMax
          ? undefined
          : `Write a number from 1 to ${nodesMax}.`,
    );
    // With another number of nodes, the names may belong to other commands.
    const nodes = earlier.length === Number(count) ? earlier : [];
    const commands: string[] = [];
    for (let at = 0; at < Number(count); at += 1) {
      const known = earlier[at] ?? (at === 0 ? program : undefined);
      commands.push(
        await this.#prompts.line(
          `Which command starts ${nodes[at]?.name ?? `node${at + 1}`}?${at === 0 ? ' It may reach the others on localhost, or by their names.' : ''}`,
          known ? commandOf(known) : (commands.at(-1) ?? ''),
          (answer) => (answer === '' ? 'Write it as you would in a shell.' : undefined),
        ),
      );
    }
    const typed = nodesStartedBy(
      commands,
      nodes.map(({ name }) => name),
    );
    return {
      source: 'your commands',
      nodes: typed.map((node, at) => (nodes[at] && commandOf(nodes[at]) === commands[at] ? nodes[at] : node)),
      ...{ omitted: [], sharesComputer: true, missingFiles: [] },
    };
  }

  async #askForStores(guess: ReturnType<typeof libraryOfProject>): Promise<ExitCode> {
    const subject = guess?.subject ?? 'locks';
    const choices: Choice<ReturnType<typeof libraryOn>>[] = [
      [libraryOn(subject, 'redis', 1), 'One Redis'],
      [libraryOn(subject, 'redis', 3), 'Three independent Redis servers'],
      [libraryOn(subject, 'postgres', 1), 'Postgres'],
    ];
    const alone = libraryOn(subject, undefined, 0);
    if (alone.language === 'javascript') choices.push([alone, 'Nothing, or only its other copies']);
    const isGuessed = ([{ machines }]: (typeof choices)[number]) =>
      JSON.stringify(machines) === JSON.stringify(guess?.machines);
    if (guess !== undefined && !choices.some(isGuessed))
      choices.unshift([guess, `The stores of its Compose file: ${Object.keys(guess.machines).join(', ')}`]);
    const library = await this.#prompts.choose(
      'What does it talk to?',
      choices,
      choices.find(isGuessed)?.[0],
    );
    this.#setup.files.setMachines(text.machinesLines(library.machines, undefined));
    [this.#start, this.#trial, this.#type] = [undefined, undefined, subject === 'locks' ? 'mutex' : 'kv'];
    return this.#askForUse();
  }

  async #askForUse(): Promise<ExitCode> {
    const trial = this.#trial;
    const speaksHttp = trial !== undefined && trial.origins.length > 0;
    const types = Object.entries(text.clientTypes) as [text.ClientType, string][];
    const other: Choice<'other'>[] =
      speaksHttp && this.#setup.fallbackModel ? [['other', 'None of these']] : [];
    this.#type = await this.#prompts.choose<text.ClientType | 'other'>(
      text.questions.use,
      [...types.map(([type, about]): Choice<text.ClientType> => [type, `They ${about} (${type})`]), ...other],
      this.#type ?? (seemsToBe.commit() ? 'transfer' : seemsToBe.lock() ? 'mutex' : 'kv'),
    );
    if (this.#type === 'other') return this.#askForOtherRequests([]);
    if (this.#type === 'kv' && speaksHttp) return this.#offerPutAndGet();
    return this.#finishWithClient(this.#type);
  }

  async #offerPutAndGet(): Promise<ExitCode> {
    const trial = await this.#try('guess');
    const operations = areRunning(trial) ? trial.operations : undefined;
    if (operations !== undefined) this.#setup.report.requests(operations, this.#trial!);
    else this.#setup.report.aside('skerry init could not guess the requests');
    const found = operations && `${typedFormOf(operations.put)}, and ${typedFormOf(operations.get)}`;
    return this.#follow('With which requests?', [
      ...(found ? [[() => this.#tryOperations(operations), found] as const] : []),
      [() => this.#askForPutAndGet(operations), 'Let me type them'],
      [() => this.#finishWithClient('kv'), 'They need code, so write a client'],
    ]);
  }

  async #askForPutAndGet(earlier: PutAndGet | undefined): Promise<ExitCode> {
    return this.#tryPutAndGet(await askForPutAndGet(this.#prompts, earlier));
  }

  async #tryPutAndGet(requests: PutAndGet): Promise<ExitCode> {
    const { report } = this.#setup;
    const trial = await this.#try(requests);
    if (!areRunning(trial)) report.nodes(trial);
    else if (trial.operations === undefined) report.noRequests('the value could not be read back', trial);
    else {
      report.requests(trial.operations, trial);
      return this.#tryOperations(trial.operations);
    }
    return this.#askAgain('fails', 'kv', this.#repairsOf(requests));
  }

  async #tryOperations(operations: Operations): Promise<ExitCode> {
    const targets = this.#writtenTargets() ?? operations.targets;
    this.#setup.files.setWorkload(text.requestsLines({ ...operations, targets }, this.#settings, undefined));
    this.#setup.files.assumePromises('kv', durabilityOf(this.#trial!));
    const repairs = this.#repairsOf({ put: operations.put, get: operations.get });
    return this.#askAgain(await this.#setup.tryWorkload(), 'kv', repairs);
  }

  /** Those of a scenario whose machines are still as the user has written them. */
  #writtenTargets(): string[] | undefined {
    return this.#start === undefined ? this.#setup.files.targetsAmong(this.#trial!.origins) : undefined;
  }

  #repairsOf(requests: PutAndGet): Repairs {
    return { retype: () => this.#askForPutAndGet(requests), retry: () => this.#tryPutAndGet(requests) };
  }

  async #askForOtherRequests(earlier: readonly Success[]): Promise<ExitCode> {
    const { model, does, misses } = this.#setup.fallbackModel!;
    if (earlier.length === 0) this.#setup.report.aside(`model: ${model} ${does}. It cannot judge ${misses}.`);
    return this.#tryOtherRequests(await askForRequests(this.#prompts, this.#trial!.origins, earlier));
  }

  async #tryOtherRequests(requests: readonly Success[]): Promise<ExitCode> {
    this.#setup.files.setWorkload(text.fallbackLines(this.#setup.fallbackModel!, requests, this.#settings));
    // The checks that were assumed for an earlier answer do not fit this one.
    this.#setup.files.assumePromises(undefined, durabilityOf(this.#trial!));
    return this.#askAgain(await this.#setup.tryWorkload(), undefined, {
      retype: () => this.#askForOtherRequests(requests),
      retry: () => this.#tryOtherRequests(requests),
    });
  }

  /** Goes on to the promises if the requests have worked, and otherwise asks what to change. */
  #askAgain(result: WorkloadResult, type: 'kv' | undefined, { retype, retry }: Repairs): Promise<ExitCode> {
    const accept = () => this.#finishWithRequests(type);
    if (result === 'works') return accept();
    const join = async () => {
      const setup = await askForJoins(this.#prompts, this.#trial!.origins, this.#settings.setup);
      this.#settings = { ...this.#settings, setup };
      return retry();
    };
    const trouble =
      result === 'unheard' ? 'That request does not seem to replicate or commit' : 'That has not worked';
    return this.#follow(`${trouble}. What now?`, [
      [retype, 'Let me type other requests'],
      [join, 'The nodes must first be joined by requests'],
      [() => this.#askForNodes(), 'Change how the nodes start'],
      [() => this.#askForUse(), 'Choose another workload, or a client'],
      ...(result === 'unheard' ? [[accept, 'Keep it: the nodes are not meant to pass it on'] as const] : []),
    ]);
  }

  /** Asks how to go on, and does that. */
  async #follow(question: string, choices: readonly Choice<Step>[]): Promise<ExitCode> {
    return (await this.#prompts.choose(question, choices))();
  }

  async #finishWithRequests(type: 'kv' | undefined): Promise<ExitCode> {
    await this.#askForPromises(type);
    return this.#setup.recommend();
  }

  async #finishWithClient(type: text.ClientType): Promise<ExitCode> {
    const subject: ClientSubject = this.#trial
      ? subjectOfNodes(this.#trial)
      : subjectOfLibrary(libraryOfStores(this.#setup.files.machines)!);
    const workload = { ...(await this.#askForOptions(type)), ...this.#settings, type };
    const client = this.#setup.writeClient(workload, subject, undefined);
    await this.#askForPromises(type);
    return this.#setup.askForCalls(client);
  }

  /** The promises that a scenario states as options of its workload. */
  async #askForOptions(type: text.ClientType): Promise<object> {
    if (type === 'txn') {
      const levels = isolationLevels.map((level): Choice<string> => [level, level]);
      return {
        isolation: await this.#prompts.choose('Which isolation do they promise?', levels, 'read-committed'),
      };
    }
    if (type !== 'mutex') return {};
    const lease = await this.#prompts.line(
      'After how long does a lock expire, as in 10s? If it does not, write: never',
      '',
      (answer) =>
        answer === 'never' || parseDuration(answer).ok ? undefined : 'Write a time, such as 10s, or never.',
    );
    return lease === 'never' ? { expires: false } : { lease };
  }

  async #askForPromises(type: text.ClientType | undefined): Promise<void> {
    const { files } = this.#setup;
    const durability = this.#trial ? durabilityOf(this.#trial) : 'kept';
    files.assumePromises(type, durability);
    if (type === 'kv' && files.lacks('checks')) {
      const isCache = await this.#confirm('Is it a cache, in which any read may miss?', seemsToBe.cache());
      const rungs = ladderOf(isCache).map((rung): Choice<Rung> => [rung, `${rung.check}: ${rung.promise}`]);
      const guarantee = await this.#prompts.choose<Rung | undefined>(text.questions.promise, [
        [undefined, 'I do not know: show me which guarantees hold'],
        ...rungs.toReversed(),
      ]);
      files.setChecks(text.checksLines(guarantee, isCache));
    }
    if (files.lacks('nemesis'))
      files.setFaults(text.faultLines(await this.#confirm(text.questions.crashes, durability === 'kept')));
  }

  #confirm(question: string, initial: boolean): Promise<boolean> {
    const choices = [true, false].map((answer): Choice<boolean> => [answer, answer ? 'Yes' : 'No']);
    return this.#prompts.choose(question, choices, initial);
  }

  /** Tries the nodes. If they need an order, restarts or the README's requests that join them, those become part of the answer. */
  async #try(goal: SearchGoal): Promise<Tried> {
    const { search, files } = this.#setup;
    const what =
      goal === 'start'
        ? 'starting the nodes'
        : goal === 'guess'
          ? 'looking for a put and a get'
          : 'trying the requests';
    const trying = async () => {
      if (this.#start === undefined || typeof goal === 'object' || 'setup' in this.#settings)
        return search.tryMachines(files.machines, goal, this.#settings);
      const tried = await search.tryStart(this.#start, goal);
      this.#start = tried.start;
      this.#settings = { ...this.#settings, ...tried.settings };
      this.#setup.writeNodes(tried.start, undefined);
      return tried.trial;
    };
    const trial = await this.#setup.busy(what, trying());
    if (areRunning(trial)) this.#trial = trial;
    return trial;
  }
}

const commandsShownMax = 5;

function labelOf({ source, nodes }: ClusterStart): string {
  const commands = nodes.slice(0, commandsShownMax).map((node) => `    ${node.name}: ${commandOf(node)}`);
  const more = nodes.length > commandsShownMax ? [`    and ${nodes.length - commandsShownMax} more`] : [];
  return [`As in ${source}:`, ...commands, ...more].join('\n');
}
