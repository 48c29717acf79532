/** The facts of the contracts in plain words. */
import type { TraceEventOf } from '../../sim/engine/index.ts';
import { listed } from './faults.ts';
import { briefFieldsText } from './slice.ts';

type Reported = Pick<TraceEventOf<'fact'>, 'contract' | 'fact'>;

/** What follows the name of the machine: `voted for n3 in term 2`. */
export function plainFact(reported: Reported): string {
  const { type, ...fields } = reported.fact;
  const details = briefFieldsText(fields);
  return knownFact(reported) ?? `reported “${type}”${details && ` (${details})`}`;
}

/** A counterexample may keep only the telling fields of a fact. */
function knownFact({ contract, fact }: Reported): string | undefined {
  const { term, candidate, index, transaction, vote, decision, saga, step, locks, access, members } = fact;
  const given = (fields: readonly unknown[], text: string) => (fields.includes(undefined) ? undefined : text);
  switch (`${contract}/${fact.type}`) {
    case 'replicated-log/state':
      return given([term], logStateText(fact));
    case 'replicated-log/voted':
      return given([candidate, term], `voted for ${candidate} in term ${term}`);
    case 'replicated-log/applied':
      return given(
        [index],
        `applied entry ${index}${(fact.value ?? null) === null ? '' : ` (${briefFieldsText(fact.value)})`}`,
      );
    case 'atomic-commit/begun':
      return given([transaction], `began transaction ${transaction}`);
    case 'atomic-commit/voted':
      return given([vote, transaction], `voted ${vote} on ${transaction}`);
    case 'atomic-commit/decided':
    case 'transactional-store/decided':
      return given([decision, transaction], `decided to ${decision} ${transaction}`);
    case 'saga/begun':
      return given([saga], `began saga ${saga}`);
    case 'saga/done':
      return given([step, saga], `did step ${step} of ${saga}`);
    case 'saga/compensated':
      return given([step, saga], `undid step ${step} of ${saga}`);
    case 'replicated-store/quorum':
      return Array.isArray(members)
        ? given([access], `counted ${listed(members)} as a ${access} quorum`)
        : undefined;
    case 'lock/accepted':
      return given([fact.key], `accepted a write to ${lockText(fact)}`);
    case 'lock/holds': {
      if (!Array.isArray(locks)) return undefined;
      const held = locks.map(lockText);
      return given(
        locks.map(({ key }) => key),
        `now held ${held.length === 0 ? 'no lock' : listed(held)}`,
      );
    }
    default:
      return undefined;
  }
}

const lockText = ({ key, token }: Reported['fact']): string =>
  `"${key}"${typeof token === 'number' ? ` with token ${token}` : ''}`;

function logStateText({ term, isLeader, lastIndex, commitIndex }: Reported['fact']): string {
  const log = [
    ...(lastIndex ? [`a log up to entry ${lastIndex}`] : []),
    ...(commitIndex ? [`commit index ${commitIndex}`] : []),
  ];
  return `${isLeader ? 'was the leader of' : 'was in'} term ${term}${log.length === 0 ? '' : `, with ${listed(log)}`}`;
}
