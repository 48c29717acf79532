/** What the user must know about a test that has passed. */
import { engineLimits } from '../../reports/words/engines.ts';
import type { Outcome, Protocol } from '../engine/index.ts';
import type { Loaded } from '../sweep/load/load.ts';

const sharedVariablesText = ({ name }: Protocol): string =>
  `the protocol "${name}" was passed as a value, so variables outside its programs have survived every crash. ` +
  "To reset them on a crash, export the protocol from its own module and pass the path: protocol: './my-protocol.ts'";

/** What a pass does not show. */
export function warningsOfPass(
  { scenario, sharesVariables }: Loaded,
  outcomes: readonly Outcome[],
): string[] {
  const hasCrashed = outcomes.some(({ faults }) => (faults.kill ?? 0) + (faults.restart ?? 0) > 0);
  const limits = engineLimits(scenario).join('\n');
  return [
    ...(hasCrashed && sharesVariables ? [sharedVariablesText(sharesVariables)] : []),
    ...(limits === '' ? [] : [limits]),
  ];
}
