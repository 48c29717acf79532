/** `skerry play`: writes or serves pages on which a cluster can be watched and broken by hand, with or without a lesson. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { basename, parse, resolve, sep } from 'node:path';
import { type ReportedFinding, wrapped } from '../../reports/index.ts';
import type { CourseEntry } from '../../reports/page/lesson/lesson.ts';
import { catalogue } from '../../scenarios/catalogue.ts';
import { spelledAsKnown } from '../check/names/letter-case.ts';
import { nearest } from '../check/names/nearest.ts';
import { buildFinding } from '../engine/index.ts';
import { joinPath } from '../platform/paths.ts';
import { shellArguments, shellWord } from '../platform/shell.ts';
import { badScenarios, UsageError, unwritable } from '../platform/usage-error.ts';
import { writeWithFolder } from '../sandbox/modules/whole-file.ts';
import { type LiveSite, serve } from '../sweep/live/server.ts';
import { canBeLive, liveFailure, livePlayground } from '../sweep/live/sites.ts';
import { isProtocolModule } from '../sweep/load/drafts.ts';
import { isResultFile } from '../sweep/load/json-files.ts';
import { expectsFailure, type Loaded } from '../sweep/load/load.ts';
import { calmVariantOf, playgroundOf, playgroundOfModule } from '../sweep/load/playground.ts';
import { builtInFolder } from '../sweep/load/scenario-names.ts';
import { LessonError, type LoadedLesson, loadLesson } from '../sweep/pages/lessons/lesson-file.ts';
import { rehearse } from '../sweep/pages/lessons/rehearsal.ts';
import {
  browserSimulatorOf,
  coursePage,
  lessonPage,
  type PlayedRun,
  playedFailurePage,
  playgroundPage,
} from '../sweep/pages/page.ts';
import type { PageSimulator } from '../sweep/pages/page-simulator.ts';
import { runFully } from '../sweep/runner/one-run.ts';
import { reproduce, runOnce } from '../sweep/runner/reproduce.ts';
import { findFailingSeed } from '../sweep/runner/sweep.ts';
import { borrowedOrNew, type JobRunner } from '../sweep/runner/worker-pool.ts';
import { milliseconds, near, quoted } from './arguments.ts';
import type { Command, CommandContext, ParsedArgs } from './command.ts';
import { type ExitCode, exitCodes } from './exit.ts';
import { loadSubject, shrinkingVisibly, warnOfChanges } from './replay/failure.ts';
import { checkSeed } from './seed.ts';
import { oneScenario, scenarioNames, setOption } from './targets.ts';
import { parseShrinkCost, shrinkBudgetOption } from './terminal/shrinking.ts';
import type { Terminal } from './terminal/terminal.ts';

const builtInLessons = joinPath(builtInFolder, 'lessons');
const folderDefault = joinPath('.skerry', 'play');

export const play: Command = {
  name: 'play',
  takes: '[protocol | scenario | failure.json | lesson | folder of lessons]',
  operands: async () => ['lessons', ...catalogue.protocols.keys(), ...(await scenarioNames())],
  options: {
    seed: {
      value: 'S',
      about: 'Start with the run of this seed, including its random faults',
      example: '17',
    },
    set: setOption,
    site: {
      value: 'DIR',
      about: `Write the pages to this folder without opening a browser. Default: ${folderDefault}`,
      example: 'public',
    },
    budget: shrinkBudgetOption,
  },
  examples: [
    ['skerry play', 'list what you can play'],
    ['skerry play raft', 'a cluster of a built-in protocol'],
    ['skerry play my.yaml', 'your own cluster or protocol, at first without random faults'],
    ['skerry play .skerry/failures/my-17.json', 'a failure, from just before its first fault'],
    ['skerry play 1', 'the first lesson of the course'],
    ['skerry play lessons --site public', 'the course, as a site for your students'],
    ['skerry play my-lesson.md', 'your own lesson'],
  ],
  details: `Prints the path or the address of a page. When run in a terminal, it also opens the page in your browser. A protocol runs inside its page, \
which needs no server. Programs run in this command, which serves their page until you press Ctrl-C. With --site, they are only recorded.`,
  runsUntilStopped: true,
  run: playCommand,
};

/** What the command has made: a file, or a site that it must serve. */
type Playable = { readonly path: string } | { readonly site: LiveSite };

/** A command's arguments and surroundings, with the workers that a live page keeps using. */
interface Playing extends CommandContext {
  readonly given: ParsedArgs;
  readonly pool: JobRunner;
  readonly folder: string;
}

async function playCommand(given: ParsedArgs, context: CommandContext): Promise<ExitCode> {
  const { terminal, signal } = context;
  given.atMost(1);
  const [target] = given.positional;
  if (target === undefined) {
    await printOffers(terminal);
    return exitCodes.ok;
  }
  if (signal.aborted) return exitCodes.interrupted;
  const interrupted = once(signal, 'abort').then(() => undefined);
  const watchdogMs = milliseconds('budget event', given.text('budget event'));
  await using workers = borrowedOrNew(context.pool);
  const pool: JobRunner = { run: (loaded, batch) => workers.run(loaded, { ...batch, watchdogMs }) };
  const playing = { ...context, given, pool, folder: given.text('site') ?? folderDefault };
  const playable = await Promise.race([prepare(target, playing), interrupted]);
  terminal.rewrite('');
  if (playable === undefined) return exitCodes.interrupted;
  if ('path' in playable) {
    await show(playable.path, resolve(playable.path), playing);
    return exitCodes.ok;
  }
  const server = await serve(playable.site);
  await show(server.address, server.address, playing);
  terminal.say('The page is live while this command runs. Press Ctrl-C to stop it.');
  await interrupted;
  await server.close();
  return exitCodes.ok;
}

async function prepare(target: string, playing: Playing): Promise<Playable> {
  const { given, folder, pool } = playing;
  const path = await writeLessons(target, given, folder, pool);
  if (path !== undefined) return { path };
  // With a seed, a failure file counts as a scenario.
  const isFailure = isResultFile(target) && !given.flag('seed') && !given.flag('set');
  return (isFailure ? prepareFailure : preparePlayground)(target, playing);
}

/** Prints where a page is, and opens it if someone is watching. */
async function show(text: string, location: string, { terminal, given }: Playing): Promise<void> {
  terminal.print(text);
  const isOpen = terminal.isLive && !given.flag('site') && (await isOpened(location));
  if (!isOpen) terminal.say('Open this page in a browser.');
}

/** A site for a web server gets a recording instead. */
const needsServer = (simulator: PageSimulator, { loaded, seed }: PlayedRun, given: ParsedArgs): boolean =>
  'whyNotRunnable' in simulator && !given.flag('site') && canBeLive(loaded, seed);

async function printOffers({ palette, print, printText, columns }: Terminal): Promise<void> {
  const course = (await Promise.all((await lessonsIn(builtInLessons)).map(loadLesson))).map(entryOf);
  print(`${palette.strong('Lessons')}: ${palette.command('skerry play 1')}`);
  for (const [index, { title }] of course.entries()) print(`${String(index + 1).padStart(4)}  ${title}`);
  const presets = (await scenarioNames())
    .filter((name) => name.startsWith('presets/'))
    .map((name) => basename(name));
  print('');
  print(`${palette.strong('Presets')}: ${palette.command('skerry play presets/retry-storm')}`);
  printText(`  ${wrapped(presets.join(', '), 2, 2, columns)}`);
  print('');
  print(`${palette.strong('Any protocol or scenario')}: ${palette.command('skerry play raft')}`);
}

async function prepareFailure(target: string, playing: Playing): Promise<Playable> {
  const { given, folder, pool, terminal } = playing;
  const subject = await loadSubject(target, {}, playing);
  await warnOfChanges(subject, playing);
  const { loaded, ...reproduced } = await reproduce(subject, {
    shrunk: 'any',
    ...shrinkingVisibly(parseShrinkCost(given, 'budget'), pool, playing),
  });
  const finding = { ...reproduced.finding, replay: `skerry replay ${subject.words}` };
  if (finding.counterexample === undefined)
    terminal.say('This run no longer fails, so the page shows it without a story.');
  const run = { loaded, seed: finding.run!.seed, recorded: async () => finding };
  const simulator = await browserSimulatorOf([run]);
  if (needsServer(simulator, run, given) && finding.run!.outcome.record !== undefined)
    return { site: liveFailure(loaded, finding, pool) };
  return { path: await write(folder, parse(target).name, playedFailurePage(loaded, finding, simulator)) };
}

async function preparePlayground(target: string, playing: Playing): Promise<Playable> {
  const { given, folder, pool, terminal } = playing;
  const set = given.list('set');
  const loaded = await scenarioOf(target, set, playing);
  const sought = async () => (expectsFailure(loaded) ? findFailingSeed(loaded, { pool }) : undefined);
  const seed = checkSeed(given.text('seed')) ?? (await sought()) ?? loaded.scenario.seeds[0] ?? '1';
  const isModule = await isProtocolModule(loaded.file);
  const replay = isModule ? '' : `skerry replay ${shellArguments([target, '--seed', seed], set)}`;
  const asGiven = playedRun(loaded, seed, replay, pool);
  // Whoever names a seed, a known bug or a built-in scenario has come for its faults.
  const wantsFaults =
    given.flag('seed') ||
    expectsFailure(loaded) ||
    resolve(loaded.file).startsWith(builtInFolder + sep) ||
    catalogue.protocols.has(protocolName(target));
  const calm = wantsFaults ? undefined : calmVariantOf(loaded);
  // A seed may name a strategy, which would need faults.
  const runs = calm === undefined ? [asGiven] : [playedRun(calm, '1', '', pool), asGiven];
  terminal.rewrite(`starting ${loaded.name}`);
  const simulator = await browserSimulatorOf(runs);
  if (needsServer(simulator, asGiven, given)) return { site: await livePlayground(runs, pool) };
  return {
    path: await write(folder, loaded.name.replace(/\W+/g, '-'), await playgroundPage(runs, simulator)),
  };
}

/** @param replay the command that repeats the run, if there is one */
function playedRun(loaded: Loaded, seed: string, replay: string, pool: JobRunner): PlayedRun {
  let recorded: Promise<ReportedFinding> | undefined;
  const record = async () => {
    const outcome = await runOnce(loaded, seed, { pool });
    return { ...buildFinding(loaded.scenario, outcome, loaded.catalogue), replay };
  };
  return { loaded, seed, recorded: () => (recorded ??= record()) };
}

const protocolName = (target: string): string => spelledAsKnown(target, catalogue.protocols.keys());

async function scenarioOf(target: string, set: readonly string[], context: CommandContext): Promise<Loaded> {
  // Most protocols are called like the folder of their scenarios.
  const isFile = (await stat(target).catch(() => undefined))?.isFile() === true;
  if (!(isFile ? await isProtocolModule(target) : catalogue.protocols.has(protocolName(target)))) {
    await rejectMisnamed(target);
    return oneScenario(context.plugins, target, set, 'played');
  }
  const loading = await (isFile ? playgroundOfModule(target, set) : playgroundOf(protocolName(target), set));
  if (!loading.ok) throw badScenarios(loading.problems);
  return loading.loaded;
}

/** @throws UsageError the target is neither a path nor the name of something built in */
async function rejectMisnamed(target: string): Promise<void> {
  const scenarios = await scenarioNames();
  const topics = (await lessonsIn(builtInLessons)).map((file) => parse(file).name.replace(/^\d+-/, ''));
  const isFamily = !topics.includes(target) && scenarios.some((name) => name.startsWith(`${target}/`));
  if (
    target.includes('.') ||
    [target, `${target}.yaml`].some(existsSync) ||
    scenarios.includes(target) ||
    isFamily
  )
    return;
  const numbered = /^lessons?\W*0*(\d+)$/.exec(target)?.[1];
  const lesson = numbered ?? topics.indexOf(nearest(target, topics) ?? '') + 1;
  const others = scenarios.filter((name) => !name.startsWith('lessons/'));
  const hint = numbered ? undefined : near(target, ['lessons', ...catalogue.protocols.keys(), ...others]);
  throw new UsageError(
    `there is no protocol, scenario or lesson ${quoted(target)}`,
    hint,
    lesson === 0 ? 'skerry play lists the lessons and presets.' : `For the lesson: skerry play ${lesson}`,
  );
}

/** The Markdown files of a folder that have a scenario next to them, in the order of their names. */
async function lessonsIn(folder: string): Promise<string[]> {
  const names = await readdir(folder).catch((): string[] => []);
  const lessons = names.filter((name) => name.endsWith('.md') && names.includes(name.replace(/md$/, 'yaml')));
  return lessons.sort().map((name) => joinPath(folder, name));
}

/** The lessons that belong together, and which of them was named. */
async function lessonsNamed(target: string): Promise<{ files: string[]; place?: number; isBuiltIn?: true }> {
  if (target.endsWith('.md')) return { files: [target], place: 0 };
  if (existsSync(target)) return { files: await lessonsIn(target) };
  const files = await lessonsIn(builtInLessons);
  if (target === 'lessons') return { files, isBuiltIn: true };
  if (!/^\d+$/.test(target)) return { files: [] };
  if (files[Number(target) - 1] !== undefined) return { files, place: Number(target) - 1, isBuiltIn: true };
  throw new UsageError(
    `there is no lesson ${quoted(target)}`,
    `There are lessons 1 to ${files.length}. skerry play lists them.`,
  );
}

/** Returns the path of the page to begin with; undefined if the target is not a lesson. */
async function writeLessons(
  target: string,
  given: ParsedArgs,
  folder: string,
  pool?: JobRunner,
): Promise<string | undefined> {
  const { files, place, isBuiltIn } = await lessonsNamed(target);
  if (files.length === 0) return undefined;
  const needless = ['seed', 'set'].find((name) => given.flag(name));
  if (needless !== undefined)
    throw new UsageError(`--${needless} does not apply to lessons`, 'Change their scenarios instead.');
  const lessons: LoadedLesson[] = [];
  for (const file of files) lessons.push(await checkedLesson(file, isBuiltIn === true, pool));
  const course = files.length > 1 ? lessons.map(entryOf) : undefined;
  const paths: string[] = [];
  for (const [index, { lesson, scenarios }] of lessons.entries()) {
    const page = await lessonPage(lesson, scenarios, course);
    if (typeof page !== 'string')
      throw new UsageError(`${files[index]} cannot run in a browser: ${page.whyNotRunnable}`);
    paths.push(await write(folder, lesson.name, page));
  }
  const index = course && (await write(folder, 'index', coursePage(course)));
  return place === undefined ? (index ?? paths[0]) : paths[place];
}

/** @param isTested our own lessons are rehearsed by the tests */
async function checkedLesson(file: string, isTested: boolean, pool?: JobRunner): Promise<LoadedLesson> {
  const loaded = await loadLesson(file).catch((error: unknown) => {
    throw error instanceof LessonError ? badScenarios(error.problems) : error;
  });
  if (isTested) return loaded;
  await using workers = borrowedOrNew(pool);
  const mistakes = await rehearse(loaded, (variant, seed, controls) =>
    runFully(variant, seed, { ...controls, pool: workers }),
  );
  if (mistakes.length === 0) return loaded;
  const hint = `skerry play ${shellWord(loaded.scenarios[0]!.file)} shows the run, with every event`;
  throw badScenarios(mistakes.map((message) => ({ file, code: 'invalid-file', message, hint })));
}

const entryOf = ({ lesson: { name, title, prediction } }: LoadedLesson): CourseEntry => ({
  name,
  title,
  question: prediction.question,
});

async function write(folder: string, name: string, text: string): Promise<string> {
  const path = joinPath(folder, `${name}.html`);
  await writeWithFolder(path, text).catch(unwritable(path, 'the page'));
  return path;
}

/** Whether a program was started that opens a file or an address. */
function isOpened(location: string): Promise<boolean> {
  const starters: Partial<Record<NodeJS.Platform, readonly [string, ...string[]]>> = {
    darwin: ['open'],
    win32: ['explorer'],
  };
  const [program, ...words] = starters[process.platform] ?? ['xdg-open'];
  const child = spawn(program, [...words, location], { stdio: 'ignore', detached: true });
  return new Promise((resolve) => {
    child.once('error', () => resolve(false));
    child.once('spawn', () => {
      child.unref();
      resolve(true);
    });
  });
}
