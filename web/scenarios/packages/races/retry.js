import { setTimeout as sleep } from 'node:timers/promises';

export async function retryIf(isConflict, transaction) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await transaction();
    } catch (error) {
      if (!isConflict(error) || attempt === 5) throw error;
      await sleep(Math.random() * 20 * 2 ** attempt);
    }
  }
}
