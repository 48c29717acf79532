import {
  isGood,
  plainPalette,
  printable,
  type Report,
  type Reporter,
  type Result,
  reporters,
  type Style,
  statusOf,
  withoutLineBreaks,
} from '../../../reports/index.ts';
import { version } from '../../platform/installation.ts';
import { masked } from '../../programs/secrets/secrets.ts';
import type { Loaded } from '../../sweep/load/load.ts';
import { ScenarioNames } from '../../sweep/load/scenario-names.ts';
import type { LoadedResult } from '../../sweep/pages/page.ts';
import { pageDefault, reporting } from '../arguments.ts';
import type { OptionSpec, ParsedArgs } from '../command.ts';
import { writeInto } from '../write.ts';
import { withLocations, withWorkspacePaths } from './location.ts';
import type { Terminal } from './terminal.ts';

/** Written to a file, never printed. */
const html = { name: 'html', about: `an HTML report, written to ${pageDefault}` };
export const allReporters = [...reporters.values(), html];
const names = allReporters.map(({ name }) => name);

/** The options of all commands with reporters. */
export const outputOptions: Readonly<Record<string, OptionSpec>> = {
  reporter: {
    value: 'NAME[:PATH]',
    about: `What to print, or to write to a file: ${names.join(', ')}. See skerry list reporters`,
    example: 'junit:report.xml',
    suggestions: names,
    repeatable: true,
  },
};

/** Prints results as they arrive; `end` prints the summary and writes the files. */
export class ResultPrinter {
  readonly #terminal: Terminal;
  readonly #printed: readonly Reporter[];
  readonly #files: readonly {
    readonly reporter: Reporter;
    readonly path: string;
    readonly parts: string[];
  }[];
  readonly #names = new ScenarioNames();
  readonly #nameWidth: number;
  readonly #isBrief: boolean;
  readonly #results: Result[] = [];
  /** The results, with the line breaks in their data escaped. */
  readonly #shown: Result[] = [];
  /** The path of the page, if one was asked for, and what it shows. */
  readonly #page: string | undefined;
  readonly #pageResults: LoadedResult[] = [];
  readonly #startMs = performance.now();

  /** @throws UsageError there is no such reporter */
  constructor(given: ParsedArgs, terminal: Terminal, scenarios: readonly Pick<Loaded, 'name' | 'file'>[]) {
    const chosen = reporting(given.list('reporter'), names);
    this.#page = chosen.files.find(({ reporter }) => reporter === html.name)?.path;
    this.#terminal = terminal;
    this.#printed = chosen.printed.map((name) => reporters.get(name)!);
    this.#files = chosen.files
      .filter(({ reporter }) => reporter !== html.name)
      .map(({ reporter, path }) => ({
        reporter: reporters.get(reporter)!,
        path,
        parts: [],
      }));
    this.#nameWidth = Math.max(0, ...scenarios.map((loaded) => this.#names.headingOf(loaded).length));
    this.#isBrief = scenarios.length > 1;
  }

  /** Whether a page will be written: then `result` needs the scenario as it was loaded. */
  get hasPage(): boolean {
    return this.#page !== undefined;
  }

  /** All results so far. */
  get results(): readonly Result[] {
    return this.#results;
  }

  /** Where the JSON report will be written, if anywhere. */
  get jsonPath(): string | undefined {
    return this.#files.find(({ reporter }) => reporter.name === 'json')?.path;
  }

  result(found: Result, loaded?: Loaded): void {
    // Reporters cut, wrap and escape texts, after which a secret is harder to recognise.
    const result = masked(found);
    const { scenario: name, file } = result.sweep;
    const shown = withoutLineBreaks({
      ...result,
      sweep: { ...result.sweep, scenario: this.#names.headingOf({ name, file }) },
    });
    this.#tell((reporter, style) => {
      const reported = reporter.isForPrograms ? result : shown;
      return reporter.result?.(reporter.name === 'github' ? withLocations(reported) : reported, style) ?? '';
    });
    if (this.hasPage && loaded !== undefined) this.#pageResults.push({ loaded, result });
    const shorten = isGood(statusOf(result)) ? withoutLongRuns : (whole: Result) => whole;
    this.#results.push(shorten(found));
    this.#shown.push(shorten(shown));
  }

  /**
   * @param page makes the HTML page. Default: an overview of all results
   * @throws UsageError a file cannot be written
   */
  async end(
    about: Partial<Pick<Report, 'isMerged' | 'wallMs' | 'absent' | 'interruption'>> = {},
    page = async () => (await import('../../sweep/pages/page.ts')).sweepPage(this.#pageResults),
  ): Promise<readonly Result[]> {
    const report: Report = {
      version: version(),
      results: masked(this.#results),
      wallMs: performance.now() - this.#startMs,
      ...masked(about),
    };
    const shown = { ...report, results: this.#shown };
    this.#tell((reporter, style) => {
      const reported = reporter.isForPrograms ? report : shown;
      return reporter.end(reporter.name === 'github' ? withWorkspacePaths(reported) : reported, style);
    });
    // A file that cannot be written must not cost the others.
    const errors: unknown[] = [];
    for (const { path, parts, reporter } of this.#files) {
      const text = reporter.lines ? printedLines(reporter.lines(report)) : `${parts.join('\n')}\n`;
      await writeInto(path, text, 'the report').catch((error) => errors.push(error));
    }
    await this.writePage(page).catch((error) => errors.push(error));
    for (const error of errors.slice(0, -1)) this.#terminal.say(`error: ${(error as Error).message}`);
    if (errors.length > 0) throw errors.at(-1);
    return this.#results;
  }

  /** Writes the HTML page, if one was asked for. */
  async writePage(page: () => Promise<string>): Promise<void> {
    if (this.#page === undefined) return;
    await writeInto(this.#page, await page(), 'the report');
    this.#terminal.say(`page: ${this.#page}`);
  }

  /** Passes each reporter's text on to its destination. File reporters that have `lines` are skipped; `end` writes those. */
  #tell(text: (reporter: Reporter, style: Style) => string): void {
    const { palette, columns, isAscii } = this.#terminal;
    const style: Style = {
      palette,
      nameWidth: this.#nameWidth,
      isBrief: this.#isBrief,
      isAscii,
      ...(columns !== undefined && { columns }),
    };
    for (const reporter of this.#printed) {
      const part = text(reporter, style);
      if (part !== '') this.#terminal.printText(part);
    }
    for (const { reporter, parts } of this.#files) {
      if (reporter.lines !== undefined) continue;
      const part = text(reporter, {
        palette: plainPalette,
        nameWidth: this.#nameWidth,
        isBrief: this.#isBrief,
      });
      if (part !== '') parts.push(printable(part));
    }
  }
}

function* printedLines(lines: Iterable<string>): Iterable<string> {
  for (const line of lines) yield `${printable(line)}\n`;
}

/** Drops the recorded runs of findings that were not shrunk, which would fill the memory during a long command. */
const withoutLongRuns = (result: Result): Result => ({
  ...result,
  findings: result.findings.map(({ run, ...finding }) =>
    finding.shrunk === undefined ? finding : { ...finding, ...(run && { run }) },
  ),
});
