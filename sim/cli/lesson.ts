/** `skerry lesson`: a course for beginners. Every lesson is a page for browsers. */
import { spawn } from 'node:child_process';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { wrapped } from '../../reports/index.ts';
import { course, type Lesson, showsFailure } from '../../scenarios/lessons/course.ts';
import { buildFinding } from '../index.ts';
import { writeWhole } from '../loader/whole-file.ts';
import { findFailingSeed, runFully } from '../runner/engine.ts';
import type { Loaded } from '../runner/load.ts';
import { coursePage, type LoadedFinding, lessonPage } from '../runner/page.ts';
import { WorkerPool } from '../runner/worker-pool.ts';
import { near, quoted, shellWord } from './arguments.ts';
import type { Command, ParsedArgs, Session } from './command.ts';
import { type ExitCode, exitCodes } from './exit.ts';
import { oneScenario } from './targets.ts';
import type { Terminal } from './terminal.ts';
import { fileTrouble, UsageError } from './usage-error.ts';

const names = course.map(({ name }) => name);

export const lesson: Command = {
  name: 'lesson',
  takes: '[number|name]',
  operands: async () => names,
  options: {
    open: { about: 'Open the page in a browser' },
    site: {
      value: 'DIR',
      about: 'Write all lessons to a folder, as a site that begins with index.html',
      example: 'public',
    },
  },
  examples: [
    ['skerry lesson', 'the questions, in their order'],
    ['skerry lesson 1 --open', 'the first lesson, in a browser'],
    ['skerry lesson --site public', 'a site for your students'],
  ],
  details:
    'Writes the page of a lesson to .skerry/lessons, and prints its path. Pages need no server and no network.',
  run: lessonCommand,
};

async function lessonCommand(given: ParsedArgs, session: Session): Promise<ExitCode> {
  given.atMost(1);
  const { terminal } = session;
  const [wanted] = given.positional;
  const site = given.text('site');
  if (wanted !== undefined && site !== undefined) {
    throw new UsageError('--site writes all lessons', `Leave out --site, or ${quoted(wanted)}.`);
  }
  if (site !== undefined) {
    await writeSite(site, session);
    return finish(join(site, 'index.html'), given, terminal);
  }
  if (wanted === undefined) {
    if (given.flag('open')) throw new UsageError('no lesson was named to open', 'skerry lesson 1 --open');
    printCourse(terminal);
    return exitCodes.ok;
  }
  const chosen = lessonNamed(wanted);
  const pool = new WorkerPool();
  try {
    const folder = join('.skerry', 'lessons');
    return await finish(await writeLesson(chosen, folder, pool), given, terminal);
  } finally {
    await pool.close();
  }
}

function printCourse({ palette, print, printText, columns }: Terminal): void {
  const width = Math.max(...names.map(({ length }) => length));
  const indent = width + 8;
  print(palette.strong('Distributed systems in one hour'));
  for (const [index, { name, question }] of course.entries()) {
    const number = String(index + 1).padStart(4);
    printText(`${number}  ${name.padEnd(width)}  ${wrapped(question, indent, indent, columns)}`);
  }
  print('');
  print(`To open the first one: ${palette.command('skerry lesson 1 --open')}`);
}

function lessonNamed(wanted: string): Lesson {
  const found = /^\d+$/.test(wanted)
    ? course[Number(wanted) - 1]
    : course.find(({ name }) => name === wanted.replace(/^lessons\//, ''));
  if (found !== undefined) return found;
  const hint = near(wanted, names) ?? `There are lessons 1 to ${course.length}. skerry lesson lists them.`;
  throw new UsageError(`there is no lesson ${quoted(wanted)}`, hint);
}

async function writeSite(folder: string, { terminal, signal }: Session): Promise<void> {
  const pool = new WorkerPool();
  try {
    for (const [index, chosen] of course.entries()) {
      if (signal.aborted) return;
      terminal.rewrite(terminal.sayPalette.faint(`lesson ${index + 1} of ${course.length}`));
      await writeLesson(chosen, folder, pool, course);
    }
    await write(folder, 'index', coursePage(course));
  } finally {
    terminal.rewrite('');
    await pool.close();
  }
}

/** Prints the path of a page that was written, and opens it if asked to. */
async function finish(path: string, given: ParsedArgs, terminal: Terminal): Promise<ExitCode> {
  terminal.print(path);
  if (!given.flag('open')) terminal.say('This is a page for your browser. With --open, it opens at once.');
  else if (!(await isOpened(path))) terminal.say('No browser could be started. Open the file yourself.');
  return exitCodes.ok;
}

async function writeLesson(
  chosen: Lesson,
  folder: string,
  pool: WorkerPool,
  site?: readonly Lesson[],
): Promise<string> {
  const target = `lessons/${chosen.name}`;
  const original = await oneScenario(target, [], 'shown');
  const changed = await oneScenario(target, chosen.change.set, 'shown');
  const failing = [original, changed].find(({ scenario }) => showsFailure(scenario));
  const seed = (failing && (await findFailingSeed(failing, { pool }))) ?? original.scenario.seeds[0] ?? '1';
  const runs = [await recorded(target, original, seed, pool), await recorded(target, changed, seed, pool)];
  const number = course.indexOf(chosen) + 1;
  return write(folder, chosen.name, await lessonPage({ ...chosen, number }, runs, site));
}

async function recorded(
  target: string,
  loaded: Loaded,
  seed: string,
  pool: WorkerPool,
): Promise<LoadedFinding> {
  const { scenario, catalogue, set = [] } = loaded;
  const outcome = await runFully(loaded, seed, { pool });
  const values = set.map((value) => ` --set ${shellWord(value)}`).join('');
  const replay = `skerry replay ${target} --seed ${seed}${values}`;
  const finding = { ...buildFinding(scenario, outcome, catalogue.checks), replay };
  // Sites are published, and need not name folders of this machine.
  return { loaded: { ...loaded, file: target }, finding };
}

async function write(folder: string, name: string, text: string): Promise<string> {
  const path = join(folder, `${name}.html`);
  try {
    await mkdir(folder, { recursive: true });
    await writeWhole(path, text);
  } catch (error) {
    throw new UsageError(`the page could not be written to ${path}: ${fileTrouble(error)}`);
  }
  return path;
}

/** Whether a program was started that opens the file. */
function isOpened(path: string): Promise<boolean> {
  const starters: Partial<Record<NodeJS.Platform, readonly [string, ...string[]]>> = {
    darwin: ['open'],
    win32: ['explorer'],
  };
  const [program, ...words] = starters[process.platform] ?? ['xdg-open'];
  const child = spawn(program, [...words, path], { stdio: 'ignore', detached: true });
  return new Promise((resolve) => {
    child.once('error', () => resolve(false));
    child.once('spawn', () => {
      child.unref();
      resolve(true);
    });
  });
}
