/** `process.env`: as in Node, everything that is stored in it becomes a string. */

export type ProcessEnvironment = Record<string, string | undefined>;

export function createEnvironment(initial: Readonly<ProcessEnvironment>): ProcessEnvironment {
  const set = (variables: ProcessEnvironment, name: string | symbol, value: unknown): true => {
    const [key, text] = [`${name as string}`, `${value}`];
    if (key !== '') variables[key] = text;
    return true;
  };
  return new Proxy(
    { ...initial },
    {
      set,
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
