/** Finds the programs whose own output may explain a run. */
import type { Violation } from '../../../check/index.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { Run } from '../build.ts';
import type { Outcome, UnhealthyProgram } from '../outcome.ts';

/** A program that has never listened has little else to show, so more of its output is kept. */
const limits = { started: { lines: 12, length: 1_000 }, unstarted: { lines: 60, length: 4_000 } };
const variablesMax = 30;
// biome-ignore lint/suspicious/noControlCharactersInRegex: it matches the escape sequences of terminals
const escapes = /\x1b\[[\d;?]*[a-z]|\r/gi;
const foreignFrame = /^\s+at .*(node:|node_modules|<anonymous>\)|file:\/\/)/;

export const withoutEscapes = (line: string): string => line.replace(escapes, '');

/** The end of an output, without colours, the stack frames of packages, and what a program repeats each time it starts. */
function endOf(lines: readonly string[], limit: typeof limits.started): string[] {
  const plain = lines
    .slice(-1_000)
    .flatMap((line) => withoutEscapes(line).split('\n'))
    .filter((line) => line.trim() !== '' && !foreignFrame.test(line));
  const period = plain.findIndex(
    (_, at) => at > 0 && plain.every((line, index) => line === plain[index % at]),
  );
  return plain
    .slice(0, period < 0 ? undefined : period)
    .slice(-limit.lines)
    .map((line) => (line.length > limit.length ? `${line.slice(0, limit.length)}…` : line));
}

/** The violation with which the program of a machine has crashed, or exited with an error. */
export const crashOf = (host: string, violations: readonly Violation[]): Violation | undefined =>
  violations.find(({ check, about }) => check === 'no-uncaught-error' && about.hosts?.[0] === host);

/** The output, ports and missing variables of the program on a machine. */
export function healthOf(
  { id, entry, output, listened, hasDatagramSocket, unsetVariables, world }: Machine,
  violations: readonly Violation[],
): UnhealthyProgram {
  const needsNoPort =
    listened.length === 0 && (hasDatagramSocket || world.programs.exported.byMachine.has(id));
  const limit = listened.length === 0 && !needsNoPort ? limits.unstarted : limits.started;
  const [stdout, stderr] = [endOf(output.stdout, limit), endOf(output.stderr, limit)];
  const crash = endOf(crashOf(id, violations)?.message.split('\n') ?? [], limits.unstarted);
  const text = [...stdout, ...stderr, ...crash].join(' ');
  const hiddenAddons = [...world.programs.missingFeatures.hiddenAddons].filter((path) => text.includes(path));
  const words = new Set(text.match(/\b[A-Z][A-Z\d_]+\b/g));
  const unset = [...unsetVariables].flatMap(([name, isRelevant]) => {
    // A single word such as DEBUG occurs in logs for other reasons.
    const isMentioned = words.has(name) && name !== 'DEBUG' && (isRelevant || name.includes('_'));
    return isRelevant || isMentioned ? [{ name, isMentioned }] : [];
  });
  const missed = world.programs.missingFeatures.missedOn(id);
  return {
    host: id,
    entry,
    ...(output.exitStatus !== undefined && { exitStatus: output.exitStatus }),
    ...{ listened: [...listened], stdout, stderr },
    ...(needsNoPort && { needsNoPort }),
    ...(crash.length > 0 && { crash }),
    ...(output.hasGivenUp && { hasGivenUp: true }),
    ...(hiddenAddons.length > 0 && { hiddenAddons }),
    ...(missed.length > 0 && { missed }),
    ...(unset.length > 0 && {
      unset: unset.filter(({ isMentioned }, at) => isMentioned || at >= unset.length - variablesMax),
    }),
  };
}

/** The status after SIGTERM, which is how faults stop a program in an orderly way. */
const terminated = 143;

/** The programs that crashed or exited with an error, or all programs if no client was ever served. */
export function unhealthyIn(run: Run): Pick<Outcome, 'unhealthy'> {
  const { world, recorder, checks } = run;
  const isUnserved =
    run.driving.report().setUpFailure?.refusedConnections !== undefined ||
    (recorder.ok === 0 && (recorder.history().length > 0 || world.programs.setUp.isUnderWay));
  const unhealthy = world.serverMachines.flatMap((machine) => {
    const { exitStatus } = machine.output;
    const hasDied = exitStatus !== undefined && exitStatus !== 0 && exitStatus !== terminated;
    const isSuspect = isUnserved || crashOf(machine.id, checks.violations) !== undefined;
    return hasDied || (isSuspect && runsProgram(machine, run)) ? [healthOf(machine, checks.violations)] : [];
  });
  const [client] = world.clientMachines.filter(({ id }) => world.programs.exported.byMachine.has(id));
  if (isUnserved && client !== undefined) unhealthy.unshift(healthOf(client, checks.violations));
  return unhealthy.length === 0 ? {} : { unhealthy };
}

/** Whether a machine runs an ordinary program, rather than a protocol, a database or a mock. */
export const runsProgram = ({ entry }: Machine, { scenario }: Pick<Run, 'scenario'>): boolean =>
  scenario.machines[entry]?.kind === 'program';
