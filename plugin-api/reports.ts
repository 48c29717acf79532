/** What plug-ins may import of the words and layouts of reports. All of it also runs in a browser. */

export { counted, duration } from '../reports/numbers.ts';
export type { Palette } from '../reports/palette.ts';
export {
  type Remedy,
  type ReportPlugin,
  reportPlugins,
  type TablePart,
} from '../reports/plugin.ts';
export { cut, onOneLine } from '../reports/printable.ts';
export { withShortTokens } from '../reports/requests/table.ts';
export type { AcceptedFinding, ReportedFinding, Result } from '../reports/result.ts';
export { indented, type Style, wrapped } from '../reports/style.ts';
export { outdatedTestAdvice, waiver } from '../reports/terminal/advice.ts';
export { startUpLines } from '../reports/terminal/unhealthy.ts';
export type { Headline } from '../reports/words/anomalies/headline.ts';
export { answerText, invocationText } from '../reports/words/counterexample.ts';
export { neglectedText, replicasIn } from '../reports/words/covered.ts';
export { routesText } from '../reports/words/crashes.ts';
export { engineLimit } from '../reports/words/engines.ts';
export { listed } from '../reports/words/faults.ts';
export { insistsOnSsl, lastWordsOf, sslCure } from '../reports/words/known-errors.ts';
export { abridged, briefList } from '../reports/words/lists.ts';
export { missingFeatureLines } from '../reports/words/missing-features.ts';
export { reasonText } from '../reports/words/reasons.ts';
export { capitalized } from '../reports/words/sentences.ts';
export { briefly, outcomeText, queryText } from '../reports/words/statements.ts';
export { unsupportedText } from '../reports/words/unsupported.ts';
export { valueText } from '../reports/words/values.ts';
