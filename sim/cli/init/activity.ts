/** Shows what `skerry init` is busy with. */
import type { Terminal } from '../terminal/terminal.ts';

/** Where lines cannot be rewritten, progress is shown this often. */
const progressMs = 20_000;

type Screen = Pick<Terminal, 'isLive' | 'say' | 'rewrite' | 'sayColumns'>;

export function activityOn(terminal: Screen) {
  let latest = '';
  const timer = setInterval(() => terminal.isLive || terminal.say(latest), progressMs);
  return {
    show(line: string) {
      latest = line;
      terminal.rewrite(line.slice(0, terminal.sayColumns - 1));
    },
    stop() {
      clearInterval(timer);
      terminal.rewrite('');
    },
  };
}

/** Counts the seconds of work that cannot say how far it has got. */
export function whileShowing<Result>(terminal: Screen, what: string, work: Promise<Result>): Promise<Result> {
  const activity = activityOn(terminal);
  let seconds = 0;
  const timer = setInterval(() => {
    seconds += 1;
    activity.show(`  ${what} (${seconds}s)`);
  }, 1_000);
  return work.finally(() => {
    clearInterval(timer);
    activity.stop();
  });
}
