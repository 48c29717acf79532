/** What programs have had to do without, in words. */
import type { MissingFeature, Outcome } from '../../sim/engine/index.ts';

const headings: Readonly<Record<MissingFeature['kind'], string>> = {
  addon: 'native addons that were not loaded',
  command: 'commands that were not found',
  host: 'outside hosts that have no mock',
  mail: 'ports of localhost that have no mail server',
  answer: 'calls that no route of a mock matches, and that were accepted but not recorded',
  provider: 'OpenID Connect providers whose mock has no issuer',
  'power-loss': 'power loss and disk faults are not simulated for SQLite',
  step: 'parts of commands that were left out',
  build: 'built files that are older than their sources',
  process: 'processes that failed while their machine kept running',
  'system-call': 'calls that returned an error because they are not simulated',
  option: 'options of system calls that were accepted, but have no effect',
  processor:
    "this computer cannot hide the processor's random numbers; few programs use them, and --check-determinism tells whether yours does",
  'thread-switches': 'no run paused threads at their locks, so races between critical sections go unnoticed',
  'unlocked-memory':
    'threads only switched at system calls and locks, so races on unprotected memory go unnoticed',
  disassembler: 'no thread was paused at its locks, because objdump was missing (it comes with binutils)',
  'pre-emption': 'no pre-emption (goroutines only switch where they synchronise, so data races go unnoticed)',
  polling: 'loops that poll without waiting, and were slowed down',
  assembly: 'built from portable Go instead of their assembly',
  'unseen-steps': 'no faults between steps that skerry cannot follow',
};

const namesMax = 8;

/** One line for each kind. */
export function missingFeatureLines(outcomes: readonly Pick<Outcome, 'missingFeatures'>[]): string[] {
  const all = outcomes.flatMap(({ missingFeatures = [] }) => missingFeatures);
  const namesOf = (kind: string) => new Set(all.flatMap((each) => (each.kind === kind ? each.name : [])));
  const paused = namesOf('unlocked-memory');
  return Object.entries(headings).flatMap(([kind, heading]) => {
    // A program counts as paused if any run has paused one of its threads.
    const names = [...namesOf(kind)].filter((name) => kind !== 'thread-switches' || !paused.has(name)).sort();
    const more = names.length > namesMax ? ` and ${names.length - namesMax} more` : '';
    return names.length === 0 ? [] : `${heading}: ${names.slice(0, namesMax).join(', ')}${more}`;
  });
}

/** These only hide bugs. Every other kind changes what a program does, or is something that the user can fix, and so is always shown. */
const blindSpots: readonly MissingFeature['kind'][] = [
  'power-loss',
  'thread-switches',
  'unlocked-memory',
  'pre-emption',
  'assembly',
  'unseen-steps',
];

/** The same lines in two groups: for the kinds that only hide bugs, and for the others. */
export function missingFeaturesByEffect(
  outcomes: readonly Pick<Outcome, 'missingFeatures'>[],
): Record<'blindSpots' | 'others', string[]> {
  const all = outcomes.flatMap(({ missingFeatures = [] }) => missingFeatures);
  const linesOf = (areBlindSpots: boolean) =>
    missingFeatureLines([
      { missingFeatures: all.filter(({ kind }) => blindSpots.includes(kind) === areBlindSpots) },
    ]);
  return { blindSpots: linesOf(true), others: linesOf(false) };
}
