/** Reads JSON reports of any size. */

import { constants } from 'node:buffer';
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import type { JsonReport } from '../../../reports/index.ts';
import { decodedStream, readText } from '../../platform/text.ts';
import { unmasked } from '../../programs/secrets/secrets.ts';
import { SpillFile } from './spill-file.ts';

/** Parsing a string takes much more memory than its length. */
const stringMaxDefault = 50_000_000;

/**
 * @param stringMax longer files are read line by line
 * @returns unchecked: the file may contain anything
 * @throws SyntaxError it is not JSON; or the system's error if it cannot be read
 */
export async function readReport(
  path: string,
  stringMax = stringMaxDefault,
): Promise<Partial<JsonReport> | null> {
  const { size } = await stat(path);
  const whole = async () => unmasked(JSON.parse(await readText(path)), '.');
  if (size <= stringMax) return whole();
  return byLine(path).catch((error) => {
    // Another program may have changed the layout.
    if (size <= constants.MAX_STRING_LENGTH) return whole();
    throw error;
  });
}

/** Relies on the layout of `reports/formats/json.ts`: every entry of a list is a line that begins with four spaces. */
async function byLine(path: string): Promise<Partial<JsonReport>> {
  const report: Record<string, unknown> = {};
  const spillFile = new SpillFile();
  let list: object[] = [];
  let last = '';
  for await (const line of createInterface({ input: decodedStream(createReadStream(path)) })) {
    last = line;
    if (line.startsWith('    ')) {
      const entry: object = unmasked(JSON.parse(line.replace(/,$/, '')), '.');
      list.push(list === report.results ? spillFile.add(entry) : entry);
      continue;
    }
    const [, name, value = ''] = /^ {2}"(\w+)": (.*?),?$/.exec(line) ?? [];
    if (name === undefined) continue;
    if (value === '[') list = [];
    report[name] = value === '[' ? list : JSON.parse(value);
  }
  if (last !== '}') throw new SyntaxError('it was cut off');
  return report;
}
