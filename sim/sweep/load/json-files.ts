/** Tells scenarios in JSON from the JSON files that skerry writes. */
import { statSync } from 'node:fs';
import { isMap } from '../../check/plain.ts';
import { readTextSync } from '../../platform/text.ts';

/** Every scenario has one of these keys. */
const scenarioKeys = ['protocol', 'machines', 'extends'];
/** Far more than a scenario may have, so that a report of any size is never read only to find out what it is. */
const bytesMax = 8 << 20;

/** Whether a file ends in `.json` and holds no scenario, so that it can only be a failure file or a report. */
export const isResultFile = (file: string): boolean => /\.json$/i.test(file) && !holdsScenario(file);

function holdsScenario(file: string): boolean {
  const keys = keysIn(file);
  return !keys.includes('tool') && scenarioKeys.some((key) => keys.includes(key));
}

/** The keys at the top of a file, or all of them if it is malformed. None if it cannot be read, which its reader reports. */
function keysIn(file: string): string[] {
  let text = '';
  try {
    const found = statSync(file);
    if (found.isFile() && found.size <= bytesMax) text = readTextSync(file);
    const value: unknown = JSON.parse(text);
    return isMap(value) ? Object.keys(value) : [];
  } catch {
    return [...text.matchAll(/\b(\w{1,20})["']?\s*:/g)].map(([, key]) => key!);
  }
}
