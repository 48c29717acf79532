import { tryConfirmCancelWith, twoPhaseCommitWith } from '../../protocols/transactions/bank/index.ts';
import { sagaWith } from '../../protocols/transactions/booking/index.ts';
import { threePhaseCommit } from '../../protocols/transactions/main.ts';
import { ordersWith } from '../../protocols/transactions/order/saga.ts';
import { variant } from '../general/variant.ts';

/** Commit protocols with one bug each. */
export const knownBadCommits = [
  variant(
    'zoo/two-phase-commit-blocks',
    'Two-phase commit without cooperative termination: participants in doubt only wait (Bernstein et al. §7.4).',
    twoPhaseCommitWith({ whomToAsk: () => [] }),
  ),
  variant(
    'zoo/two-phase-commit-forgets-decision',
    'Two-phase commit whose coordinator sends its decision before it is on disk (Mohan et al. §2.1).',
    twoPhaseCommitWith({ forceCommit: async (journal) => void journal.sync() }),
  ),
  variant(
    'zoo/two-phase-commit-forgets-vote',
    'Two-phase commit whose participants vote before their vote is on disk (Mohan et al. §2.1).',
    twoPhaseCommitWith({ forcePrepared: async (journal) => void journal.sync() }),
  ),
  variant(
    'zoo/two-phase-commit-denies-commit',
    'Two-phase commit that reports an abort to the client if a participant did not acknowledge the commit.',
    twoPhaseCommitWith({
      report: async ({ acknowledged }) =>
        (await acknowledged)
          ? { decision: 'commit' }
          : { decision: 'abort', reason: 'a participant did not acknowledge the commit' },
    }),
  ),
  variant(
    'zoo/two-phase-commit-rewrites-too-little',
    'Two-phase commit whose coordinator drops unacknowledged commits when it compacts its log (Mohan et al. §3.2).',
    twoPhaseCommitWith({ mayForget: ({ kind }) => kind === 'commit' }),
  ),
  variant(
    'zoo/two-phase-commit-aborts-alone',
    'Two-phase commit whose prepared participants abort after a timeout, instead of blocking (Bernstein et al. §7.4).',
    twoPhaseCommitWith({ isInCharge: () => true }),
  ),
  variant(
    'zoo/three-phase-commit-splits',
    'Three-phase commit in a network that is partitioned and loses messages (Bernstein et al. §7.5).',
    threePhaseCommit,
    { assumes: {} },
  ),
  variant(
    'zoo/tcc-undoes-nothing',
    'Try-Confirm/Cancel whose participants release money that they have not reserved (empty cancel).',
    tryConfirmCancelWith({ onCancel: () => 'undo' }),
  ),
  variant(
    'zoo/tcc-reserves-late',
    'Try-Confirm/Cancel whose participants reserve money after the cancellation (hanging try).',
    tryConfirmCancelWith({ onCancel: () => 'ignore' }),
  ),
];

/** Sagas with one bug each. */
export const knownBadSagas = [
  variant(
    'zoo/saga-forgets-compensation',
    'Sagas whose orchestrator starts before the saga is in its log, and after a crash does not compensate it.',
    sagaWith({ forceBegin: async (journal) => void journal.sync() }),
  ),
  variant(
    'zoo/saga-compensates-early',
    'Sagas whose services undo a step that they have not executed, if the compensation arrives first.',
    sagaWith({ onCompensation: (known) => (known === 'done' || known === undefined ? 'undo' : 'confirm') }),
  ),
  variant(
    'zoo/saga-compensates-twice',
    'Sagas whose services undo a step again if the request is repeated.',
    sagaWith({
      onCompensation: (known) =>
        known === undefined ? 'cancel' : known === 'cancelled' ? 'confirm' : 'undo',
    }),
  ),
];

/** Orders with one bug. */
export const knownBadOrders = [
  variant(
    'zoo/order-trusts-lock',
    'Orders that only a lock protects from being placed twice (Kleppmann 2016).',
    ordersWith({ admits: () => true }),
  ),
];
