/** What the study of a system has found, and what the attacks have put it through. */
import type { Outcome, Scenario } from '../../sim/engine/index.ts';
import { counted, duration, grouped } from '../numbers.ts';
import { listed } from './faults.ts';

type Attacked = Pick<Outcome, 'study' | 'attacks' | 'writesUnderFaults'>;

/** Texts by their labels. Some may be empty. */
export function attackTexts(outcomes: readonly Attacked[]): Record<string, string> {
  const study = outcomes.find((outcome) => outcome.study)?.study;
  const total = (of: (outcome: Attacked) => number | undefined) =>
    outcomes.reduce((sum, outcome) => sum + (of(outcome) ?? 0), 0);
  const names = [...new Set(outcomes.flatMap(({ attacks }) => Object.keys(attacks?.effective ?? {})))];
  const roundsOf = (name: string) => total(({ attacks }) => attacks?.effective[name]);
  const failovers = total(({ attacks }) => attacks?.failovers);
  const tried = new Set(outcomes.flatMap(({ attacks }) => attacks?.tried ?? []));
  const idle = idleAttacksIn(outcomes);
  return {
    measured: study ? studyText(study) : '',
    attacks: joined([
      names
        .filter(roundsOf)
        .map((name) => `${name}×${grouped(roundsOf(name))}`)
        .join(', '),
      failovers > 0 && counted(failovers, 'forced failover'),
      study !== undefined &&
        `${counted(
          total(({ writesUnderFaults }) => writesUnderFaults),
          'write',
        )} under faults`,
    ]),
    'attacks without an effect': idle.filter((name) => tried.has(name)).join(', '),
    'attacks that were not reached': idle.filter((name) => !tried.has(name)).join(', '),
  };
}

/** The attacks that suit a system, but had no effect in any run. */
export function idleAttacksIn(outcomes: readonly Attacked[]): string[] {
  const names = new Set(outcomes.flatMap(({ attacks }) => Object.keys(attacks?.effective ?? {})));
  return [...names].filter((name) => !outcomes.some(({ attacks }) => attacks?.effective[name]));
}

/**
 * Warns that a pass says little about failovers, although the cluster has a leader.
 * @param stated what the scenario itself says about its cluster. A leader that it names is meant to stay.
 */
export function noFailoverLines(outcomes: readonly Attacked[], stated?: Scenario['study']): string[] {
  const { leader = 'none' } = outcomes.find(({ study }) => study)?.study ?? {};
  if (leader === 'none' || outcomes.some(({ attacks }) => attacks?.failovers)) return [];
  if (leader === 'elected')
    return ['No attack got the leader replaced, so bugs in a failover may have been missed.'];
  return leader === stated?.leader
    ? []
    : [
        `Nobody took over from ${leader}, so no failover was tested. If another server should have taken over, check that your client uses the address that it is given. Otherwise add study: { leader: ${leader} }`,
      ];
}

const joined = (parts: readonly (string | false)[]): string => parts.filter(Boolean).join('; ');

const time = (us: number): string => duration(us / 1000);

const studyText = ({
  startUs,
  leader,
  failoverUs,
  timeoutsUs = [],
}: NonNullable<Scenario['study']>): string =>
  joined([
    startUs !== undefined && `starts in ${time(startUs)}`,
    leaderText(leader),
    failoverUs !== undefined && `a failover takes ${time(failoverUs)}`,
    timeoutsUs.length > 0 && `callers retry or give up after ${listed(timeoutsUs.map(time), 'or')}`,
  ]);

function leaderText(leader: string | undefined): string {
  if (leader === undefined)
    return 'could not tell who leads, so no attack aimed at a leader (give its failover, as in study: { failover: 10s })';
  if (leader === 'none') return 'elects no leader';
  return leader === 'elected' ? 'elects a leader' : `${leader} leads, and nobody takes over`;
}
