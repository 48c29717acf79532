/** Reads lessons: Markdown files next to their scenarios. docs/guides/teaching.md describes the format. */
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { Marked, type Token, type Tokens } from 'marked';
import { parse, YAMLError } from 'yaml';
import type { z } from 'zod';
import type {
  Challenge,
  Html,
  Lesson,
  LessonStep,
  Prediction,
} from '../../../../reports/page/lesson/lesson.ts';
import type { Problem } from '../../../engine/index.ts';
import { formatPath } from '../../../engine/scenario/problem.ts';
import { readText } from '../../../platform/text.ts';
import { type Loaded, loadScenario } from '../../load/load.ts';
import { setupOf } from '../page.ts';
import { challengeBlock, stepBlock } from './lesson-blocks.ts';

export interface LoadedLesson {
  readonly lesson: Lesson;
  /** The scenarios of the lesson's setups. */
  readonly scenarios: readonly Loaded[];
}

export class LessonError extends Error {
  readonly problems: readonly Problem[];

  constructor(problems: readonly Problem[]) {
    super(problems[0]?.message);
    this.problems = problems;
  }
}

/** What follows a heading. */
interface Section {
  readonly title: string;
  readonly line: number;
  readonly tokens: Token[];
}

const markdown = new Marked({
  // Pages are passed around, so a lesson cannot bring markup of its own.
  renderer: { html: ({ text }) => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;') },
});
const htmlOf = (tokens: readonly Token[]): Html => markdown.parser([...tokens]);
const isBlock = (token: Token): token is Tokens.Code => token.type === 'code' && token.lang === 'yaml';
const isChoice = (token: Token): token is Tokens.List =>
  token.type === 'list' && (token as Tokens.List).items.every(({ task }) => task);

/** @throws LessonError the file, or one of its scenarios, has a mistake */
export async function loadLesson(file: string): Promise<LoadedLesson> {
  const text = await readText(file).catch(({ code }: NodeJS.ErrnoException) => {
    const message = code === 'ENOENT' ? 'there is no such file' : `it cannot be read (${code})`;
    throw new LessonError([{ file, code: 'unreadable', message }]);
  });
  return new LessonReader(file).read(sectionsOf(text));
}

function sectionsOf(text: string): Section[] {
  const sections: Section[] = [];
  let line = 1;
  for (const token of markdown.lexer(text)) {
    if (token.type === 'heading' && token.depth <= 2) sections.push({ title: token.text, line, tokens: [] });
    else sections.at(-1)?.tokens.push(token);
    line += token.raw.split('\n').length - 1;
  }
  return sections;
}

class LessonReader {
  readonly #file: string;
  readonly #scenarios: Loaded[] = [];

  constructor(file: string) {
    this.#file = file;
  }

  async read(sections: readonly Section[]): Promise<LoadedLesson> {
    const [head, question, ...rest] = sections;
    const last = rest.pop();
    if (head === undefined || question === undefined || last === undefined || rest.length === 0) {
      const hint =
        'write a # title, followed by ## sections for a question, at least one step, and a challenge';
      throw this.#mistake(1, 'the lesson has too few sections', hint);
    }
    const prediction = this.#prediction(question);
    const steps: LessonStep[] = [];
    for (const section of rest) steps.push(await this.#step(section, steps.at(-1)));
    const challenge = await this.#challenge(last);
    const name = basename(this.#file, '.md');
    const setups = this.#scenarios.map((loaded) => ({ ...setupOf(loaded), name }));
    const lesson = {
      name,
      title: head.title,
      intro: htmlOf(head.tokens),
      prediction,
      steps,
      challenge,
      setups,
    };
    return { lesson, scenarios: this.#scenarios };
  }

  #prediction({ title, line, tokens }: Section): Prediction {
    const list = tokens.find(isChoice);
    if (list === undefined || !list.items.some(({ checked }) => checked)) {
      const hint = 'list the options as "- [ ] wrong" and "- [x] right"';
      throw this.#mistake(line, 'the question has no option that is marked as correct', hint);
    }
    return {
      question: title,
      options: list.items.map(({ text, checked }) => ({
        html: markdown.parseInline(text, { async: false }),
        isRight: checked === true,
      })),
      answer: htmlOf(tokens.filter((token) => token !== list)),
    };
  }

  async #step(section: Section, before: LessonStep | undefined): Promise<LessonStep> {
    const { scenario, set, ...cues } = this.#block(section, stepBlock, 'until: { event: leader elected }');
    const continues = before !== undefined && scenario === undefined && set === undefined;
    return {
      title: section.title,
      html: htmlOf(section.tokens.filter((token) => !isBlock(token))),
      setup: continues ? before.setup : await this.#load(section, scenario, set),
      ...cues,
    };
  }

  async #challenge(section: Section): Promise<Challenge> {
    const { scenario, set, faults, ...rules } = this.#block(
      section,
      challengeBlock,
      'goal, faults and solution',
    );
    const { title, tokens } = section;
    const at = tokens.findIndex(isBlock);
    const task = tokens.slice(0, at);
    return {
      title,
      html: htmlOf(task.filter(({ type }) => type !== 'blockquote')),
      hint: htmlOf(task.flatMap((token) => (token.type === 'blockquote' ? (token.tokens ?? []) : []))),
      success: htmlOf(tokens.slice(at + 1)),
      setup: await this.#load(section, scenario, set),
      faultsMax: faults,
      ...rules,
    };
  }

  #block<T>({ title, line, tokens }: Section, schema: z.ZodType<T>, example: string): T {
    const block = tokens.find(isBlock);
    if (block === undefined)
      throw this.#mistake(line, `"${title}" has no yaml block`, `add one with ${example}`);
    try {
      const { data, error } = schema.safeParse(parse(block.text));
      if (error === undefined) return data;
      const [{ path, message }] = error.issues as [z.core.$ZodIssue];
      const place = path.length === 0 ? '' : ` at ${formatPath(path as (string | number)[])}`;
      throw this.#mistake(line, `the yaml block of "${title}" is wrong${place}`, message);
    } catch (error) {
      if (!(error instanceof YAMLError)) throw error;
      throw this.#mistake(line, `the block of "${title}" is not YAML`, error.message.split('\n')[0]!);
    }
  }

  /** Returns the place of the new setup. */
  async #load({ line }: Section, scenario: string | undefined, set: readonly string[] = []): Promise<number> {
    const file =
      scenario === undefined ? this.#file.replace(/\.md$/, '.yaml') : join(dirname(this.#file), scenario);
    if (!existsSync(file))
      throw this.#mistake(
        line,
        `there is no scenario ${file}`,
        'create that file, or choose another one with the "scenario" key',
      );
    const loading = await loadScenario([], file, { set });
    if (!loading.ok) throw new LessonError(loading.problems);
    return this.#scenarios.push(loading.loaded) - 1;
  }

  #mistake(line: number, message: string, hint: string): LessonError {
    return new LessonError([{ file: this.#file, line, column: 1, code: 'invalid-file', message, hint }]);
  }
}
