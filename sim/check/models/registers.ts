/** Registers and maps: one value, or one value for each key. */
import { countWhile } from '../collections.ts';
import type { Operation } from '../history.ts';
import { canonical, same, show } from '../plain.ts';
import { answeredFalse, defineModel, illegal, type Model, unlike } from './model.ts';

type Action = 'read' | 'write' | 'delete' | 'cas';

const usage: Readonly<Record<Action, string>> = {
  read: 'no value; returns the stored value',
  write: 'the value to store; the answer is ignored',
  delete: 'no value; stores null',
  cas: '[from, to]; returns false if `from` was not stored, anything else if `to` replaced it',
};

/** @param actions what each function does */
function createRegister(name: string, about: string, actions: Readonly<Record<string, Action>>): Model {
  const actionOf = (operation: Operation): Action | undefined => actions[operation.f];
  return defineModel({
    name,
    about,
    initial: null,
    vocabulary: Object.fromEntries(Object.entries(actions).map(([f, action]) => [f, usage[action]])),
    problem(operation) {
      if (actionOf(operation) !== 'cas') return undefined;
      const isPair = Array.isArray(operation.value) && operation.value.length === 2;
      return isPair ? undefined : `a cas needs [from, to] as its value, not ${show(operation.value)}`;
    },
    step(state, operation) {
      switch (actionOf(operation)) {
        case 'read':
          return operation.type !== 'ok' || same(state, operation.output) ? state : illegal;
        case 'write':
          return operation.value;
        case 'delete':
          return null;
        case 'cas': {
          const [from, to] = operation.value as [unknown, unknown];
          if (answeredFalse(operation)) return same(state, from) ? illegal : state;
          return same(state, from) ? to : illegal;
        }
        default:
          return illegal;
      }
    },
    isReadOnly(operation) {
      const action = actionOf(operation);
      return action === 'read' || (action === 'cas' && answeredFalse(operation));
    },
    isOverwrite(operation) {
      const action = actionOf(operation);
      return action === 'write' || action === 'delete';
    },
    // A value that was never read or expected may as well never have been written. But a refused cas only says that
    // some other value was stored, which any write may explain.
    mattering(history) {
      if (history.some((operation) => actionOf(operation) === 'cas' && answeredFalse(operation)))
        return () => true;
      const observed = new Set<string>();
      for (const operation of history) {
        const action = actionOf(operation);
        if (action === 'read' && operation.type === 'ok') observed.add(canonical(operation.output));
        if (action === 'cas') observed.add(canonical((operation.value as [unknown, unknown])[0]));
      }
      return (operation) => {
        switch (actionOf(operation)) {
          case 'write':
            return observed.has(canonical(operation.value));
          case 'cas':
            return observed.has(canonical((operation.value as [unknown, unknown])[1]));
          default:
            return observed.has('null');
        }
      };
    },
    why(state, operation) {
      const action = actionOf(operation);
      if (action === 'read') return `returned ${show(operation.output)} although ${show(state)} was stored`;
      if (action !== 'cas') return `is not an operation of a ${name}`;
      const [from] = operation.value as [unknown, unknown];
      if (answeredFalse(operation))
        return `was refused because ${show(from)} was not stored, although it was`;
      return `replaced ${show(from)} although ${show(state)} was stored`;
    },
  });
}

export const register: Model = createRegister(
  'register',
  'One value per key: a read returns the value written last.',
  {
    read: 'read',
    write: 'write',
  },
);

export const casRegister: Model = createRegister(
  'cas-register',
  'A register with compare-and-set: [from, to] replaces `from` with `to`, or returns false and changes nothing.',
  { read: 'read', write: 'write', cas: 'cas' },
);

export const kv: Model = createRegister(
  'kv',
  'A map of keys to values with get, put, delete and cas; a missing key reads as null.',
  { get: 'read', put: 'write', delete: 'delete', cas: 'cas', read: 'read', write: 'write' },
);

/** As in the logs of Porcupine's key-value tests. */
export const appendKv: Model = defineModel({
  name: 'append-kv',
  about: 'A map of keys to strings with get, put and append; a missing key reads as "".',
  initial: '',
  vocabulary: {
    get: 'no value; returns the stored string',
    put: 'the string to store; the answer is ignored',
    append: 'the string to add at the end; the answer is ignored',
  },
  problem({ f, value, output, type }) {
    if (f !== 'get') return typeof value === 'string' ? undefined : `it needs a string, not ${show(value)}`;
    if (type !== 'ok' || typeof output === 'string') return undefined;
    return `a get returns a string, not ${show(output)}`;
  },
  step(state, { f, value, output, type }) {
    if (f === 'get') return type !== 'ok' || state === output ? state : illegal;
    return f === 'put' ? value : `${state}${value}`;
  },
  isReadOnly: ({ f, value }) => f === 'get' || (f === 'append' && value === ''),
  isOverwrite: ({ f }) => f === 'put',
  // Until the next put, every string that is read begins with what was put, and contains what was appended.
  mattering(history) {
    const reads = history.filter(({ f, type }) => f === 'get' && type === 'ok');
    const texts = [...new Set(reads.map(({ output }) => String(output)))];
    return ({ f, value }) =>
      texts.some((text) => (f === 'put' ? text.startsWith(`${value}`) : text.includes(`${value}`)));
  },
  // Until the next put, text is only added at the end.
  isLost: (state, { f, output, type }) => f === 'get' && type === 'ok' && !`${output}`.startsWith(`${state}`),
  simplify(history) {
    const texts = history.flatMap(({ f, output, type }) =>
      f === 'get' && type === 'ok' ? [`${output}`] : [],
    );
    texts.sort();
    const other = unlike(texts);
    // If a text begins with the state, so does the first one that does not come before it.
    return (state) => (firstFrom(texts, `${state}`)?.startsWith(`${state}`) ? state : other);
  },
  why: (state, { output }) => `returned ${show(output)} although ${show(state)} was stored`,
});

/** The first of some sorted texts that does not come before another text. */
function firstFrom(texts: readonly string[], text: string): string | undefined {
  return texts[countWhile(texts, (other) => other < text)];
}
