/** All formats, and how to recognize them. */
import type { FileHead, Format } from './format.ts';
import { jepsenEdn } from './jepsen-edn.ts';
import { jsonLines } from './json-lines.ts';
import { maelstrom } from './maelstrom.ts';
import { porcupineEtcd } from './porcupine-etcd.ts';
import { porcupineKv } from './porcupine-kv.ts';

/** By name; more special formats come first. */
export const formats: ReadonlyMap<string, Format> = new Map(
  [jsonLines, porcupineEtcd, porcupineKv, maelstrom, jepsenEdn].map((format) => [format.name, format]),
);

const linesMax = 100;

export function headOf(text: string, isMaelstrom = false): FileHead {
  const lines: string[] = [];
  for (const line of text.split('\n', linesMax * 4)) {
    if (line.trim() !== '' && !/^\s*;/.test(line)) lines.push(line);
    if (lines.length === linesMax) break;
  }
  return { lines, isMaelstrom };
}

/** The format of a file with this beginning; undefined if it is not recognized. */
export function detected(head: FileHead): Format | undefined {
  return [...formats.values()].find((format) => format.looksLike(head));
}
