/** Translates `--consistency-models`, which takes the names of Elle's models, into an isolation level. */
import { type IsolationLevel, isolationLevels, levelsFrom } from '../../check/transactions/levels.ts';
import { UsageError } from '../../platform/usage-error.ts';
import { near, quoted } from '../arguments.ts';

const levels = new Map<string, IsolationLevel>([
  ...isolationLevels.map((level) => [level, level] as const),
  ['strong-serializable', 'strict-serializable'],
  ['conflict-serializable', 'serializable'],
  ['PL-1', 'read-uncommitted'],
  ['PL-2', 'read-committed'],
  ['PL-2.99', 'repeatable-read'],
  ['PL-3', 'serializable'],
  ['PL-SI', 'snapshot-isolation'],
  ['PL-SS', 'strict-serializable'],
]);

/** Models that no level stands for, with a level that forbids less and one that forbids more. */
const between: Readonly<Record<string, readonly [weaker: IsolationLevel, stronger: IsolationLevel]>> = {
  'cursor-stability': ['read-committed', 'repeatable-read'],
  'monotonic-view': ['read-committed', 'snapshot-isolation'],
  'monotonic-atomic-view': ['read-committed', 'snapshot-isolation'],
  'monotonic-snapshot-read': ['read-committed', 'snapshot-isolation'],
  'read-atomic': ['read-committed', 'snapshot-isolation'],
  'consistent-view': ['read-committed', 'snapshot-isolation'],
  'causal-cerone': ['read-committed', 'strong-session-snapshot-isolation'],
  'parallel-snapshot-isolation': ['read-committed', 'strong-session-snapshot-isolation'],
  prefix: ['read-committed', 'strong-session-snapshot-isolation'],
  'forward-consistent-view': ['read-committed', 'serializable'],
  'update-serializable': ['read-committed', 'serializable'],
  'strong-session-read-uncommitted': ['read-uncommitted', 'strong-session-snapshot-isolation'],
  'strong-session-read-committed': ['read-committed', 'strong-session-snapshot-isolation'],
  'strong-read-uncommitted': ['read-uncommitted', 'strong-snapshot-isolation'],
  'strong-read-committed': ['read-committed', 'strong-snapshot-isolation'],
};

/**
 * The strongest of the models in a list.
 * @throws UsageError skerry cannot check one of them, or none includes all the others
 */
export function isolationLevelOf(models = 'strict-serializable'): IsolationLevel {
  const asked = models.split(',').map((model) => levelOf(model.trim().toLowerCase()));
  const strongest = asked.find((level) => asked.every((other) => levelsFrom(other).includes(level)));
  if (strongest !== undefined) return strongest;
  throw new UsageError(
    `skerry checks one level at a time, and none of ${asked.join(', ')} includes the others`,
    'Run the test once for each of them.',
  );
}

function levelOf(model: string): IsolationLevel {
  const level = levels.get(model);
  if (level !== undefined) return level;
  if (Object.hasOwn(between, model)) {
    const [weaker, stronger] = between[model]!;
    throw new UsageError(
      `skerry cannot check the consistency model ${model}`,
      `Write --consistency-models ${weaker}, which forbids less, or ${stronger}, which forbids more.`,
    );
  }
  throw new UsageError(
    `--consistency-models does not accept ${quoted(model)}`,
    near(model, isolationLevels),
    `Write one of ${isolationLevels.join(', ')}.`,
  );
}
