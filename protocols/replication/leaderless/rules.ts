/**
 * The decisions on which the guarantees of the store depend. Only `soundRules` ship; tests and known-bad protocols
 * replace one of them.
 */
import { withSeen } from '../conflicts/context.ts';
import type { Configuration, Membership } from './configuration.ts';
import type { Demands } from './consistency.ts';
import type { LeaderlessOptions } from './options.ts';

type Choice = (options: LeaderlessOptions) => boolean;

export interface Rules {
  /** Whether stamps contain wall-clock times. */
  readonly trustsClocks: Choice;
  readonly writesBack: (demands: Demands) => boolean;
  readonly isSloppy: Choice;
  readonly repairsReads: Choice;
  readonly comparesTrees: Choice;
  /** What distinguishes the stamps of a server that have the same time. */
  readonly dotOf: (incarnation: number, count: number) => readonly [incarnation: number, count: number];
  /** With siblings: the writes that a write has seen, namely those that its client had seen, and itself. */
  readonly seen: typeof withSeen;
  /** What the members do once they have agreed on the next configuration. */
  readonly replacedBy: (current: Configuration, next: Configuration) => Membership;
  /** Whether to forget a tombstone, given the answers of the servers and their number. */
  readonly mayForget: (answers: readonly boolean[], nodes: number) => boolean;
}

export const soundRules: Rules = {
  trustsClocks: ({ timestamps }) => timestamps === 'wall-clock',
  writesBack: ({ writesBack }) => writesBack,
  isSloppy: ({ sloppyQuorum }) => sloppyQuorum,
  repairsReads: ({ readRepair }) => readRepair,
  comparesTrees: ({ antiEntropy }) => antiEntropy,
  dotOf: (incarnation, count) => [incarnation, count],
  seen: withSeen,
  replacedBy: (current, next) => ({ current, next }),
  // A server that was down, or that has a hint with an older state, would bring the deleted value back.
  mayForget: (answers, nodes) => answers.length === nodes && answers.every((yes) => yes),
};
