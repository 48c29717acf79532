/** What the page about the patterns of races quotes. The tests of those programs compare it with their code and their reports. */
import { readFileSync } from 'node:fs';
import { fencesOf } from './fences.ts';

interface Quotes {
  readonly bugs: readonly string[];
  readonly fixes: readonly string[];
  /** The beginning of the report. */
  readonly report: string;
}

const bodiesIn = (text: string, wanted: string): string[] =>
  fencesOf(text).flatMap(({ language, body }) => (language === wanted ? body : []));

/** By the heading of their section, in lower case. */
export const quotes: ReadonlyMap<string, Quotes> = new Map(
  readFileSync(new URL('../../docs/services/patterns.md', import.meta.url), 'utf8')
    .split(/^## /m)
    .slice(1)
    .map((section) => {
      const [bug = '', fix = ''] = section.split('**Fix:**');
      const heading = section.split('\n')[0]!.toLowerCase();
      return [
        heading,
        { bugs: bodiesIn(bug, 'js'), fixes: bodiesIn(fix, 'js'), report: bodiesIn(bug, 'text')[0]! },
      ];
    }),
);

/** The code of a section that is not in the files from which it claims to be. */
export function misquoted(heading: string, files: Record<'bugs' | 'fixes', readonly string[]>): string[] {
  return (['bugs', 'fixes'] as const).flatMap((kind) => {
    const source = files[kind].map((file) => readFileSync(file, 'utf8').replace(/^export /gm, '')).join('');
    return quotes.get(heading)![kind].filter((code) => !source.includes(code));
  });
}
