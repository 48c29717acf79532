/** Why a verdict is inconclusive or unexpected, in words. */

import { isPluginData } from '../../sim/check/evidence.ts';
import type { PluginData, RunReason, SweepReason, UndeliveredMessage } from '../../sim/engine/index.ts';
import { locationText } from '../../sim/engine/source-location.ts';
import { counted, duration, grouped, moment, percent, virtual } from '../numbers.ts';
import { missingFactsText } from './facts.ts';
import { listed } from './faults.ts';
import { abridged } from './lists.ts';
import type { PluginWords } from './plugin.ts';
import { askPlugins } from './plugin.ts';

/** For a reason of a sweep, which may be that of a plug-in. */
export const sweepReasonText = (
  reason: RunReason | SweepReason,
  plugins: readonly PluginWords[] | undefined,
): string =>
  (isPluginData(reason) ? askPlugins(plugins, (plugin) => plugin.reasonText(reason)) : undefined) ??
  reasonText(reason);

export function reasonText(reason: RunReason | SweepReason): string {
  switch (reason.type) {
    case 'nondeterminism':
      return `${reason.host} used ${reason.what}, which the simulator does not control`;
    case 'unsupported':
      return `${reason.host} needs ${reason.capability}, which skerry does not simulate`;
    case 'service':
      return `${reason.host}: ${reason.text}`;
    case 'client':
      return `the client program on ${reason.host} ${reason.text}`;
    case 'storm':
      return `a storm of messages: ${reason.from} sent ${reason.to} ${grouped(reason.messages)} of them within a second, at ${moment(reason.atUs)}`;
    case 'limit': {
      const { limit, value, atUs, commonest } = reason;
      const what = {
        events: `${grouped(value)} events`,
        virtualUs: `${virtual(value)} of virtual time`,
        wallMs: `${duration(value)} of real time`,
      }[limit];
      const busy = commonest && `, after sending "${commonest.message}" ${counted(commonest.count, 'time')}`;
      return `the run exceeded its limit of ${what} at ${moment(atUs)}${busy ?? ''}`;
    }
    case 'aborted':
      return abortedText(reason);
    case 'long-event': {
      const { limitMs, host, request = 'a program', where } = reason;
      const place = `${host === undefined ? '' : ` on ${host}`}${where === undefined ? '' : ` (${locationText(where)})`}`;
      return `${request}${place} was still at work when it reached skerry's limit of ${duration(limitMs)} of processor time for one event`;
    }
    case 'stopped':
      return `the run was stopped at ${moment(reason.atUs)}`;
    case 'check':
      return `${reason.check}: ${reason.text}${reason.where === undefined ? '' : ` (${reason.where})`}`;
    case 'missing-facts':
      return missingFactsText(reason);
    case 'never-judged':
      return `${reason.check} never had anything to judge in the ${listed(reason.facts.map(({ type }) => `'${type}'`))} that machines reported`;
    case 'set-up': {
      const { message, hint } = reason.failure;
      return `the set-up failed: ${message}${hint === undefined ? '' : ` (${hint})`}`;
    }
    case 'no-operations':
      return 'no operation succeeded';
    case 'unanswered-reads':
      return `the final reads could not show that the data is still there: ${reason.text}`;
    case 'unanswered-probes':
      return `the probes could not show that the system still serves its clients: ${reason.text}`;
    case 'not-judged':
      return `the run ended before ${reason.check} was judged`;
    case 'never-decided':
      return `no seed has decided ${reason.check}`;
    case 'early-faults':
      return 'in every run, the faults were over before any operation had succeeded';
    case 'no-subject':
      return `${listed(reason.checks)} had nothing to judge, and the scenario has no other check`;
    case 'omitted':
      return `${reason.name} is left out, because ${reason.why}`;
    case 'idle-roles':
      return `no machine of the ${reason.idle.length === 1 ? 'role' : 'roles'} ${listed(reason.idle)} took part in any run`;
    case 'idle-fault':
      return idleFaultText(reason.fault);
    case 'unknown-guarantee':
      return 'the scenario does not say what the system guarantees';
    case 'no-seeds':
      return 'no seed was run';
    case 'interrupted':
      return 'the sweep did not finish';
    case 'ended-at-finding':
      return `${grouped(reason.ended)} of ${counted(reason.seeds, 'seed')} ended at an accepted finding (${abridged(reason.findings, 3)})`;
    case 'cut-short':
      return 'fc.pre has discarded every run';
    case 'cannot-fail':
      return reason.text;
    case 'stale-acceptance': {
      const names = reason.findings.map((name) => `"${name}"`).join(', ');
      return `${names} ${reason.findings.length === 1 ? 'is accepted, but no longer occurs' : 'are accepted, but no longer occur'} in any experiment`;
    }
    case 'missing-shards': {
      const { shards, of } = reason;
      const named = shards.slice(0, 8).map((shard) => `${shard}/${of}`);
      const more = shards.length > 8 ? ` and ${shards.length - 8} more` : '';
      return `the results of shard ${named.join(', ')}${more} are missing`;
    }
    case 'aborted-seeds':
    case 'inconclusive-seeds': {
      const { inconclusive, seeds, first } = reason;
      // Any seed would do as an example.
      if (
        first.reasons.some(
          ({ type }) => type === 'missing-method' || (type === 'missing-facts' && 2 * inconclusive > seeds),
        )
      )
        return reasonsText(first.reasons);
      if (first.reasons[0]?.type === 'client') return `in seed ${first.seed}, ${reasonsText(first.reasons)}`;
      const what = reason.type === 'aborted-seeds' ? 'were aborted' : 'are inconclusive';
      return `${inconclusive} of ${seeds} seeds ${what}; seed ${first.seed}: ${reasonsText(first.reasons)}`;
    }
    case 'too-few':
      return tooFewText(reason);
    case 'nothing-happened':
      return 'nothing was requested, sent or asserted';
    case 'never-succeeded': {
      const { f, attempts, isAfterFaults, lastAnswer, lastOutput } = reason;
      const how = [
        counted(attempts, 'attempt'),
        ...(lastAnswer === undefined ? [] : [`last answer ${lastAnswer}`]),
        ...(lastOutput === undefined ? [] : [`the server said: ${lastOutput}`]),
      ];
      return `"${f}" never succeeded${isAfterFaults ? ' after the faults' : ''} (${how.join(', ')})`;
    }
    case 'one-timing':
      return 'the failure has no shrunk script that could be tried with other timings';
    case 'unrepeatable-seed':
      return `seed ${reason.seed} behaved differently when it was repeated, so the code is not deterministic`;
    case 'no-longer-succeeds':
      return `"${reason.f}" succeeded in the saved failure, but now never does, even without the faults, so the script may not reach the bug`;
    case 'idle-script':
      return `none of the faults of the saved failure (${reason.kinds.join(', ')}) has an effect any more, so the script may not reach the bug`;
    case 'missing-env-file':
      return `the failure was recorded with ${reason.file}, which is missing here`;
    case 'never-reached':
      return `no client could ever connect to ${listed(reason.addresses, 'or')}`;
    case 'lone-server':
      return `the servers never connected to each other, and clients only used ${reason.address}`;
    case 'never-read':
      return 'no read returned a value that was written';
    case 'never-true':
      return `${reason.check} was true in none of ${reason.seeds} seeds`;
    case 'idle-nemesis':
      return `no fault had an effect in any of ${grouped(reason.seeds)} seeds (tried: ${reason.kinds.join(', ')})`;
    case 'undelivered':
      return undeliveredText(reason);
    case 'missing-method':
      return reason.text;
    case 'not-failed': {
      const of = reason.expected === undefined ? '' : ` of ${reason.expected}`;
      return `expected a violation${of}, but there was none`;
    }
    case 'other-check':
      return `seed ${reason.seed} violated ${reason.check} instead of ${reason.expected}`;
    default:
      return (reason satisfies PluginData).type;
  }
}

export const reasonsText = (reasons: readonly (RunReason | SweepReason)[]): string =>
  reasons.map(reasonText).join('; ');

export const undeliveredText = ({ why, kind, from, to }: UndeliveredMessage): string =>
  why === 'no-machine'
    ? `${from} sent "${kind}" to "${to}", but no machine has that name`
    : `${from} sent "${kind}" to ${to}, but no machine ever had a handler for "${kind}"`;

function abortedText({ cause, text, where }: Extract<RunReason, { type: 'aborted' }>): string {
  switch (cause) {
    case 'error':
      return where === undefined ? `skerry failed: ${text}` : `${locationText(where)} threw ${text}`;
    case 'hang':
      return 'its checks did not finish, or its protocol could not be set up';
    case 'memory':
      return 'it needed more memory than skerry gives to a run and its checks on this computer';
    case 'exit':
      return `its worker thread ended: ${text}`;
  }
}

export function idleFaultText({
  number,
  kind,
  awaited,
}: Extract<RunReason, { type: 'idle-fault' }>['fault']): string {
  const fault = `fault ${number} of the scenario (${kind})`;
  if (awaited === undefined) return `${fault} had no effect`;
  const where = awaited.host === undefined ? '' : ` on ${awaited.host}`;
  if ('event' in awaited) return `${fault} did not start: "${awaited.event}" did not happen${where}`;
  const state = Object.entries(awaited.state).map(([key, value]) => `${key}: ${value}`);
  return `${fault} did not start: no state matched { ${state.join(', ')} }${where}`;
}

/** `a median of 3 faults took effect, but the scenario requires 4`. */
function tooFewText({ of, median, required }: Extract<SweepReason, { type: 'too-few' }>): string {
  const share = (value: number) => (of === 'overlapping' ? percent(value) : value);
  const what = {
    operations: `${counted(median, 'operation')} succeeded`,
    overlapping: `${percent(median)} of the operations overlapped another one on the same key`,
    faults: `${counted(median, 'fault')} had an effect`,
  }[of];
  return `in the median run, ${what}; the scenario requires at least ${share(required)}`;
}
