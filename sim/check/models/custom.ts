/** Models of users. Built-in ones are tested, and do without these checks. */
import type { Operation } from '../history.ts';
import { illegal, type Model, defineModel as withDefaults } from './model.ts';

/**
 * Fills in the defaults of a model: operations belong to their key, and none is an overwrite. States are frozen, so a
 * `step` that changes one instead of returning another throws a TypeError.
 *
 * A RangeError is thrown while a history is judged if `step` returns something that is not plain JSON data, such as a
 * Promise, a Set or a Map, or if it answers with a boolean although the initial state is something else.
 */
export function defineModel(specification: Parameters<typeof withDefaults>[0]): Model {
  const { name, initial } = specification;
  // Errors show where the model was defined, because the step at fault has already returned.
  const definedAt = (new Error().stack ?? '').split('\n').slice(2).join('\n');
  const problemWith = (state: unknown): string | undefined => {
    if (typeof state === 'boolean' && typeof initial !== 'boolean' && initial !== null) {
      return `returned ${state}: return the next state, or \`illegal\` if the operation is impossible`;
    }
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
