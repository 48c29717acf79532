/** Models of users. Built-in ones are tested, and do without these checks. */
import type { Operation } from '../history.ts';
import { illegal, type Model, defineModel as withDefaults } from './model.ts';

/**
 * Creates a model and fills in its defaults: operations are grouped by their `key`, and no operation counts as an overwrite.
 *
 * States are frozen, so `step` must return a new state to make a change. Mutating the current state throws a `TypeError`.
 *
 * Checking a history throws a `RangeError` if `step` returns something other than plain JSON data, such as `undefined`, a `Promise`,
 * a `Set` or a `Map`. It also throws if `step` returns a boolean when the initial state is neither a boolean nor `null`.
 */
export function defineModel(specification: Parameters<typeof withDefaults>[0]): Model {
  const { name, initial } = specification;
  // Errors show where the model was defined, because the step at fault has already returned.
  const definedAt = (new Error().stack ?? '').split('\n').slice(2).join('\n');
  const problemWith = (state: unknown): string | undefined => {
    if (typeof state === 'boolean' && typeof initial !== 'boolean' && initial !== null) {
      return `returned ${state}: return the next state, or \`illegal\` if the operation is impossible`;
    }
    if (state === undefined && initial !== undefined)
      return 'returned nothing: return the next state, which is the same one after a read, or null for an empty one';
    if (typeof state !== 'object' || state === null || Array.isArray(state)) return undefined;
    // By name, because modules may have globals of their own.
    const type = state.constructor?.name ?? 'Object';
    if (type === 'Promise') return 'is asynchronous: remove "async"';
    return type === 'Object'
      ? undefined
      : `returned a ${type}: states are plain JSON data, so use a list or an object`;
  };
  return withDefaults({
    ...specification,
    initial: Object.freeze(initial),
    step(state, operation: Operation) {
      const next = specification.step(state, operation);
      if (next === illegal) return illegal;
      const problem = problemWith(next);
      if (problem !== undefined) {
        const error = new RangeError(`the \`step\` of the model "${name}" ${problem}`);
        throw Object.assign(error, { stack: `${error}\n${definedAt}` });
      }
      // Values and answers belong to the history.
      return next === operation.value || next === operation.output ? next : Object.freeze(next);
    },
  });
}
