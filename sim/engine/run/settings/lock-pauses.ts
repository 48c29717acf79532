/** Decides which seeds pause the threads of executables at their locks. */
import type { Choices } from '../../kernel/choices.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { type ChosenSetting, createSetting } from './chosen.ts';

/** Such a run costs up to twice as much as another. */
const odds = [1, 4] as const;

export const drawLockPauses = ({ lockPauses }: Scenario, choices: Choices): ChosenSetting[] =>
  lockPauses === 'sometimes' && choices.chance(odds, 'draw lockPauses')
    ? [createSetting('lockPauses', true, { lockPauses: true })]
    : [];
