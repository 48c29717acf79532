/** How many operations may fail by chance in a system that is healthy. Shares are numbers from 0 to 1. */

/** Every operation needs a request and a reply. Beyond the upper limit, most messages are likely to be those of other work. */
const [messagesMin, messagesMax] = [2, 32];

/**
 * The share of the operations that lose at least one of their messages.
 * @param loss the share of the messages that are lost
 * @param messages how many an operation needs, on average
 */
export function shareLostTo(loss: number, messages: number): number {
  let unharmed = 1;
  for (let left = Math.min(messagesMax, Math.max(messagesMin, Math.ceil(messages))); left > 0; left -= 1)
    unharmed *= 1 - loss;
  return 1 - unharmed;
}

/** The mean number of failures among some operations, plus two standard deviations of the binomial distribution. */
export const failuresAllowed = (operations: number, share: number): number =>
  Math.ceil(operations * share + 2 * Math.sqrt(operations * share * (1 - share)));
