/** The diagnosis of programs that died or served nobody: what they printed, where they listened, and what to change. */
import type { Outcome, RefusedConnection, SetUpFailure, UnhealthyProgram } from '../../sim/engine/index.ts';
import { counted } from '../numbers.ts';
import { printable } from '../printable.ts';
import { indented, type Style } from '../style.ts';
import { listed } from '../words/faults.ts';
import { knownErrorLines, lastWordsOf } from '../words/known-errors.ts';

const programsMax = 3;

/** Shows what unhealthy programs printed. Copies of a program usually say the same, so only the first with each fate is shown. */
export function unhealthyLines(outcome: Outcome | undefined, style: Style): string[] {
  const setUp = outcome?.reasons.find((reason) => reason.type === 'set-up');
  if (setUp !== undefined)
    return startUpLines(outcome!.unhealthy ?? [], setUp.failure).map((line) => `  ${line}`);
  const client = outcome?.reasons.find((reason) => reason.type === 'client');
  if (client !== undefined)
    return client.output.map((line) => style.palette.faint(`    │ ${printable(line)}`));
  const told = new Map<string, string[]>();
  for (const program of outcome?.unhealthy ?? []) {
    const { host, entry, stdout, stderr } = program;
    const output = [...stdout, ...stderr].map((line) => style.palette.faint(`    │ ${printable(line)}`));
    const key = `${entry} ${fateOf(program)}`;
    const text = `${host} ${fateOf(program)}${output.length === 0 ? ', and printed nothing' : '. Its output ends with:'}`;
    // Skip the program if the violation already says all there is to say.
    const { check = '', evidence } = outcome!.violations[0] ?? {};
    const isTold =
      (['no-uncaught-error', 'assertions', 'requests-answered'].includes(check) ||
        evidence?.type === 'hang') &&
      (output.length === 0 || program.exitStatus === undefined);
    const variables = outcome!.verdict === 'failed' ? [] : variableLines(program, envOf(program));
    if (!told.has(key) && !isTold)
      told.set(key, [indented(text, style), ...output, ...variables.map((line) => indented(line, style))]);
  }
  return [...told.values()].slice(0, programsMax).flat();
}

type Programs = readonly UnhealthyProgram[];

const envOf = (program: UnhealthyProgram): string => `machines.${program.entry}.env`;

/** Explains why the programs could not start, or could not be set up. */
export function startUpLines(
  programs: Programs,
  { unreached, notes = [], refusedConnections }: Omit<SetUpFailure, 'path' | 'message'> = {},
): string[] {
  if (notes.length > 0)
    return [
      ...notes.map(printable),
      ...(refusedConnections === undefined ? [] : neverWorkedLines(programs, refusedConnections)),
    ];
  const url = unreached !== undefined && URL.canParse(unreached) ? new URL(unreached) : undefined;
  const isAddressed = (program: UnhealthyProgram) =>
    [program.host, program.entry].includes(url?.hostname ?? '');
  const suspects = programs.filter(
    (program) => program.crash ?? (program.exitStatus || isAddressed(program)),
  );
  const shown = (suspects.length > 0 ? suspects : programs)
    .filter((program, at, all) => all.findIndex((other) => other.entry === program.entry) === at)
    .slice(0, programsMax);
  return shown.flatMap((program) => {
    const { host, listened, exitStatus } = program;
    const evidence = evidenceLines(program, envOf(program));
    const open = listened.find(({ address }) => address === undefined);
    // A program that listens, has not exited and has printed nothing needs no explanation.
    if (
      (open !== undefined || program.needsNoPort) &&
      url === undefined &&
      !exitStatus &&
      evidence.length === 0
    )
      return [];
    const address =
      url && open && !exitStatus && (isAddressed(program) || shown.length === 1)
        ? [`To reach it, write ${url.protocol}//${host}:${open.port}.`]
        : [];
    const ending =
      !exitStatus && !program.crash && listened.length === 0 && (exitStatus === 0 || shown.length === 1)
        ? [
            'Check that "run" names the program that starts the server, and whether it needs a setting such as NODE_ENV.',
            ...(program.stdout.length > 0 && exitStatus === undefined
              ? [
                  'If it waits for an answer on stdin, replace the module that asks, as in modules: { inquirer: ./answers.js }.',
                ]
              : []),
          ]
        : [];
    return [`${host} ${fateOf(program)}.`, ...evidence, ...address, ...ending];
  });
}

const refusalsMax = 20;
const lastLinesMax = 5;

/** Names the programs that have exited with an error at some time, and quotes the first. They may have been restarted since. */
export function deathLines(programs: Programs): string[] {
  const dead = programs.filter(({ exitStatus }) => exitStatus);
  if (dead.length === 0) return [];
  const { host, stdout, stderr } = dead[0]!;
  const who = `${listed(dead.map((program) => program.host))} ${dead.length === 1 ? 'has' : 'have'}`;
  const output = (stderr.length > 0 ? stderr : stdout).slice(-lastLinesMax);
  return [
    `${who} exited with an error${output.length > 0 ? `. The output of ${host} ends with:` : ''}`,
    ...output.map((line) => `  │ ${printable(line)}`),
  ];
}

/** One indented line for each address that could not be reached. Those that never could come first. */
export function refusalLines(connections: readonly RefusedConnection[]): string[] {
  const fate = ({ to, result, wasAccepted }: RefusedConnection) =>
    `${to} ${result === 'unknown' ? 'is not a machine of this scenario' : `refused the connection${wasAccepted ? ' at first' : ''}`}`;
  const lastingFirst = connections.toSorted(
    (left, right) => Number(left.wasAccepted) - Number(right.wasAccepted),
  );
  const lines = [...Map.groupBy(lastingFirst, fate)].map(([text, all]) => {
    const count = all.reduce((sum, connection) => sum + connection.count, 0);
    const senders = all.map(({ from }) => from).sort();
    return `  ${printable(text)}: ${counted(count, 'attempt')} by ${senders.join(', ')}`;
  });
  return lines.length > refusalsMax
    ? [...lines.slice(0, refusalsMax), `  and ${lines.length - refusalsMax} more`]
    : lines;
}

/** The connections that have failed in a system that never worked, and the last words of its programs. */
function neverWorkedLines(programs: Programs, connections: readonly RefusedConnection[]): string[] {
  const hasEnded = ({ exitStatus, crash }: UnhealthyProgram) => (exitStatus ?? crash) !== undefined;
  const running = programs.filter((program) => !hasEnded(program));
  return [
    connections.length === 0 ? 'No connection was refused.' : 'These connections have failed:',
    ...refusalLines(connections),
    ...startUpLines(programs.filter(hasEnded)),
    ...outputLines(running, (program) => {
      const isCalledByName = connections.some(({ to }) => to.startsWith(`${program.host}:`));
      return `${program.host} ${fateOf(program, isCalledByName)}`;
    }),
  ];
}

/** A heading for each program, and the end of its output. That is left out if another has printed the same, or a few copies are shown already. */
export function outputLines(programs: Programs, headingOf: (program: UnhealthyProgram) => string): string[] {
  const endOf = ({ stdout, stderr }: UnhealthyProgram) =>
    [stdout, stderr].flatMap((lines) => lines.slice(-lastLinesMax));
  return programs.flatMap((program, at) => {
    const [heading, output, earlier] = [headingOf(program), endOf(program), programs.slice(0, at)];
    if (output.length === 0) return `${heading}, and printed nothing.`;
    const twin = earlier.find((other) => endOf(other).join() === output.join());
    if (twin !== undefined) return `${heading}. Its output ends like that of ${twin.host}.`;
    if (earlier.filter(({ entry }) => entry === program.entry).length >= programsMax)
      return `${heading}. Its output is left out.`;
    return [`${heading}. Its output ends with:`, ...output.map((line) => `  │ ${printable(line)}`)];
  });
}

/**
 * What a program has printed and thrown, and the cure if the error is a known one, or else all that it has missed.
 * @param place where these can be set
 */
export function evidenceLines(program: UnhealthyProgram, place: string): string[] {
  const { stdout, stderr, crash = [], missed = [], unset = [], hasGivenUp } = program;
  const quoted = (title: string, lines: readonly string[]) =>
    lines.length === 0 ? [] : [title, ...lines.map((line) => `  │ ${printable(line)}`)];
  const output = [
    ...quoted('It printed:', [...stdout, ...stderr]),
    ...quoted('It crashed with:', hasGivenUp ? [] : crash),
  ];
  const cureIn = (lines: readonly string[]) => knownErrorLines(lines.join('\n'), program.hiddenAddons);
  const cure = cureIn(output);
  const isCause = cureIn(lastWordsOf(program)).length > 0;
  const mentioned = unset.filter(({ isMentioned }) => isMentioned);
  if (isCause) return [...output, ...cure, ...variableLines({ ...program, unset: mentioned }, place)];
  return [
    ...output,
    ...cure,
    ...missed.map(({ capability, instead }) =>
      printable(`It did not find ${capability}. If it needs that, ${instead}.`),
    ),
    ...variableLines(program, place),
  ];
}

function variableLines({ unset = [] }: UnhealthyProgram, place: string): string[] {
  const [named, others] = [true, false].map((wanted) =>
    printable(unset.flatMap(({ name, isMentioned }) => (isMentioned === wanted ? [name] : [])).join(', ')),
  );
  const rest = named
    ? `It also found no value for ${others}.`
    : `It found no value for ${others}. Set the variables that it needs in ${place}.`;
  return [
    ...(named
      ? [`It found no value for ${named}. Add ${named.includes(',') ? 'them' : 'it'} to ${place}.`]
      : []),
    ...(others ? [rest] : []),
  ];
}

/** `port 8080`, `port 8080 of 127.0.0.1`. */
const placeText = ({ port, address }: UnhealthyProgram['listened'][number]): string =>
  address === undefined ? `port ${port}` : `port ${port} of ${address}`;

function fateOf(
  { exitStatus, listened, needsNoPort, crash }: UnhealthyProgram,
  isCalledByName = true,
): string {
  if (exitStatus === undefined && crash !== undefined) return 'crashed';
  if (exitStatus === undefined) {
    if (listened.length === 0) return needsNoPort ? 'was running' : 'never listened on a port';
    const isLocal = listened.every(({ address = '' }) => address.startsWith('127.') || address === '::1');
    return `listened on ${listened.map(placeText).join(' and ')}${isLocal && isCalledByName ? ', which other machines cannot reach by name (use 0.0.0.0)' : ''}`;
  }
  return `exited with status ${exitStatus}${listened.length === 0 && !needsNoPort ? ' before it listened on a port' : ''}`;
}
