/**
 * Turns the bytes of the files that users save into text. A byte-order mark says whether they are UTF-8, UTF-16 LE or UTF-16 BE, and is
 * not part of the text. Without one they are UTF-8. Invalid bytes become U+FFFD.
 */
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { pipeline, type Readable } from 'node:stream';
import { DecodeStream, decodeBuffer } from 'encoding-sniffer';

/** The library looks at three bytes, which hold any byte-order mark and none of the declarations of HTML that it also knows. */
const sniffing = { defaultEncoding: 'utf-8', maxBytes: 3 };

/** The text with its line endings as they are. */
export const decoded = (bytes: Buffer): string => decodeBuffer(bytes, sniffing);

/** Like `decoded`, in pieces. Reading the result throws the errors of `bytes`. */
export const decodedStream = (bytes: AsyncIterable<Buffer>): Readable =>
  pipeline(bytes, new DecodeStream(sniffing), () => {});

/** The text, in which every line ends with `\n`. */
export const textFrom = (bytes: Buffer): string => decoded(bytes).replace(/\r\n?/g, '\n');

/**
 * The text of a file, in which every line ends with `\n`.
 * @throws the system's error if the file cannot be read
 */
export const readText = async (file: string): Promise<string> => textFrom(await readFile(file));

/** Like `readText`. */
export const readTextSync = (file: string): string => textFrom(readFileSync(file));
