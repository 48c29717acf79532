/** `process.env`: as in Node, everything that is stored in it becomes a string. */

export type ProcessEnvironment = Record<string, string | undefined>;

/** Variables that Node and common libraries ask for, and that no application needs in order to start. */
const incidental =
  /^(_|NODE|UNDICI|JEST|YARGS|ESBUILD|PG|NEXT|OTEL|TS|CI$|SHELL|ZSH|TERM|LC_|LANG|TZ$|TE?MP|USER$|DOTENV|ELECTRON|LAMBDA|LIBC$|ARM_)|PREBUILD|DEBUG|COLOR|PROXY|TEST|[a-z]/;

/** As in `env.PORT ?? 3000`. A default that is empty, or leads to localhost, may well be why a program fails. */
const readWithDefault =
  /\benv\.\w+\)?\s*(\?\?|\|\|)\s*(\d|true|false|["'](?![^"']*(localhost|127\.0\.0\.1))[^"'])/g;

/**
 * Tells the variables that concern an application from the many that its packages ask for.
 * @param sources the texts of its own files, if they are known
 */
export function relevantVariables(sources: readonly string[]): (name: string) => boolean {
  const named = new Set(
    sources.flatMap((text) => text.replace(readWithDefault, '').match(/\b[A-Z][A-Z\d_]+\b/g) ?? []),
  );
  return (name) => (sources.length === 0 ? !incidental.test(name) : named.has(name) && name !== 'USER');
}

/** @param note is told when a variable is read that is not set, and when one is set */
export function createEnvironment(
  initial: Readonly<ProcessEnvironment>,
  note?: (name: string, isSet: boolean) => void,
): ProcessEnvironment {
  const set = (variables: ProcessEnvironment, name: string | symbol, value: unknown): true => {
    const [key, text] = [`${name as string}`, `${value}`];
    if (key !== '') variables[key] = text;
    note?.(key, true);
    return true;
  };
  return new Proxy(
    { ...initial },
    {
      set,
      get(variables, name) {
        if (typeof name === 'string' && !(name in variables)) note?.(name, false);
        return variables[name as string];
      },
      defineProperty(variables, name, { get, set: setter, value, configurable, writable, enumerable }) {
        if (get !== undefined || setter !== undefined) {
          throw invalid("'process.env' does not accept an accessor(getter/setter) descriptor");
        }
        if (!(configurable && writable && enumerable)) {
          throw invalid(
            "'process.env' only accepts a configurable, writable, and enumerable data descriptor",
          );
        }
        return set(variables, name, value);
      },
      preventExtensions: () => false,
    },
  );
}

const invalid = (message: string) =>
  Object.assign(new TypeError(message), { code: 'ERR_INVALID_OBJECT_DEFINE_PROPERTY' });
