/** What the ordinary programs of a run show of themselves without exposing anything: who leads, what they have served, and their output. */
import { addTo, countWhile, getOrCreate } from '../../../sim/check/collections.ts';
import { isFileCall } from '../../../sim/engine/explain/notes.ts';
import { printedLine } from '../../../sim/engine/explain/printed-lines.ts';
import type { TraceEvent, TraceEventOf } from '../../../sim/engine/index.ts';
import { systemKindOf } from '../../../sim/engine/scenario/kind.ts';
import type { PageRun } from '../data.ts';
import { type LeaderClues, LeaderHistory, type LeaderStanding, type Succession } from './leader-history.ts';
import type { Look } from './look.ts';
import { type AskingSince, type ProgramMessage, programMessagesIn } from './program-messages.ts';
import { answersIn, type ServedValue } from './server-answers.ts';

type Recorded = Pick<NonNullable<PageRun['run']>, 'scenario' | 'hosts' | 'trace' | 'history'>;

/** What else is known about the machines of a run. */
export interface Surroundings extends Pick<LeaderClues, 'isRunning'> {
  readonly askingSince: AskingSince;
  isCut(from: string, to: string, atUs: number): boolean;
  /** Whether a server ever says that it leads, through its state or a fact. Nothing is guessed then. */
  readonly isLeaderExposed: boolean;
}

export interface PrintedLine {
  readonly atUs: number;
  readonly text: string;
}

const roles: Readonly<Record<LeaderStanding, string>> = {
  clients: 'seems to lead',
  traffic: 'seems to lead',
  former: 'former leader',
};

export class ProgramViews {
  /** Whether the servers are programs that keep a state together. */
  readonly isCluster: boolean;
  readonly messages: readonly ProgramMessage[];
  /** The values that servers have returned or accepted, in the order of time. */
  readonly served: readonly ServedValue[];
  readonly successions: readonly Succession[];
  /** The server that always leads, according to the scenario. */
  readonly #named: string | undefined;
  readonly #leaders: LeaderHistory | undefined;
  readonly #servedBy = new Map<string, Record<ServedValue['type'], ServedValue[]>>();
  readonly #output = new Map<string, PrintedLine[]>();

  constructor({ scenario, hosts, trace, history }: Recorded, surroundings: Surroundings) {
    const { askingSince, isRunning, isCut, isLeaderExposed } = surroundings;
    this.isCluster = systemKindOf(scenario).isClusterOfPrograms;
    this.messages = programMessagesIn(trace, askingSince);
    const answers = this.isCluster ? answersIn(history, this.messages) : [];
    this.served = answers.filter((answer) => answer.type !== 'refused');
    for (const answer of this.served)
      getOrCreate(this.#servedBy, answer.host, () => ({ returned: [], accepted: [] }))[answer.type].push(
        answer,
      );
    const crashes: TraceEventOf<'kill' | 'halt'>[] = [];
    for (const event of trace) {
      if (event.type === 'kill' || event.type === 'halt') crashes.push(event);
      else if (event.type === 'log' && isOutput(event))
        addTo(this.#output, event.host, { atUs: event.atUs, text: printedLine(event.fields)! });
    }
    const servers = hosts.filter(({ isServer }) => isServer).map(({ host }) => host);
    const isCutOff = (host: string, atUs: number) =>
      2 * servers.filter((other) => other !== host && isCut(host, other, atUs)).length >= servers.length;
    const leader = this.isCluster && !isLeaderExposed ? (scenario.study?.leader ?? 'elected') : 'none';
    this.#named = servers.find((host) => host === leader);
    if (leader === 'elected')
      this.#leaders = new LeaderHistory({
        servers,
        messages: this.messages,
        answers,
        crashes,
        isRunning,
        isCutOff,
      });
    this.successions = this.#leaders?.successions ?? [];
  }

  standingAt(host: string, atUs: number): LeaderStanding | undefined {
    return this.#leaders?.standingAt(host, atUs);
  }

  /** Adds the role that a server seems to have. */
  withRole(look: Look, host: string, atUs: number): Look {
    if (host === this.#named) return { ...look, role: 'leader', isLeader: true };
    const standing = this.standingAt(host, atUs);
    return standing === undefined
      ? look
      : { ...look, role: roles[standing], isLeader: standing !== 'former' };
  }

  /** The latest write that a server has accepted, and the latest value that it has returned. */
  servedAt(host: string, atUs: number): ServedValue[] {
    const { accepted = [], returned = [] } = this.#servedBy.get(host) ?? {};
    return [accepted, returned].flatMap((answers) => latest(answers, atUs, 1));
  }

  /** The latest lines that a machine has printed. */
  outputAt(host: string, atUs: number, most: number): PrintedLine[] {
    return latest(this.#output.get(host) ?? [], atUs, most);
  }

  /** Whether an event is too frequent to be told: a line of output, or a step in a cluster's everyday work. */
  isChatter(event: TraceEvent): boolean {
    if (event.type === 'log')
      return isOutput(event) || (this.isCluster && (isFileCall(event) || event.name === 'http/request'));
    return this.isCluster && (event.type === 'reset' || (event.type === 'statement' && !event.connection));
  }
}

const isOutput = ({ name, fields }: TraceEventOf<'log'>): boolean =>
  (name === 'stdout' || name === 'stderr') && printedLine(fields) !== undefined;

function latest<Item extends { readonly atUs: number }>(
  items: readonly Item[],
  atUs: number,
  most: number,
): Item[] {
  const count = countWhile(items, (item) => item.atUs <= atUs);
  return items.slice(Math.max(0, count - most), count);
}
