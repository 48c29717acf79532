/** The decisions on which PBFT depends, as a value. `paperRules` is what ships; tests replace single rules to show what they prevent. */
import { freshness } from '../building-blocks/log/sessions.ts';
import { planNewView } from './new-view.ts';
import { faultsOf, quorumOf, votesFor } from './quorums.ts';

export interface Rules {
  /** How many votes prepare or commit a request, given the number of replicas. */
  readonly quorumOf: typeof quorumOf;
  /** How many of the votes count for a request. */
  readonly votesFor: typeof votesFor<string>;
  /** The requests with which a new view begins. */
  readonly planOf: typeof planNewView;
  /** How many equal copies of a checkpoint a replica needs to trust it, given the number of replicas. */
  readonly copiesOf: (size: number) => number;
  /** How many equal answers a client needs to believe them, given the number of replicas. */
  readonly answersOf: (size: number) => number;
  /** Whether a session must execute a command. */
  readonly freshness: typeof freshness;
}

/** One of them is correct. */
const oneCorrect = (size: number): number => faultsOf(size) + 1;

export const paperRules: Rules = {
  quorumOf,
  votesFor,
  planOf: planNewView,
  copiesOf: oneCorrect,
  answersOf: oneCorrect,
  freshness,
};
