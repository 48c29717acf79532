/** The *steps* of some work are its statements, calls and attempts to connect. Their names are the same in every run. */

import { hashText } from '../../../sim/engine/kernel/choices.ts';
import type { Access } from '../../../sim/engine/world/programs/accesses.ts';
import { changedBy, isSql, publishes } from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { StepFault } from '../../end-states.ts';
import { hiddenValue } from '../../end-states.ts';

export type StepName = Pick<StepFault, 'caller' | 'callee' | 'step'>;

export interface WorkStep extends StepName {
  /** `local` is an access to a file or to SQLite. */
  readonly kind: 'statement' | 'call' | 'local' | 'connection' | 'response';
  /** The machines of its caller and its callee. */
  readonly host: string;
  readonly server: string;
  readonly atUs: number;
  /** Whether it has changed something, or has committed a change. */
  readonly changes: boolean;
  /** A key that is equal for steps with the same name and effect. A poll that takes a job differs from one that finds none. */
  readonly signature: string;
  readonly access?: Access;
}

const nameLengthMax = 48;

/** Hides the words that look like ids: those with a digit, and long ones in mixed case. */
export const withoutIds = (text: string): string =>
  text.replace(/[\w-]+/g, (word) => {
    const isRandom = word.length >= 16 && word.replace(/[^A-Z]/g, '').length > 4 && /[a-z]/.test(word);
    return isRandom || (/\d/.test(word) && !/^v\d$/.test(word)) ? hiddenValue : word;
  });

/** Masks the ids in the name of a key or file, so that all of one kind get the same name. Tables and machines keep their names. */
export const generalPlace = (place: string, store: Access['store']): string =>
  isSql({ store }) ? place : place.replace(/\/.*/s, withoutIds);

export const generalFile = (name: string): string => generalPlace(name, 'file');

/** A statement or a call without its values. A long one is cut, and ends in a hash of the whole. */
export function stepNameOf(summary: string): string {
  const [, text = '', keys = ''] = /^(.*?)( \(\+\d+\))?$/s.exec(summary)!;
  const plain = text
    .replace(/(?<=^[A-Z]+ \/\S*)\?.*|(?<=^mail) to .*|\/\*.*?\*\/|--\s[^\n]*|"/gs, '')
    .replace(/\$\d+/g, '?');
  const name = withoutIds(plain).replace(/\s+/g, ' ').trim() + keys;
  return name.length <= nameLengthMax
    ? name
    : `${name.slice(0, nameLengthMax).trimEnd()}…${(hashText(name) >>> 16).toString(16)}`;
}

export const nameKeyOf = ({ caller, callee, step }: StepName): string => `${caller} ${callee} ${step}`;

/** The places that an access has changed, whether or not that is committed. */
export const changedIn = (access: Access): string[] =>
  (access.remote?.changed ?? changedBy([access])).map((place) => generalPlace(place, access.store));

export function stepOf(access: Access, name: StepName): WorkStep {
  const { host, store, remote, atUs, error, task, isCommit = false } = access;
  const changed = [...new Set(changedIn(access))].sort();
  return {
    ...name,
    kind: remote === undefined ? 'local' : store === 'call' ? 'call' : 'statement',
    host,
    server: remote?.server ?? host,
    atUs,
    changes: changed.length > 0 || (isCommit && store !== 'redis'),
    signature: `${nameKeyOf(name)} ${changed} ${isCommit} ${error?.code} ${task.operation === undefined}`,
    access,
  };
}

export const isInBackground = ({ access }: WorkStep): boolean =>
  access !== undefined && access.task.operation === undefined;

/** Whether others can see a change as soon as the step is carried out. */
export const isVisible = ({ changes, access }: WorkStep): boolean => changes && publishes(access!);

/**
 * Whether a step suggests that the system is still busy: a change, a call or a failed statement. Callers must exclude the steps that an
 * idle system also takes.
 */
export const isActivity = ({ changes, kind, access }: WorkStep): boolean =>
  changes || kind === 'call' || (kind === 'statement' && access!.error !== undefined);
