/** PBFT with one mistake each, which the checks must find. */
import { pbftWith } from '../../protocols/pbft/index.ts';
import { paperRules } from '../../protocols/pbft/rules.ts';
import { variant } from '../general/variant.ts';

/** Views change and checkpoints are made several times in a short run. */
const hurried = { viewTimeout: 150, statusInterval: 50, attemptTimeout: 100, checkpointInterval: 10 };

export const knownBad = [
  variant(
    'zoo/pbft-counts-any-vote',
    'PBFT replicas that count votes without comparing for which request they are (§4.2).',
    pbftWith({ votesFor: (votes) => votes.size }),
    { options: hurried },
  ),
  variant(
    'zoo/pbft-small-quorum',
    'PBFT with quorums of 2f replicas instead of 2f + 1, which may share only faulty ones (§4.2).',
    pbftWith({ quorumOf: (size) => paperRules.quorumOf(size) - 1 }),
    { options: hurried },
  ),
  variant(
    'zoo/pbft-forgets-prepared',
    'A PBFT primary that begins its view without the requests that were prepared before (§4.5).',
    pbftWith({
      planOf(changes, size) {
        const plan = paperRules.planOf(changes, size);
        return plan && { ...plan, requests: [] };
      },
    }),
    { options: hurried },
  ),
  variant(
    'zoo/pbft-trusts-one-copy',
    'PBFT replicas that install a checkpoint without a proof, as soon as one other replica sends it (§4.3).',
    pbftWith({ copiesOf: () => 1 }),
    { options: hurried },
  ),
  variant(
    'zoo/pbft-believes-first-answer',
    'PBFT clients that believe the first answer, and not only what f + 1 replicas say (§4.1).',
    pbftWith({ answersOf: () => 1 }),
    { options: hurried },
  ),
];
