/** The notation of `env`. Unlike in a shell or a Compose file, no variable is filled in, because a run must not depend on its computer. */
import * as z from 'zod';
import { report } from '../notation/issues.ts';

/** `${NAME}` or `${NAME:-default}`. A second `$` before it says that it is meant literally. */
const reference = /(\$?)(\$\{[A-Z_][A-Z\d_]*(?::?[-?][^}]*)?\})/g;

export const variables = z
  .record(z.string(), z.union([z.string(), z.number(), z.boolean()]))
  .superRefine((env, context) => {
    for (const [name, value] of Object.entries(env)) {
      const [text] = [...String(value).matchAll(reference)].find(([, dollar]) => dollar === '') ?? [];
      if (text === undefined) continue;
      const message = `skerry does not fill in ${text}, because a run must not depend on your shell`;
      const hint = `write a value for tests, or let the program read an env file; for this very text, write $${text}`;
      report(context, { code: 'invalid-value', expected: ['text'], message, hint }, [name]);
    }
  });

type Variables = Readonly<Record<string, string>>;

const replaced = (env: z.output<typeof variables>, replacement: string): Variables =>
  Object.fromEntries(
    Object.entries(env).map(([name, value]) => [name, String(value).replace(reference, replacement)]),
  );

export const readVariables = (env: z.output<typeof variables>): Variables => replaced(env, '$2');

export const writeVariables = (env: Variables): Variables => replaced(env, '$1$$$2');
