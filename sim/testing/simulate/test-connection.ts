/** A stream as the body of a test uses it: with promises, which settle in turns of its own machine. */
import type { TestConnection } from './types.ts';

/** @param run runs a task in a turn of the machine with the stream */
export function connectionOn(
  stream: NodeJS.ReadWriteStream,
  run: <T>(task: () => T | Promise<T>) => Promise<T>,
): TestConnection {
  const arrived: (string | null)[] = [];
  let failure: { readonly error: unknown } | undefined;
  let wake = () => {};
  const add = (text: string | null) => {
    arrived.push(text);
    wake();
  };
  stream.setEncoding('utf8');
  stream.on('data', (text: string) => add(text));
  stream.on('end', () => add(null));
  stream.on('error', (error) => {
    failure = { error };
    wake();
  });
  const check = () => {
    if (failure !== undefined) throw failure.error;
  };
  return {
    write: (data) =>
      run(() => {
        check();
        stream.write(data);
      }),
    read: () =>
      run(async () => {
        while (arrived.length === 0) {
          check();
          await new Promise<void>((resolve) => {
            wake = resolve;
          });
        }
        return arrived[0] === null ? null : arrived.shift()!;
      }),
    end: () => run(() => void stream.end()),
  };
}
