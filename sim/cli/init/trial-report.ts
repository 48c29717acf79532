/** Shows what happened when `skerry init` tried an answer. */

import { virtual } from '../../../reports/numbers.ts';
import { wrapped } from '../../../reports/style.ts';
import { deathLines, outputLines, refusalLines, startUpLines } from '../../../reports/terminal/unhealthy.ts';
import { listed } from '../../../reports/words/faults.ts';
import { reasonText } from '../../../reports/words/reasons.ts';
import { unsupportedText } from '../../../reports/words/unsupported.ts';
import { distinctBy } from '../../check/collections.ts';
import type { RefusedConnection } from '../../engine/index.ts';
import { problemLines } from '../../engine/scenario/problem.ts';
import { titleOf } from '../../http/requests/routes.ts';
import {
  hasStarted,
  keepsFiles,
  lastingRefusals,
  type Tried,
  type Untried,
} from '../../init/cluster/cluster.ts';
import type { ClusterTrial, WorkloadTrial } from '../../init/cluster/cluster-job.ts';
import type { Operations } from '../../init/cluster/operation-finder.ts';
import { watchUs } from '../../init/cluster/workload-trial.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** What a trial has shown about a workload. A write is `unheard` if it has succeeded, but no second node has learnt of it. */
export type WorkloadResult = 'works' | 'unheard' | 'fails';

type Screen = Pick<Terminal, 'print' | 'palette' | 'columns'>;

/** The width of the margin, and of the sign with which a line begins. */
const indentMax = 5;

export class TrialReport {
  readonly #terminal: Screen;
  readonly #margin: string;

  /** @param margin begins each line, so that it fits between the prompts */
  constructor(terminal: Screen, margin = '') {
    this.#terminal = terminal;
    this.#margin = margin;
  }

  good(line: string): void {
    this.#print(this.#terminal.palette.good('✓'), line);
  }

  /** Shows something that the user should look into, and the lines that explain it. */
  caution(line: string, ...details: readonly string[]): void {
    this.#print(this.#terminal.palette.caution('?'), line);
    for (const detail of details) this.#print(' ', detail);
  }

  aside(line: string): void {
    const { faint } = this.#terminal.palette;
    this.#print(faint('-'), line, faint);
  }

  /** Says which nodes have started, and what has kept the others from it. */
  nodes(trial: Tried): void {
    if ('problems' in trial) this.#untried(trial);
    else this.#programs(trial);
  }

  #programs(trial: ClusterTrial): void {
    const { programs, unsupported, exiting } = trial;
    for (const { host, listened } of programs.filter(hasStarted)) {
      const ports = distinctBy(listened.map(({ port }) => String(port)));
      const noun = ports.length === 1 ? 'port' : 'ports';
      this.good(ports.length === 0 ? `${host} is running` : `${host} listens on ${noun} ${listed(ports)}`);
    }
    // Copies of a program usually fail alike.
    const unstarted = distinctBy(
      programs.filter((program) => !hasStarted(program)),
      ({ stderr }) => stderr.join(),
    );
    const explanations = unstarted.map((program) =>
      startUpLines([program]).map((line, at) =>
        at === 0 && exiting.includes(program.host) ? `${program.host} exits whenever it is started.` : line,
      ),
    );
    this.#cautions(unsupported ? [[unsupportedText(unsupported), unsupported.instead]] : explanations);
    const isListening = ({ to }: RefusedConnection) =>
      programs.some(({ host, listened }) =>
        listened.some(({ port }) => to === `${host}:${port}` || to === `localhost:${port}`),
      );
    const refusals = Map.groupBy(lastingRefusals(trial), isListening);
    const explain = (isEarly: boolean, heading: string, advice: string) => {
      const lines = refusalLines(refusals.get(isEarly) ?? []).map((line) => line.trim());
      if (lines.length > 0) this.caution(heading, ...lines, advice);
    };
    explain(false, 'some connections never succeed:', 'A node may be missing, or have another name.');
    explain(
      true,
      'some nodes called a peer before it listened, and did not try again:',
      'Machines boot in any order. To let one wait, begin its command with sleep 1 &&.',
    );
    if (trial.operations !== undefined) return;
    if (trial.gaveUpUs !== undefined)
      this.caution(
        `the nodes are so busy that the trial has stopped after ${virtual(trial.gaveUpUs)} of virtual time`,
      );
    this.#cautions([deathLines(programs.filter(hasStarted)).map((line) => line.trim())]);
  }

  /** Says what a put and a get have done. */
  requests({ put, get, unsharedWrite, failing, isDurable }: Operations, trial: ClusterTrial): void {
    this.good(`${titleOf(put)} writes a value, and ${titleOf(get)} reads it back`);
    if (put.refused ?? get.refused)
      this.good(
        `nodes that do not lead refuse requests${(put.leader ?? get.leader) ? ', and name the leader' : ''}`,
      );
    if (failing.length > 0)
      this.caution(
        `a write through ${listed(failing, 'or')} is neither stored nor refused, even without faults`,
      );
    if (unsharedWrite !== undefined)
      this.caution(
        `${unsharedWrite.reader} does not return a value that was written through ${unsharedWrite.writer}, even without faults`,
        'If clients must not use one of them, take it out of "target". If they must choose a node for each key, they need a client.',
      );
    const others = trial.peerRoutes.filter((route) => route !== titleOf(put) && route !== titleOf(get));
    if (others.length > 0) this.aside(`only for peers: ${others.slice(0, 8).join(', ')}`);
    if (isDurable)
      this.good('a value survives a restart of all nodes (power failures have not been tried yet)');
    else if (isDurable === false && keepsFiles(trial))
      this.caution(
        'after a restart of all nodes, the latest value cannot be read, although they seem to keep files',
      );
    else if (isDurable === false) this.aside('a restart of all nodes loses the data');
  }

  /** Shows the responses to requests that did not work as a put and a get. */
  noRequests(heading: string, { answers, programs, setUpFailure }: ClusterTrial): void {
    const responses = Object.entries(answers)
      .slice(0, 4)
      .flatMap(([route, all]) =>
        all.length === 0 ? `${route} got no answer` : all.map((answer) => `${route} answered ${answer}`),
      );
    if (setUpFailure !== undefined) this.caution(`the set-up failed: ${setUpFailure}`);
    this.caution(heading, ...responses, ...outputLines(programs, ({ host }) => `${host} was running`));
  }

  workload(trial: WorkloadTrial | Untried): WorkloadResult {
    if ('problems' in trial) {
      this.#untried(trial);
      return 'fails';
    }
    const { operations, violations, reasons, gaveUpUs, unsupported } = trial;
    const unheard = operations.filter(({ reached }) => reached !== undefined && reached.length < 2);
    for (const operation of operations) {
      const { title, hasSucceeded, reached } = operation;
      if (unheard.includes(operation))
        this.caution(`${title} succeeded, but no other node heard of it within ${virtual(watchUs)}`);
      else if (!hasSucceeded)
        this.caution('one kind of operation never succeeded. Its last attempt was:', title);
      else this.good(`${title} succeeded${reached ? `, and reached ${listed(reached)}` : ''}`);
    }
    if (gaveUpUs !== undefined)
      this.caution(
        `the clients or the nodes are so busy that the trial has stopped after ${virtual(gaveUpUs)} of virtual time`,
        'Check that they pause before they try again.',
      );
    const broken = reasons.filter((reason) => reason.type === 'client');
    this.#cautions(broken.map((reason) => [reasonText(reason), ...reason.output.map((line) => `│ ${line}`)]));
    this.#cautions(violations.map(({ message }) => [`without any fault, ${message}`]));
    if (unsupported !== undefined) this.caution(unsupportedText(unsupported), unsupported.instead);
    const hasWorked = operations.length > 0 && operations.every(({ hasSucceeded }) => hasSucceeded);
    if (!hasWorked || unsupported || broken.length + violations.length > 0) return 'fails';
    return unheard.length > 0 ? 'unheard' : 'works';
  }

  #untried({ stuck, problems }: Untried): void {
    if (stuck !== undefined) this.caution(stuck);
    this.#cautions(problems.map(problemLines));
  }

  /** Shows the first few texts, each of which is a line and its details. */
  #cautions(texts: readonly (readonly string[])[]): void {
    for (const [first, ...details] of texts.slice(0, 3))
      if (first !== undefined) this.caution(first, ...details);
  }

  #print(sign: string, text: string, paint = (plain: string) => plain): void {
    const { columns, print } = this.#terminal;
    const [indent = ''] = /^ */.exec(text)!;
    const lines = wrapped(text.trimStart(), 0, 0, columns && columns - indentMax - indent.length).split('\n');
    for (const [at, line] of lines.entries())
      print(`${this.#margin}${at === 0 ? sign : ' '} ${indent}${paint(line)}`);
  }
}
