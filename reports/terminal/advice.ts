/** Advice for scenarios that proved nothing, or did not fail as expected. */

import { didYouMean } from '../../sim/check/names/nearest.ts';
import type { Outcome, SweepReason, UndeliveredMessage } from '../../sim/engine/index.ts';
import { protocolsOf, soleProtocol } from '../../sim/engine/scenario/machines/spec.ts';
import { pluginsIn } from '../plugin.ts';
import type { Result } from '../result.ts';
import { missingFactsAdvice } from '../words/facts.ts';
import { askPlugins } from '../words/plugin.ts';

/** With this many seeds, more seeds will not help. */
const SEEDS_MANY = 1000;

export const waiver = 'If that is intended, write atLeast: { operations: 0 }.';

/** For a regression test whose operations no longer get what they got when it was saved. */
export const outdatedTestAdvice =
  'The bug may still be there. Give the test the data that it needs again, for example with an sql step under workload.setup. If the change is intended, sweep the scenario with skerry run, keep what it finds, and delete this test.';

const proofAdvice: Partial<Record<SweepReason['type'], string>> = {
  'nothing-happened': `Add a workload, and make sure that the programs start their servers. ${waiver}`,
  'never-succeeded': `Check that the request has the path, body and credentials that the system expects. ${waiver}`,
  'ended-at-finding':
    'Fix the accepted bug, or leave out the operations or faults that lead to it, so that runs get further.',
  interrupted: 'Give the sweep more time with --budget.',
  'missing-env-file': 'Add that file, or put its variables into env in the scenario and run that.',
  'no-subject':
    'Leave out checks to get those that suit this system. skerry list checks says what each is about.',
  omitted:
    'Add what is missing to machines, as a program or a mock, or decide that the test can do without it. Then delete it from omitted in the scenario.',
  'never-reached': 'Correct the port, or take that address away from the clients.',
  'lone-server':
    'Add the settings or the setup requests that tell the servers about each other, and list all of them in target.',
  'early-faults': `Raise duration, or start the faults later, so that they hit a system that is working. ${waiver}`,
  'never-read': `Add a request that reads what the others write. ${waiver}`,
};

/** Advice for a request that only fails after the faults. The request itself must be right, since it has succeeded before. */
const recoveryAdvice =
  'It succeeded earlier, so give it more attempts with more seeds or a longer recovery, and make sure that the workload does not ' +
  'use up what it needs, such as a stock or a quota.';

/** What to do about a reason why a sweep has proved nothing. */
export function adviceOn(
  reason: SweepReason,
  result: Pick<Result, 'sweep' | 'scenario' | 'replay' | 'plugins'>,
): string | undefined {
  const { sweep, replay } = result;
  const { regression, machines } = result.scenario;
  if (reason.type === 'undelivered') return undeliveredAdvice(reason, sweep);
  if (reason.type === 'interrupted' && (replay || sweep.outcomes.some(({ isCutShort }) => isCutShort)))
    return undefined;
  const ofPlugin = askPlugins(pluginsIn(result), (plugin) => plugin.adviceOn(reason, result));
  if (ofPlugin !== undefined) return ofPlugin;
  if (reason.type === 'never-judged')
    return reason.facts.map(({ type, about }) => `'${type}': ${about}`).join(' ');
  if (reason.type === 'idle-roles')
    return `Choose a workload that uses ${reason.idle.length === 1 ? 'it' : 'them'}. If this is intended, write atLeast: { roles: [${reason.others.join(', ')}] }.`;
  if (reason.type === 'stale-acceptance')
    return `Delete ${reason.findings.length === 1 ? 'that entry' : 'those entries'} from ${reason.acceptedFindings}. Otherwise, a bug that comes back would be accepted again.`;
  if (reason.type === 'never-succeeded' && regression !== undefined)
    return `If its route was renamed, update the request in the scenario, and its name here if that changes. Otherwise: ${outdatedTestAdvice}`;
  if (reason.type === 'never-succeeded' && reason.isAfterFaults) return recoveryAdvice;
  if (reason.type === 'never-succeeded' && soleProtocol(machines) !== undefined)
    return `Check that the handlers for this operation return an answer before the client's timeout. ${waiver}`;
  return proofAdvice[reason.type];
}

function undeliveredAdvice({ why, kind }: UndeliveredMessage, { outcomes }: Result['sweep']): string {
  if (why === 'no-machine')
    return 'Take the names of machines from host.peers, or from the list that a client library gets.';
  const handled = [...new Set(outcomes.flatMap(({ handled = [] }) => handled))].sort();
  const known = handled.length === 0 ? '' : ` There are handlers for ${handled.join(', ')}.`;
  const suggestion = didYouMean(kind, handled);
  return `Check its spelling${suggestion === undefined ? '' : ` (${suggestion})`}, or add a handler with host.on.${known}`;
}

/** One sentence for each problem of the sweep. */
export function adviceFor(result: Result): string[] {
  const { sweep, scenario } = result;
  const [first] = sweep.reasons.flatMap((reason) => ('first' in reason ? reason.first : []));
  if (first?.reasons[0]?.type === 'unanswered-probes')
    return ['If the system need not serve its clients after these faults, write probes: none.'];
  if (first?.reasons[0]?.type === 'missing-method')
    return [
      `Add it to the client. If only some operations need it, you can leave those out instead; see skerry list ${scenario.workload.type}.`,
    ];
  const lacking = first?.reasons.find((reason) => reason.type === 'missing-facts');
  if (first !== undefined && lacking !== undefined) {
    const isListed = scenario.checks.some(({ name, options }) => name === lacking.check && !options.optional);
    return [
      ...missingFactsAdvice(first.reasons, protocolsOf(scenario.machines).length > 0),
      ...(isListed && scenario.regression === undefined
        ? [`If ${lacking.check} is for another kind of system, take it out of checks.`]
        : []),
    ];
  }
  if (first?.reasons[0]?.type === 'client')
    return [
      'This says nothing about the servers. A client must keep running, whether or not it can reach them, and answer each call as docs/reference/clients.md describes.',
    ];
  if (first?.reasons[0]?.type === 'storm')
    return ['Nodes probably pass on what they have already seen, or retry without a pause.'];
  if (first?.reasons[0]?.type === 'long-event')
    return [
      'Give it less data, or raise the limit, as in --budget event=30s. If it never ends on real Node either, it is an endless loop.',
    ];
  const isOwnError = first?.reasons[0]?.type === 'aborted' && first.reasons[0].where !== undefined;
  const hasBegun = sweep.outcomes.some(({ events }) => events > 0);
  if (isOwnError && !hasBegun && protocolsOf(scenario.machines).length > 0)
    return [
      'No machine had started yet. A role gets the options, not the host, and must only return its program, as in program: () => server.',
    ];
  if (result.stopped === 'interrupt' || result.sweep.reasons.some(({ type }) => type === 'aborted-seeds'))
    return [];
  const { atLeast } = scenario;
  const { medians, outcomes } = sweep;
  if (outcomes.length === 0) return ['Give it more time (--budget) or remove the limit.'];
  if (sweep.verdict === 'passed') return [missing(result)];
  const unproven = new Set(sweep.reasons.flatMap((reason) => adviceOn(reason, result) ?? []));
  if (unproven.size > 0) return [...unproven];
  const inconclusive = outcomes.filter(({ verdict }) => verdict === 'inconclusive');
  const isMistake = (reason: Outcome['reasons'][number]) =>
    reason.type === 'check' && reason.path !== undefined;
  if (inconclusive.some(({ reasons }) => reasons.some(isMistake)))
    return ['Correct that entry of the scenario.'];
  if (first !== undefined) {
    const {
      seed,
      reasons: [reason],
    } = first;
    const check = scenario.checks.find(({ name }) => reason?.type === 'check' && name === reason.check);
    if (check?.options.fields !== undefined)
      return [`Correct the fields of ${check.name}, or what the protocol exposes.`];
    if (reason?.type === 'limit' && reason.limit === 'events')
      return [
        'If machines keep answering each other without getting anywhere, skerry replay with --log shows their messages. Otherwise, raise limits.events.',
      ];
    if (reason?.type === 'idle-fault') return [idleFaultAdvice(reason.fault)];
    const words = [sweep.file, result.origin?.overrides ?? []].flat().join(' ');
    const look = `To inspect one of these runs: skerry run ${words} --seed ${seed} --reporter verbose.`;
    const why =
      'If a checker gave up, use fewer operations or more keys. If a run did too little, use a longer duration, more ' +
      'clients or milder faults.';
    return outcomes.length === 1 ? [why] : [look, why];
  }
  const sentences: string[] = [];
  if (medians.operations < atLeast.operations) {
    sentences.push('Raise workload.rate or duration, use milder faults, or lower atLeast.operations.');
  }
  if (medians.overlapping * atLeast.overlapping[1] < atLeast.overlapping[0]) {
    sentences.push(
      'Raise workload.clients or workload.rate, or lower workload.keys, so that operations overlap. Alternatively, lower atLeast.overlapping.',
    );
  }
  if (medians.faults < atLeast.faults) {
    sentences.push('Inject faults more often (nemesis.every), or lower atLeast.faults.');
  }
  const never = Object.entries(sweep.sometimes).filter(([, count]) => count === 0);
  if (never.length > 0 && sentences.length === 0) {
    const names = never.map(([name]) => name).join(', ');
    sentences.push(
      `Try longer or more frequent faults, or other targets. If the condition is not relevant to this scenario, remove ${names} from the checks or the program.`,
    );
  }
  if (sweep.reasons.some(({ type }) => type === 'idle-nemesis')) {
    sentences.push(
      'Aim the faults at machines that they can affect (nemesis.targets, nemesis.budget), or add other kinds to nemesis.faults. To test without faults, replace the nemesis section with faults: [].',
    );
  }
  return sentences;
}

function idleFaultAdvice({ awaited, similarEvent }: NonNullable<Outcome['idleFault']>): string {
  if (awaited === undefined)
    return 'Aim that fault at machines or links that are in use, make it last longer, or remove it.';
  if (similarEvent !== undefined) return `Did you mean the event "${similarEvent}"?`;
  return 'Correct what that fault waits for, or raise duration. To see what happens in a run, use skerry replay with --log.';
}

function missing({ sweep, seedsAsked }: Result): string {
  const more =
    seedsAsked >= SEEDS_MANY ? '' : `Try more seeds (skerry run ${sweep.file} --seeds ${SEEDS_MANY}) and `;
  const pin =
    'pin the seed that fails (seeds: [17]). If the scenario can no longer fail, set expect: passed.';
  return more === '' ? `${pin[0]!.toUpperCase()}${pin.slice(1)}` : `${more}${pin}`;
}
