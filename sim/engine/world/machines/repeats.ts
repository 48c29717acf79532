/** Tells whether a fact that is reported as a function still has its last value, which it does after most turns. */

/** Stands for a value that may change without notice, such as a `Map`. It equals nothing. */
const opaque = Symbol('opaque');

/** The fields of a plain object, in the order in which they were found. */
class Fields {
  readonly names: string[] = [];
  readonly values: unknown[] = [];
}

/** A fact, the object or list in one of its fields, and the objects in such a list. Deeper values count as changed. */
const depthMax = 3;

/**
 * Copies as much of a value as `isRepeated` needs.
 * @param keepsItems whether the items of its lists never change, so that they can be compared by identity
 */
export function imageOf(value: unknown, keepsItems: boolean, depth = 0): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (depth === depthMax) return opaque;
  if (Array.isArray(value))
    return keepsItems ? value.slice() : value.map((item) => imageOf(item, false, depth + 1));
  // The objects of a program come from another realm, and so have another `Object.prototype`.
  if (Object.getPrototypeOf(Object.getPrototypeOf(value) ?? value) !== null) return opaque;
  const fields = new Fields();
  for (const name in value) {
    fields.names.push(name);
    fields.values.push(imageOf(value[name as keyof object], keepsItems, depth + 1));
  }
  return fields;
}

/** Whether a value is certain to equal the one of which `image` was made. */
export function isRepeated(value: unknown, image: unknown): boolean {
  if (value === image) return true;
  if (typeof value !== 'object' || value === null) return false;
  if (Array.isArray(image)) {
    if (!Array.isArray(value) || value.length !== image.length) return false;
    for (let at = 0; at < image.length; at++)
      if (value[at] !== image[at] && !(image[at] instanceof Fields && isRepeated(value[at], image[at])))
        return false;
    return true;
  }
  if (!(image instanceof Fields) || Symbol.iterator in value) return false;
  const { names, values } = image;
  let at = 0;
  for (const name in value) {
    const field = value[name as keyof object];
    if (name !== names[at] || (field !== values[at] && !isRepeated(field, values[at]))) return false;
    at++;
  }
  return at === names.length;
}
