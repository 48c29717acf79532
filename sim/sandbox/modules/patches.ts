/** Lets a process wrap functions that a package does not export. Lines and the source of each function stay as they are. */

/** The global symbol under which a realm may offer its wrappers. */
export const wrappersKey = Symbol.for('skerry.wrappers');

export function patched(file: string, code: string): string {
  if (!/node_modules[/\\]bcryptjs[/\\]/.test(file)) return code;
  return code.replace(/(?<=^ *)function (_crypt|random|randomBytes)\(/gm, (head, name) => {
    const wrapper = `globalThis[Symbol.for('${wrappersKey.description}')]?.${name === '_crypt' ? 'crypt' : 'salt'}`;
    // Each round reads the clock, which takes virtual time. A hash must take as long whether or not it is remembered.
    const clock = name === '_crypt' ? 'function Date() {} Date.now = () => 0; ' : '';
    return `${clock}${name} = ${wrapper}(${name}) ?? ${name}; ${head}`;
  });
}
