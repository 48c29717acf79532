/** Copies of what a program logs or reports. Values may come from another realm, where `instanceof` fails. */

/** This is deep enough for real data, and far from the end of the stack. */
const depthMax = 100;
const omitted = '…';

type CopyOf = (part: unknown) => unknown;

/** Nothing outside a class can read its private fields, so instances that differ only in those would look equal. */
export class HiddenFieldsError extends Error {
  constructor(className: unknown) {
    super(
      `a fact contains an instance of ${className || 'a class'}, whose private fields no check can compare; report plain data, or give the class a toJSON method`,
    );
  }
}

/** Facts and logs differ in how they read a field, and in what they make of objects that are more than data. */
interface Manner {
  read(value: object, name: string): unknown;
  /** Copies an instance of a class that is not built in, or an object with a `toJSON` or an iterator. */
  instance(value: object, copyOf: CopyOf): unknown;
  /** Stands in for an object that lies too deep, or that throws when it is read. */
  substitute(value: object): unknown;
}

/**
 * Copies a value that its program may go on changing. Lists, maps, sets and bytes keep their types, and an error becomes
 * its name, message and fields. An instance of any other class becomes its items, what its `toJSON` returns, or else its own fields.
 * A cycle is cut off with `…`. What cannot be copied is kept as it is, so that different values do not come to look equal.
 * @throws HiddenFieldsError if it would have to copy an instance by its fields, and some of those are private
 */
export const deepCopyOf = (value: unknown): unknown => copier(ofFacts)(value);

/**
 * Copies the fields of a log event. It calls no getter, iterator or `toJSON` of the program, and leaves none in the copy, because recording
 * a run must not change it. Only the traps of a proxy cannot be avoided.
 */
export function loggedFieldsOf(detail: object | undefined): Record<string, unknown> {
  try {
    return fieldsOf(detail ?? {}, ofLogs, copier(ofLogs));
  } catch {
    return {};
  }
}

const ofFacts: Manner = {
  read: Reflect.get,
  instance(value, copyOf) {
    // Reading an iterator would use it up.
    if (Symbol.iterator in value && !('next' in value)) return Array.from(value as Iterable<unknown>, copyOf);
    const json = 'toJSON' in value && typeof value.toJSON === 'function' ? value.toJSON() : value;
    if (json !== value) return copyOf(json);
    if (hasPrivateFields(value)) throw new HiddenFieldsError(classesOf(value)[0]);
    return Object.keys(value).length === 0 ? value : fieldsOf(value, ofFacts, copyOf);
  },
  substitute: (value) => value,
};

const ofLogs: Manner = {
  read(value, name) {
    const field = storedValue(value, name);
    return typeof field === 'function' ? omitted : field;
  },
  instance(value, copyOf) {
    const classes = classesOf(value);
    if (classes.includes('RegExp')) return RegExp.prototype.toString.call(value);
    return Object.keys(value).length === 0 ? `[${classes[0] || 'Object'}]` : fieldsOf(value, ofLogs, copyOf);
  },
  substitute: () => omitted,
};

/** Returns a function that copies values. It copies an object that they share only once. */
function copier(manner: Manner): CopyOf {
  const copies = new Map<object, unknown>();
  let depth = 0;
  const copyOf = (value: unknown): unknown => {
    if (typeof value !== 'object' || value === null) return value;
    if (copies.has(value)) return copies.get(value);
    if (depth === depthMax) return manner.substitute(value);
    copies.set(value, omitted);
    depth += 1;
    try {
      copies.set(value, rebuilt(value, manner, copyOf));
    } catch (error) {
      if (error instanceof HiddenFieldsError) throw error;
      copies.set(value, manner.substitute(value));
    }
    depth -= 1;
    return copies.get(value);
  };
  return copyOf;
}

/** An object of the same shape, with copies of its parts. */
function rebuilt(value: object, manner: Manner, copyOf: CopyOf): unknown {
  if (Array.isArray(value)) return Array.prototype.map.call(value, copyOf);
  if (isPlain(value)) return fieldsOf(value, manner, copyOf);
  // The `slice` of a Buffer shares its memory.
  if (ArrayBuffer.isView(value) && Symbol.iterator in value) return Uint8Array.prototype.slice.call(value);
  const tag = storedValue(value, Symbol.toStringTag);
  if (tag === 'Set') return new Set(Array.from(Set.prototype.values.call(value), copyOf));
  if (tag === 'Map')
    return new Map(
      Array.from(Map.prototype.entries.call(value), ([key, part]) => [copyOf(key), copyOf(part)]),
    );
  const classes = classesOf(value);
  if (classes.includes('Date')) {
    const ms = Date.prototype.getTime.call(value);
    return Number.isNaN(ms) ? null : Date.prototype.toISOString.call(value);
  }
  if (!classes.includes('Error')) return manner.instance(value, copyOf);
  const cause = Object.hasOwn(value, 'cause') ? ['cause'] : [];
  return fieldsOf(value, manner, copyOf, ['name', 'message', ...cause, ...Object.keys(value)]);
}

const fieldsOf = (value: object, { read }: Manner, copyOf: CopyOf, names = Object.keys(value)) =>
  Object.fromEntries(names.map((name) => [name, copyOf(read(value, name))]));

function isPlain(value: object): boolean {
  const prototype = Object.getPrototypeOf(value);
  const hasClass = prototype !== null && Object.getPrototypeOf(prototype) !== null;
  return !hasClass && !('toJSON' in value) && !(Symbol.iterator in value);
}

/** Reads an own or inherited property. It returns `…` instead of calling a getter. */
function storedValue(value: object | null, name: PropertyKey): unknown {
  if (value === null) return undefined;
  const property = Object.getOwnPropertyDescriptor(value, name);
  if (property === undefined) return storedValue(Object.getPrototypeOf(value), name);
  return 'value' in property ? property.value : omitted;
}

/** The name of the class of an object, followed by the names of those that it extends. */
function classesOf(value: object): unknown[] {
  const prototype = Object.getPrototypeOf(value);
  if (prototype === null) return [];
  const owner = storedValue(prototype, 'constructor');
  return [typeof owner === 'function' ? storedValue(owner, 'name') : undefined, ...classesOf(prototype)];
}

/** Only the source of a class shows its private fields. Private methods hold no data, so they do not count. */
function hasPrivateFields(value: object): boolean {
  const prototype = Object.getPrototypeOf(value);
  if (prototype === null) return false;
  const type = storedValue(prototype, 'constructor');
  const source = typeof type === 'function' ? Function.prototype.toString.call(type) : '';
  return /\bthis\.#[\w$]+(?![\w$(])/.test(source) || hasPrivateFields(prototype);
}
