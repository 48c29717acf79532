/** If that is not enough, the command is broken, and the test gets the result to say how. */
const budgetMsMax = 30_000;

/**
 * For commands with a budget of real time, which a test wants to run out only after something has happened. Repeats the command with
 * twice the budget until it has, so a slow machine needs more attempts.
 */
export async function withEnoughTime<Result>(
  firstMs: number,
  attempt: (budget: string) => Promise<Result>,
  wasEnough: (result: Result) => boolean,
): Promise<Result> {
  for (let budgetMs = firstMs; ; budgetMs *= 2) {
    const result = await attempt(`${budgetMs}ms`);
    if (wasEnough(result) || budgetMs >= budgetMsMax) return result;
  }
}
