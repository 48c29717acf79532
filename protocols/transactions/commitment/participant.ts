import { inBackground } from '../../building-blocks/background.ts';
import { answerOf } from '../../building-blocks/calls.ts';
import { CompactedJournal } from '../../building-blocks/compacted-journal.ts';
import { decodeJson, encodeJson } from '../../building-blocks/json.ts';
import { recovering } from '../../building-blocks/recovering.ts';
import { type Host, type HostId, isRefused, type Message, type RequestOf, type Shape } from '../../host.ts';
import { answerRead } from '../read.ts';
import {
  type CommitWire,
  type Decision,
  type Knowledge,
  participantShapes,
  type Stage,
  type Vote,
} from './messages.ts';
import type { CommitOptions } from './options.ts';
import { ParticipantTable } from './participant-table.ts';
import type { ParticipantRecord } from './records.ts';
import type { Rules } from './rules.ts';
import type { ParticipantState } from './state.ts';
import { Ballots, commitmentView } from './view.ts';

/** The program of a participant. */
export function participant(
  host: Host<CommitWire>,
  state: ParticipantState,
  options: CommitOptions,
  rules: Rules,
): Promise<void> {
  const open = async () => {
    const { journal, records } = await CompactedJournal.open(
      host.disk,
      'participant.log',
      options.compactionRecords,
    );
    const log = records.map((record) => decodeJson<ParticipantRecord>(record));
    const self = new Participant(host, state, options, rules, journal, log);
    self.resume();
    return self;
  };
  host.accept(participantShapes(state.request as Shape<Message>));
  return recovering(host, open, {
    prepare: (self, ask, from) => self.vote(ask, from),
    announce(self, { transaction }) {
      self.announce(transaction);
      return null;
    },
    read: (_, { key }) => answerRead(state, key),
    decide: (self, ask, from) => self.receive(ask, from),
    inquire: (self, { transaction }) => self.answer(transaction),
  });
}

const tooLate: Vote = { vote: 'no', reason: 'the transaction has been aborted here' };

class Participant {
  readonly #host: Host<CommitWire>;
  readonly #options: CommitOptions;
  readonly #rules: Rules;
  readonly #journal: CompactedJournal;
  readonly #table: ParticipantTable;
  readonly #ballots: Ballots;
  /** Transactions for which all participants have voted yes. */
  readonly #announced = new Set<string>();
  /** Transactions that were in doubt before the last restart. */
  readonly #recovered: ReadonlySet<string>;

  constructor(
    host: Host<CommitWire>,
    state: ParticipantState,
    options: CommitOptions,
    rules: Rules,
    journal: CompactedJournal,
    log: readonly ParticipantRecord[],
  ) {
    this.#host = host;
    this.#ballots = new Ballots(host);
    this.#options = options;
    this.#rules = rules;
    this.#journal = journal;
    const table = new ParticipantTable(state);
    this.#table = table;
    for (const record of log) table.apply(record);
    this.#recovered = new Set(table.inDoubt);
    for (const [transaction, decision] of table.decisions) this.#ballots.decided(transaction, decision);
    for (const transaction of table.inDoubt) this.#ballots.voted(transaction, 'yes');
    state.report?.(host);
    const ballots = this.#ballots;
    const recalls = (transaction: string) =>
      table.prepared(transaction) !== undefined ||
      table.decisions.has(transaction) ||
      table.isForgotten(transaction);
    host.expose(() =>
      commitmentView.mark({
        role: 'participant',
        ballots: ballots.latest,
        inDoubt: table.inDoubt,
        recalls,
        log: journal.view,
        ...state.view?.(),
      }),
    );
  }

  /** Asks for the decisions about transactions that were in doubt before a restart. */
  resume(): void {
    for (const transaction of this.#table.inDoubt) {
      this.#host.log('in doubt after a restart', { transaction });
      this.#resolveLater(transaction, 0);
    }
  }

  async vote(ask: RequestOf<CommitWire, 'prepare'>, coordinator: HostId): Promise<Vote> {
    const { transaction, participants, request, horizon } = ask;
    this.#table.learn(transaction, horizon);
    // The request is a late duplicate, or was delayed until the coordinator gave up.
    if (this.#table.isForgotten(transaction)) return tooLate;
    const decision = this.#table.decisions.get(transaction);
    if (decision !== undefined) return decision === 'commit' ? { vote: 'yes' } : tooLate;
    if (this.#table.prepared(transaction) === undefined) {
      try {
        this.#write({ kind: 'prepared', transaction, coordinator, participants, request });
      } catch (error) {
        if (!isRefused(error)) throw error;
        const reason = error.message;
        this.#host.log('voted no', { transaction, reason });
        await this.#abortAlone(transaction);
        this.#ballots.voted(transaction, 'no');
        return { vote: 'no', reason };
      }
      this.#resolveLater(transaction, this.#options.inquiryTimeout);
    }
    await this.#rules.forcePrepared(this.#journal);
    this.#ballots.voted(transaction, 'yes');
    this.#host.log('prepared', { transaction });
    return { vote: 'yes' };
  }

  /** Takes note that all participants have voted yes. */
  announce(transaction: string): void {
    if (this.#table.prepared(transaction) !== undefined) this.#announced.add(transaction);
  }

  /** Handles a decision of the coordinator. */
  async receive(
    ask: RequestOf<CommitWire, 'decide'>,
    coordinator: HostId,
  ): Promise<{ readonly failure: string } | null> {
    const { transaction, decision, horizon, request } = ask;
    this.#table.learn(transaction, horizon);
    // Otherwise the decision has already been applied here, or never concerned this participant.
    if (this.#table.isForgotten(transaction)) return null;
    if (request !== undefined && this.#table.prepared(transaction) === undefined) {
      if (decision === 'commit') return this.#confirmLate(transaction, request, coordinator);
      if (!this.#cancelEmpty(transaction, request)) return null;
    }
    await this.decide(transaction, decision);
    return null;
  }

  /** Executes a request whose reservation has expired, if that is still possible. */
  async #confirmLate(
    transaction: string,
    request: Message,
    coordinator: HostId,
  ): Promise<{ readonly failure: string } | null> {
    if (this.#table.decisions.get(transaction) !== 'commit') {
      try {
        this.#write({ kind: 'prepared', transaction, coordinator, participants: [], request });
      } catch (error) {
        if (!isRefused(error)) throw error;
        this.#host.log('confirmed too late', { transaction, reason: error.message });
        return { failure: `the reservation has expired, and now ${error.message}` };
      }
      this.#write({ kind: 'decided', transaction, decision: 'commit' });
    }
    await this.#journal.sync();
    this.#ballots.decided(transaction, 'commit');
    return null;
  }

  /** Handles the cancellation of a request that has not been reserved. Returns whether to remember it. */
  #cancelEmpty(transaction: string, request: Message): boolean {
    if (this.#table.decisions.has(transaction)) return true;
    const reaction = this.#rules.onCancel();
    if (reaction === 'undo') this.#table.undo(transaction, request);
    if (reaction === 'ignore') this.#ballots.decided(transaction, 'abort');
    return reaction === 'remember';
  }

  /** Makes sure that a prepared transaction ends: its reservation expires, or this participant asks for the decision. */
  #resolveLater(transaction: string, askAfterMs: number): void {
    const { clock } = this.#host;
    const { reservationTtl } = this.#options;
    if (reservationTtl === undefined) {
      const resolve = () => inBackground(clock, this.#resolve(transaction));
      if (askAfterMs === 0) resolve();
      else clock.after(askAfterMs, resolve);
      return;
    }
    clock.after(reservationTtl, () => {
      if (this.#table.prepared(transaction) === undefined) return;
      this.#host.log('reservation expired', { transaction });
      inBackground(clock, this.#abortAlone(transaction));
    });
  }

  /** Resolves when a commit is durable. An abort need not be: after a crash, this participant asks again. */
  async decide(transaction: string, decision: Decision): Promise<void> {
    const known = this.#table.decisions.get(transaction);
    if (known === undefined) {
      if (decision === 'commit' && this.#table.prepared(transaction) === undefined) {
        // The coordinator cannot have had this participant's vote. Invariants must be able to see that it did not commit.
        this.#host.log('commit without a vote', { transaction });
        return this.#abortAlone(transaction);
      }
      this.#write({ kind: 'decided', transaction, decision });
      this.#announced.delete(transaction);
    }
    if (decision === 'commit') await this.#journal.sync();
    this.#ballots.decided(transaction, known ?? decision);
  }

  /**
   * Answers another participant in doubt. If this one has not voted yet, it decides to abort (Bernstein, Hadzilacos & Goodman
   * §7.4).
   */
  async answer(transaction: string): Promise<Knowledge> {
    if (this.#table.isForgotten(transaction)) return { decision: 'abort' };
    if (this.#table.prepared(transaction) !== undefined) {
      return { decision: null, stage: this.#stageOf(transaction) };
    }
    const decision = this.#table.decisions.get(transaction);
    if (decision === undefined) {
      await this.#abortAlone(transaction);
      this.#ballots.voted(transaction, 'no');
      return { decision: 'abort' };
    }
    // This matters for an abort of its own that is still being written. The coordinator remembers all other decisions.
    await this.#journal.sync();
    return { decision };
  }

  #stageOf(transaction: string): Stage {
    if (this.#recovered.has(transaction)) return 'recovering';
    return this.#announced.has(transaction) ? 'announced' : 'uncertain';
  }

  /** Others rely on this decision, so it is forced to disk: after a crash, this participant must not vote yes. */
  async #abortAlone(transaction: string): Promise<void> {
    this.#write({ kind: 'decided', transaction, decision: 'abort' });
    this.#announced.delete(transaction);
    await this.#journal.sync();
    this.#ballots.decided(transaction, 'abort');
  }

  /** Asks everyone who may know the decision, repeatedly until it is known or up to this participant. */
  async #resolve(transaction: string): Promise<void> {
    const { clock, id } = this.#host;
    let roundsInCharge = 0;
    for (let isFirst = true; ; isFirst = false) {
      const prepared = this.#table.prepared(transaction);
      if (prepared === undefined) return;
      const asks = this.#rules.whomToAsk(prepared, id);
      if (isFirst) this.#host.log('in doubt', { transaction, asks });
      const stages = new Map<HostId, Stage>();
      for (const host of asks) inBackground(clock, this.#inquire(host, transaction, stages));
      await clock.sleep(this.#options.inquiryTimeout);
      const isInCharge = !this.#recovered.has(transaction) && this.#rules.isInCharge(prepared, id, stages);
      roundsInCharge = isInCharge ? roundsInCharge + 1 : 0;
      // By the second round, everything that the machines before this one sent before they crashed has arrived.
      if (roundsInCharge === 2) await this.#terminate(transaction, stages);
    }
  }

  async #inquire(host: HostId, transaction: string, stages: Map<HostId, Stage>): Promise<void> {
    const timeoutMs = this.#options.inquiryTimeout;
    const answer = await answerOf(this.#host.call(host, 'inquire', { transaction }, { timeoutMs }));
    if (answer === undefined) return;
    // If the transaction was decided in the meantime, it may even be forgotten, and the answer means nothing.
    const isInDoubt = this.#table.prepared(transaction) !== undefined;
    if (answer.decision === null) stages.set(host, answer.stage);
    else if (isInDoubt) await this.decide(transaction, answer.decision);
  }

  /**
   * Decides in place of a coordinator that has crashed. It cannot have committed if no running participant has heard of an
   * announcement. Otherwise, all have to hear of it before one commits, in case this participant crashes as well.
   */
  async #terminate(transaction: string, stages: ReadonlyMap<HostId, Stage>): Promise<void> {
    if (this.#table.prepared(transaction) === undefined) return;
    const isAnnounced = this.#announced.has(transaction) || [...stages.values()].includes('announced');
    const decision = isAnnounced ? 'commit' : 'abort';
    this.#host.log('decides for the coordinator', { transaction, decision });
    if (decision === 'abort') return this.#abortAlone(transaction);
    this.#announced.add(transaction);
    const timeoutMs = this.#options.inquiryTimeout;
    const uncertain = [...stages].filter(([, stage]) => stage === 'uncertain');
    await Promise.all(
      uncertain.map(([host]) => answerOf(this.#host.call(host, 'announce', { transaction }, { timeoutMs }))),
    );
    await this.decide(transaction, 'commit');
  }

  /**
   * Takes effect immediately, and becomes durable with the next record that is forced.
   *
   * @throws Refused the request cannot be prepared; nothing is written
   */
  #write(record: ParticipantRecord): void {
    this.#table.apply(record);
    this.#journal.append(encodeJson(record));
    if (this.#journal.hasGrown) this.#journal.rewrite([encodeJson(this.#table.compact())]);
  }
}
