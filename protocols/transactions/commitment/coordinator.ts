import { inBackground } from '../../building-blocks/background.ts';
import { answerOf, pacedAnswer } from '../../building-blocks/calls.ts';
import { CompactedJournal } from '../../building-blocks/compacted-journal.ts';
import { decodeJson, encodeJson } from '../../building-blocks/json.ts';
import { recovering } from '../../building-blocks/recovering.ts';
import { commitContract } from '../../contracts/commit.ts';
import { type Host, type HostId, isCallError, isTimedOut } from '../../host.ts';
import { formatId, parseId } from '../ids.ts';
import {
  type CommitWire,
  coordinatorShapes,
  type Knowledge,
  type Outcome,
  type Requests,
  type Vote,
} from './messages.ts';
import type { CommitOptions } from './options.ts';
import type { Committed, CoordinatorRecord } from './records.ts';
import type { Delivery, Rules } from './rules.ts';
import { TransactionTable } from './transaction-table.ts';
import { Ballots, commitmentView } from './view.ts';

/** The program of a coordinator. */
export function coordinator(host: Host<CommitWire>, options: CommitOptions, rules: Rules): Promise<void> {
  const open = async () => {
    const { journal, records } = await CompactedJournal.open(
      host.disk,
      'coordinator.log',
      options.compactionRecords,
    );
    const log = records.map((record) => decodeJson<CoordinatorRecord>(record));
    const self = new Coordinator(host, options, rules, journal, log);
    await journal.sync();
    self.resume();
    return self;
  };
  host.accept(coordinatorShapes);
  return recovering(host, open, {
    begin: (self) => ({ transaction: self.begin() }),
    submit: async (self, { transaction, requests }) => ({
      outcome: await self.submit(transaction, requests),
    }),
    inquire: (self, { transaction }) => self.answer(transaction),
  });
}

const committed: Outcome = { decision: 'commit' };

/** The view has so many of the latest transactions that were committed in part. */
const reportedMax = 32;

class Coordinator {
  readonly #host: Host<CommitWire>;
  readonly #options: CommitOptions;
  readonly #rules: Rules;
  readonly #journal: CompactedJournal;
  readonly #table: TransactionTable;
  readonly #ballots: Ballots;
  #committedInPart: readonly string[] = [];
  /** The transactions that are being executed, with what their clients will be told. */
  readonly #running = new Map<string, Promise<Outcome>>();
  /** Number of transactions in this incarnation. */
  #begun = 0;

  constructor(
    host: Host<CommitWire>,
    options: CommitOptions,
    rules: Rules,
    journal: CompactedJournal,
    log: readonly CoordinatorRecord[],
  ) {
    this.#host = host;
    this.#ballots = new Ballots(host);
    this.#options = options;
    this.#rules = rules;
    this.#journal = journal;
    this.#table = new TransactionTable(options.outcomesKept);
    for (const record of log) {
      this.#table.restore(record);
      if (record.kind === 'commit') this.#ballots.decided(record.transaction, 'commit');
    }
    this.#write({ kind: 'incarnation', number: this.#table.incarnation + 1 });
    const ballots = this.#ballots;
    host.expose(() =>
      commitmentView.mark({
        role: 'coordinator',
        ballots: ballots.latest,
        committedInPart: this.#committedInPart,
        log: journal.view,
      }),
    );
  }

  /** Continues what earlier incarnations have left: commits that some participants may not have heard of. */
  resume(): void {
    for (const [transaction, record] of this.#table.committed) {
      this.#host.log('commit resumed', { transaction });
      inBackground(this.#host.clock, this.#run(transaction, this.#report(record)));
    }
    for (const [transaction, { participants }] of this.#table.announced) {
      this.#host.log('decision unknown after a restart', { transaction });
      inBackground(this.#host.clock, this.#run(transaction, this.#recover(transaction, participants)));
    }
  }

  /** Whether reservations expire. Participants then need the requests again. */
  get #expires(): boolean {
    return this.#options.reservationTtl !== undefined;
  }

  /** Returns an id that no other transaction has or will have. */
  begin(): string {
    this.#begun += 1;
    const { incarnation } = this.#table;
    return formatId({ origin: this.#host.id, incarnation, number: this.#begun });
  }

  /** The outcome; null if it has been forgotten. */
  async submit(transaction: string, requests: Requests): Promise<Outcome | null> {
    const running = this.#running.get(transaction);
    if (running !== undefined) return running;
    if (this.#table.status(transaction) === 'committed') return committed;
    const { outcomes, incarnation } = this.#table;
    const outcome = outcomes.of(transaction);
    if (outcome !== undefined) return outcome;
    // This includes ids that were submitted so late that participants already consider them finished.
    if (outcomes.isForgotten(transaction)) return null;
    // Transactions of earlier incarnations are never executed again. This one left no record, so it has aborted.
    if (parseId(transaction)?.incarnation !== incarnation) {
      const { decision } = this.answer(transaction);
      return decision === 'abort' ? { decision, reason: 'the coordinator restarted' } : null;
    }
    return this.#run(transaction, this.#execute(transaction, requests));
  }

  #run(transaction: string, execution: Promise<Outcome>): Promise<Outcome> {
    const running = execution.finally(() => this.#running.delete(transaction));
    this.#running.set(transaction, running);
    return running;
  }

  /** Answers a participant in doubt. */
  answer(transaction: string): Knowledge {
    const decision = this.#rules.inquiryAnswer(this.#table.status(transaction));
    // No participant is in doubt about a forgotten commit. But this may be a late duplicate of an inquiry from before
    // it was committed, so the abort must not appear as this coordinator's decision.
    const isKnown = !this.#table.outcomes.isForgotten(transaction);
    if (decision === 'abort' && isKnown) this.#ballots.decided(transaction, decision);
    if (decision !== null) return { decision };
    const isOwn = parseId(transaction)?.incarnation === this.#table.incarnation;
    return { decision, stage: isOwn ? 'coordinating' : 'recovering' };
  }

  async #execute(transaction: string, requests: Requests): Promise<Outcome> {
    const participants = Object.keys(requests);
    this.#host.report(commitContract, { type: 'begun', transaction, participants });
    this.#table.beginVoting(transaction);
    const { votes, objection } = await this.#collectVotes(transaction, requests);
    const decision = this.#rules.decisionOf(participants, votes);
    if (decision === 'abort') {
      const outcome = { decision, reason: objection ?? 'not all participants voted' };
      this.#table.abort(transaction, outcome);
      this.#ballots.decided(transaction, decision);
      this.#host.log('aborted', { transaction, reason: outcome.reason });
      // No acknowledgements: participants that miss the message ask, and learn that the transaction is presumed to
      // have aborted.
      const message = { transaction, decision, horizon: this.#table.horizon };
      for (const participant of participants) {
        const request = this.#expires ? { request: requests[participant]! } : {};
        this.#host.send(participant, 'decide', { ...message, ...request });
      }
      return outcome;
    }
    if (this.#rules.announces) await this.#announce(transaction, participants);
    return this.#commit(transaction, participants, requests);
  }

  async #commit(transaction: string, participants: readonly HostId[], requests?: Requests): Promise<Outcome> {
    const { ending } = this.#table;
    const record: Committed = {
      kind: 'commit',
      transaction,
      participants,
      ...(this.#expires && requests !== undefined && { requests }),
    };
    this.#write(record);
    await this.#rules.forceCommit(this.#journal);
    this.#table.endVoting(transaction);
    // These records were written earlier, and so are durable as well.
    this.#table.ended(ending);
    this.#ballots.decided(transaction, 'commit');
    this.#host.log('committed', { transaction });
    return this.#report(record);
  }

  /**
   * Tells all participants that all have voted yes. Those that do not answer have crashed: Skeen assumes that the network
   * loses no messages and delivers them in time.
   */
  async #announce(transaction: string, participants: readonly HostId[]): Promise<void> {
    this.#write({ kind: 'announced', transaction, participants });
    await this.#journal.sync();
    const timeoutMs = this.#options.voteTimeout;
    await Promise.all(
      participants.map((participant) =>
        answerOf(this.#host.call(participant, 'announce', { transaction }, { timeoutMs })),
      ),
    );
  }

  /**
   * Learns the decision about a commit that was announced before a restart. If all participants have restarted as well, none of
   * them may decide, and this coordinator does.
   */
  async #recover(transaction: string, participants: readonly HostId[]): Promise<Outcome> {
    const { clock } = this.#host;
    const timeoutMs = this.#options.inquiryTimeout;
    for (;;) {
      const pause = clock.sleep(timeoutMs);
      const answers = await Promise.all(
        participants.map((host) =>
          answerOf(this.#host.call(host, 'inquire', { transaction }, { timeoutMs })),
        ),
      );
      const known = answers.find((answer) => answer?.decision != null)?.decision;
      if (known === 'abort') {
        this.#write({ kind: 'abort', transaction });
        this.#ballots.decided(transaction, known);
        return this.#table.outcomes.of(transaction)!;
      }
      const isRecovering = (answer: Knowledge | undefined) =>
        answer?.decision === null && answer.stage === 'recovering';
      if (known === 'commit' || answers.every(isRecovering)) return this.#commit(transaction, participants);
      await pause;
    }
  }

  /**
   * Resolves when all participants have voted, or one has voted no or has not answered in time. `objection` says which
   * one, and why.
   */
  #collectVotes(
    transaction: string,
    requests: Requests,
  ): Promise<{ readonly votes: ReadonlyMap<HostId, Vote['vote']>; readonly objection?: string }> {
    const { horizon } = this.#table;
    const timeoutMs = this.#options.voteTimeout;
    const participants = Object.keys(requests);
    const votes = new Map<HostId, Vote['vote']>();
    return new Promise((resolve, reject) => {
      const failed = (participant: HostId, error: unknown) => {
        if (!isCallError(error)) return reject(error);
        const reason = isTimedOut(error) ? `no answer within ${timeoutMs} ms` : error.message;
        resolve({ votes, objection: `${participant} did not vote: ${reason}` });
      };
      for (const participant of participants) {
        const ask = { transaction, participants, request: requests[participant]!, horizon };
        const count = (answer: Vote) => {
          votes.set(participant, answer.vote);
          if (answer.vote === 'no')
            resolve({ votes, objection: `${participant} voted no: ${answer.reason}` });
          else if (votes.size === participants.length) resolve({ votes });
        };
        this.#host
          .call(participant, 'prepare', ask, { timeoutMs })
          .then(count, (error) => failed(participant, error));
      }
    });
  }

  #report(record: Committed): Promise<Outcome> {
    return this.#rules.report(this.#deliver(record));
  }

  /** Repeats the commit until all participants have acknowledged it. */
  #deliver(record: Committed): Delivery {
    const { transaction } = record;
    const failures: string[] = [];
    const first = this.#sendCommit(record, record.participants, failures);
    const finish = async (): Promise<Outcome> => {
      for (let left = await first; left.length > 0;) left = await this.#sendCommit(record, left, failures);
      const failure = failures.length === 0 ? {} : { failure: failures.join('; ') };
      if (failures.length > 0) {
        this.#host.log('committed in part', { transaction, ...failure });
        this.#committedInPart = [...this.#committedInPart, transaction].slice(-reportedMax);
      }
      this.#write({ kind: 'end', transaction, ...failure });
      return { decision: 'commit', ...failure };
    };
    const ended = finish();
    inBackground(this.#host.clock, ended);
    return { acknowledged: first.then((missing) => missing.length === 0), ended };
  }

  /** Returns the participants that have not acknowledged the commit. */
  async #sendCommit(
    { transaction, requests }: Committed,
    participants: readonly HostId[],
    failures: string[],
  ): Promise<readonly HostId[]> {
    const timeoutMs = this.#options.retryInterval;
    const ask = { transaction, decision: 'commit', horizon: this.#table.horizon } as const;
    const answers = await Promise.all(
      participants.map((participant) => {
        const addressed = requests === undefined ? ask : { ...ask, request: requests[participant]! };
        return pacedAnswer(this.#host.clock, timeoutMs, () =>
          this.#host.call(participant, 'decide', addressed, { timeoutMs }),
        );
      }),
    );
    for (const [at, answer] of answers.entries()) {
      if (answer) failures.push(`${participants[at]}: ${answer.failure}`);
    }
    return participants.filter((_, at) => answers[at] === undefined);
  }

  /** Takes effect immediately, and becomes durable with the next record that is forced. */
  #write(record: CoordinatorRecord): void {
    this.#journal.append(encodeJson(record));
    this.#table.apply(record);
    if (!this.#journal.hasGrown) return;
    const { mayForget } = this.#rules;
    this.#journal.rewrite(this.#table.records.filter((entry) => !mayForget(entry)).map(encodeJson));
  }
}
