/** The `console` of users' protocols. A sweep repeats runs many times, so what machines print goes into the trace of their run. */
import { Console } from 'node:console';
import { unguarded } from './guards.ts';

/** Returns false if no machine is running. `text` is only called if the run is recorded. */
export type Print = (text: () => string) => boolean;

const methods = ['log', 'info', 'warn', 'error', 'debug', 'trace', 'dir', 'table'] as const;
type Method = (typeof methods)[number];

let print: Print | undefined;

/** Sets the function that takes what is printed during the quantum of events that begins now. */
export function onPrint(next: Print | undefined): void {
  print = next;
}

/** The `console` of protocols. Outside the turns of machines, it behaves like the real one. */
export function createConsole(): object {
  const guarded = Object.create(globalThis.console);
  for (const [method, replacement] of replacements) guarded[method] = replacement;
  return guarded;
}

const replacements = methods.map((method) => [method, (...args: unknown[]) => write(method, args)] as const);

function write(method: Method, args: readonly unknown[]): void {
  const isTaken = print?.(() => unguarded(() => formatted(method, args)));
  if (!isTaken) Reflect.apply(globalThis.console[method], globalThis.console, args);
}

function formatted(method: Method, args: readonly unknown[]): string {
  const parts: string[] = [];
  const stdout = { write: (text: string) => parts.push(text) } as unknown as NodeJS.WritableStream;
  const collector = new Console({ stdout, ignoreErrors: false, colorMode: false });
  Reflect.apply(collector[method], collector, args);
  return parts.join('').replace(/\n$/, '');
}
