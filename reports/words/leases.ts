/** Findings about locks in words, and what the check `lease` has accepted or left out. */
import { lostToFigure } from '../../sim/check/leases/holds.ts';
import type { Cause, Finding, Violation } from '../../sim/engine/index.ts';
import { counted } from '../numbers.ts';
import type { Result } from '../result.ts';
import { listed } from './faults.ts';

const cures: Partial<Record<NonNullable<Cause['kind']>, string>> = {
  'lost lease':
    'No lease can rule out two holders under every fault. Give each holder a fencing token, and let your data refuse writes with an older one. To accept it, add the length of the lease to the workload, as in lease: 10s.',
  'two holders':
    'Take the lock, or take over an expired one, in a single atomic step. Renew it before it expires, or stop the holder in time by calling lost. If the lease belongs to a session that begins before the grant, add session: true to the workload.',
  'slow grant':
    'Count the lease from before the request: refuse a grant that arrives after it has ended, and otherwise call lost when it ends. To accept two holders after a fault, give the workload the length of the lease, as in lease: 1s.',
  'unnoticed loss':
    'Call lost when the lock expires or a renewal fails. Renew it only if it still has the value that this holder gave it, and never create it again. If the holder only needs more time, raise notice in the workload; if it cannot be told at all, remove the parameter lost.',
  'stale release':
    'Give each holder a value of its own, and delete the lock only if it still has that value, in a single atomic step. If release does so already, look for a renewal that overwrites the value of the successor.',
  'stale token':
    'Draw the token in the same atomic step that grants the lock, from a counter that neither expires nor is lost in a crash.',
};

/** The usual fix of a finding of the check `lease`. */
export const cureOf = ({ cause }: Pick<Violation, 'cause'>): string | undefined =>
  cause?.kind && cures[cause.kind];

/**
 * A program's own assertion cannot tell a lease that has run out from a defect of its lock. This only guesses that a lock is involved:
 * after a fault, two machines have written a key of Redis that looks like one.
 */
export function leaseHint({ counterexample }: Pick<Finding, 'counterexample'>): string | undefined {
  if (counterexample?.check !== 'assertions') return undefined;
  const events = counterexample.steps.flatMap((step) => (step.type === 'event' ? [step.event] : []));
  const writes = events.flatMap((event) =>
    event.type === 'statement' && event.store === 'redis' ? [event] : [],
  );
  const keys = writes.flatMap(({ isLease, writes }) =>
    writes.filter((name) => isLease || /lock|mutex|lease/i.test(name)),
  );
  const lock = keys.find(
    (key) => new Set(writes.flatMap(({ client, writes }) => (writes.includes(key) ? [client] : []))).size > 1,
  );
  if (lock === undefined || !events.some(({ type }) => type === 'fault')) return undefined;
  return (
    `${lock} looks like a lock that expires. A fault can give any such lock two holders, and an assertion cannot tell that from a defect. ` +
    'To tell them apart, export acquire and release, and write workload: { type: mutex }.'
  );
}

const faultsShownMax = 3;

export function leaseLines(result: Result): string[] {
  const { accepted, unchecked } = leaseCaveats(result);
  return [
    ...accepted.map((text) => `accepted: ${text}`),
    ...(unchecked.length > 0 ? [`not checked: ${unchecked.join('; ')}`] : []),
  ];
}

/** The lost leases that a pass has accepted, and what it has not checked. Both are empty unless the scenario has the check `lease`. */
export function leaseCaveats({
  sweep: { outcomes },
  scenario,
  replay,
}: Result): Record<'accepted' | 'unchecked', string[]> {
  if (
    replay !== undefined ||
    scenario.regression !== undefined ||
    !scenario.checks.some(({ name }) => name === 'lease')
  )
    return { accepted: [], unchecked: [] };
  const total = (name: string) => outcomes.reduce((sum, { figures }) => sum + (figures?.[name] ?? 0), 0);
  const { workload } = scenario;
  const [lost, leaseMs] = [total('lost leases'), Number(workload.options.lease)];
  const [early, waiting] = [total('leases lost to a breakdown'), total('holders still waiting to be told')];
  const breakdowns =
    early > 0
      ? `. For ${early} of them, the fault was a crash of a database or a broken connection, which is taken to end a lease at any age`
      : '';
  const ofSessions = total('leases lost with a session');
  const sessions =
    ofSessions > 0
      ? `. For ${ofSessions} of them, the lease belonged to a session that began before the grant`
      : '';
  const faults = [...new Set(outcomes.flatMap(({ figures = {} }) => Object.keys(figures)))]
    .filter((name) => name.startsWith(lostToFigure))
    .sort((left, right) => total(right) - total(left))
    .map((name) => name.slice(lostToFigure.length));
  const shown =
    faults.length > faultsShownMax ? [...faults.slice(0, faultsShownMax), 'another fault'] : faults;
  const unchecked = [
    lost === 0 && 'what a holder does after it has lost its lock, since no fault has led to two holders',
    total('holds that can be told') === 0 &&
      'whether a holder is told of a loss, since acquire has never reported one, and does not offer to (with a parameter lost, or reportsLoss)',
    waiting > 0 &&
      `whether ${counted(waiting, 'former holder')} would have been told, since the run ended first`,
    total('processes with several clients') === 0 &&
      workload.settings?.run === undefined &&
      'two clients in one process (use more clients than machines)',
    total('holds with a token') === 0 && 'fencing tokens, since acquire returns no fencingToken',
  ].filter((text) => typeof text === 'string');
  const accepted =
    lost > 0 && leaseMs > 0
      ? [
          `${counted(lost, 'lost lease')}, where ${listed(shown, 'or')} gave the lock two holders. Only fencing protects your data from those${sessions}${breakdowns}`,
        ]
      : [];
  return { accepted, unchecked };
}
