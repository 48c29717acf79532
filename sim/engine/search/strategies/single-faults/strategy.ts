/**
 * The strategy of the phase of single faults. The seed `N+single-faults` plays the N-th part of the phase, which begins again after its last
 * part. The seed `N+single-faults~pair~0~P` only plays the pair at place P of the whole phase.
 */

import { hashText } from '../../../kernel/choices.ts';
import type { Calibration } from '../../../run/profile/calibration.ts';
import type { Census } from '../../../run/profile/census.ts';
import { type ChosenSetting, createSetting, replacing, withSettings } from '../../../run/settings/chosen.ts';
import { stopAfter } from '../../../run/settings/slow.ts';
import type { RunAside, SearchSubject, Strategy } from '../../../run/strategy.ts';
import { merged } from '../../../scenario/changes.ts';
import { systemKindOf } from '../../../scenario/kind.ts';
import { holdsObjects } from '../../../scenario/machines/objects.ts';
import { rounded } from '../../../scenario/notation/units.ts';
import { fixedPaceOf, isOpen } from '../../../scenario/open.ts';
import type { Scenario } from '../../../scenario/scenario.ts';
import { Attacker } from '../../nemesis/attacker.ts';
import { laboratoryFor, seedFor } from '../../nemesis/laboratory.ts';
import { unitUsOf, waitsOf } from '../../nemesis/lengths.ts';
import { lead, type Script, withNemesis } from '../../nemesis/script.ts';
import {
  clientTimeout,
  crashingSeveral,
  includingClients,
  mayGoOn,
  withSlowDisks,
} from '../../nemesis/settings.ts';
import { takeCensus } from './census.ts';
import { dataRound } from './data-round.ts';
import { lockRound } from './lock-round.ts';
import { withOperatorTasks } from './operator-round.ts';
import { clientActionsIn, nameOf, type Pair, pairsPerPart, partsOf } from './pairs.ts';
import { playRound, type RoundKind, type RoundResult } from './round.ts';
import { isOfLocks, RoundSession } from './session.ts';
import { replicaRoles } from './step-names.ts';

/** The rounds decide when the safety phase ends, so these limits are never reached. */
const [durationUs, shortRunEvents] = [24 * 3_600_000_000, 1_000_000];

/** More than the rounds of one run need, even if each of them takes several attempts. */
const keysMax = 8 * pairsPerPart;

/** The label with which a seed names the only pair that it plays. */
export const pairLabel = 'pair';

const roundFor = (scenario: Scenario): RoundKind =>
  withOperatorTasks(isOfLocks(scenario) ? lockRound : dataRound, scenario.operator);

/** Cancelling and closing are part of every client's life, so the scenario need not list them among its faults. */
function withClientActions(given: Scenario, others: readonly ChosenSetting[]): ChosenSetting[] {
  const { faults } = withSettings(given, others).nemesis!;
  const variants = clientActionsIn(given);
  if (variants.length === 0 || faults.some(({ kind }) => kind === 'client')) return [...others];
  const all = [...faults, { kind: 'client', weight: 0, variants } as const];
  const kinds = all.map(({ kind }) => kind);
  return replacing(others, [createSetting('nemesis.faults', kinds, { nemesis: { faults: all } })]);
}

/** Some clients wait for a server that is silent, while others keep asking the rest. */
const clientsFor = (subject: SearchSubject): number => (isOfLocks(subject) ? 5 : 10);

const appliesTo = (subject: SearchSubject): boolean =>
  systemKindOf(subject).isCluster &&
  subject.nemesis !== undefined &&
  fixedPaceOf(subject).length === 0 &&
  mayGoOn(subject);

export const singleFaults: Strategy = {
  name: 'single-faults',
  about: 'Each kind of fault is tried by itself, at each distinct step of each role.',
  appliesTo,
  keepsDefaults: true,
  hasSingleFault: true,
  // It waits for the first write by itself.
  skipsWarmUp: true,
  needsCensus: true,
  settings({ given, scenario, calibration, census }) {
    if (calibration === undefined || !census?.steps.length) return [];
    const timeoutUs = rounded(2 * unitUsOf(calibration));
    const [clients, keys] = [clientsFor(given), census.drawsKeys ? keysMax : 2];
    const { longUs, longestUs } = waitsOf(scenario, calibration);
    // The rounds end their faults before this bound. The time that the system gets to recover follows from it.
    const lasts = {
      dist: 'exponential',
      meanUs: timeoutUs,
      maxUs: Math.ceil(longestUs + longUs + 4 * timeoutUs),
    } as const;
    return [
      createSetting('duration', 'as long as its rounds take', { durationUs, shortRunEvents }),
      stopAfter(given, durationUs),
      createSetting('nemesis.lasts', 'as long as its rounds take', { nemesis: { lasts } }),
      createSetting('workload.clients', clients, { workload: { clients } }),
      createSetting('workload.keys', keys, { workload: { keys } }),
      ...(isOfLocks(given) ? [] : [clientTimeout(timeoutUs)]),
      ...crashingSeveral(given),
      ...includingClients(scenario),
      ...withClientActions(given, withSlowDisks(given)),
    ];
  },
  install: withNemesis((run) => {
    const { nemesis, phases, calibration, census, world, given, seed } = run;
    if (calibration === undefined || !census?.steps.length) return nemesis.start();
    const attacker = new Attacker(run, calibration);
    const replicas = [...Object.values(replicaRoles), ...attacker.replicas.map(({ id }) => id)];
    const parts = partsOf(census, given, (role) => replicas.includes(role));
    const all = parts.flat();
    Object.assign(run.singleFaults, { total: all.length, parts: parts.length });
    if (lacksCancellation(census, given)) run.singleFaults.cannotCancel = true;
    const number = /^[1-9]\d{0,14}$/.test(seed.base) ? Number(seed.base) - 1 : hashText(seed.base) >>> 0;
    const only = seed.changes.get(pairLabel)?.get(0);
    const pairs =
      only === undefined ? parts[number % parts.length]!.flatMap(repeated) : [all[only % all.length]!];
    phases.keepRecoveryShort();
    const session = new RoundSession(
      attacker,
      census.entryPoints.map((id) => world.machine(id)),
    );
    lead(run, playPart(session, roundFor(given), pairs, all));
  }),
};

/** Whether only the user's functions keep the phase from cancelling calls. */
const lacksCancellation = ({ steps }: Census, given: Scenario): boolean =>
  systemKindOf(given).callsFunctions &&
  !holdsObjects(given.machines) &&
  given.workload.options.expires !== false &&
  clientActionsIn(given).includes('cancel') &&
  steps.some(({ receiver }) => receiver !== undefined) &&
  !steps.some(({ isCancellable }) => isCancellable);

const repeated = (pair: Pair): Pair[] => Array(pair.fault.rounds ?? 1).fill(pair);

/** @param all the pairs of the whole phase */
function* playPart(
  session: RoundSession,
  round: RoundKind,
  pairs: readonly Pair[],
  all: readonly Pair[],
): Script<undefined> {
  const { world, singleFaults: tally } = session.attacker.run;
  session.takeNextKey();
  let isServing = yield* session.attacker.awaitStart();
  for (const pair of pairs) {
    if (isServing) tally.rounds.push({ place: all.indexOf(pair), atUs: world.nowUs });
    const result: RoundResult = isServing ? yield* playRound(session, round, pair) : 'skipped';
    if (!tally[result].includes(nameOf(pair))) tally[result].push(nameOf(pair));
    isServing = result !== 'skipped';
  }
  // The recovery phase must not overwrite what the last fault has done.
  session.takeNextKey();
}

/** Lists the steps of a system in a run of its own. */
export async function censusOf(
  scenario: Scenario,
  calibration: Calibration,
  runAside: RunAside,
): Promise<Census> {
  let census: Census = { steps: [], entryPoints: [], drawsKeys: false, dispensable: 0 };
  if (!appliesTo(scenario) || calibration.start === undefined) return census;
  const laboratory = merged(
    laboratoryFor({ ...scenario, study: calibration.study }, 2 * unitUsOf(calibration)),
    {
      workload: { ...(isOpen(scenario, 'workload.keys') && { keys: keysMax }) },
    },
  );
  const note = (found: Partial<Census>) => {
    census = { ...census, ...found };
  };
  await runAside(
    laboratory,
    seedFor((attacker) => takeCensus(attacker, roundFor(scenario), scenario, note), calibration),
  );
  return census;
}
