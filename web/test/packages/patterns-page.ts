/** What the page about the patterns of races quotes. The tests of those programs compare it with their code and their reports. */
import { readFileSync } from 'node:fs';
import { fencesOf } from '../../../test/reports/fences.ts';

interface Quotes {
  readonly fixes: readonly string[];
  /** The beginning of the report. */
  readonly report: string;
}

const bodiesIn = (text: string, wanted: string): string[] =>
  fencesOf(text).flatMap(({ language, body }) => (language === wanted ? body : []));

/** By the heading of their section, in lower case. */
export const quotes: ReadonlyMap<string, Quotes> = new Map(
  readFileSync(new URL('../../docs/patterns.md', import.meta.url), 'utf8')
    .split(/^## /m)
    .slice(1)
    .map((section) => {
      const [bug = '', fix = ''] = section.split('**Fix:**');
      const heading = section.split('\n')[0]!.toLowerCase();
      return [heading, { fixes: bodiesIn(fix, 'js'), report: bodiesIn(bug, 'text')[0]! }];
    }),
);

/** The fixes of a section that are not in the files from which they claim to be. */
export function misquoted(heading: string, files: readonly string[]): string[] {
  const source = files.map((file) => readFileSync(file, 'utf8').replace(/^export /gm, '')).join('');
  return quotes.get(heading)!.fixes.filter((code) => !source.includes(code));
}
