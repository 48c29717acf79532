/** Tells the race finder's violations from all others. */

import type { Violation } from '../sim/check/verdict.ts';
import type { EndStateEvidence } from './end-states.ts';
import type { SerialEvidence } from './evidence.ts';

type WebEvidence = SerialEvidence | EndStateEvidence;

/** Undefined if the race finder has not reported the violation. */
export const webEvidenceOf = ({ evidence }: Pick<Violation, 'evidence'>): WebEvidence | undefined =>
  evidence?.type.startsWith('web/') ? (evidence as WebEvidence) : undefined;

export function serialEvidenceOf(violation: Pick<Violation, 'evidence'>): SerialEvidence | undefined {
  const evidence = webEvidenceOf(violation);
  return evidence?.type === 'web/serial' ? evidence : undefined;
}
