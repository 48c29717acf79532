/** Shows what `skerry init` is busy with. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { type BuildProgress, buildChannel } from '../../platform/build-progress.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** Where lines cannot be rewritten, progress is shown this often. */
const progressMs = 20_000;

type Screen = Pick<Terminal, 'isLive' | 'say' | 'rewrite' | 'sayColumns'>;

export function activityOn(terminal: Screen) {
  let latest = '';
  const timer = setInterval(() => terminal.isLive || latest === '' || terminal.say(latest), progressMs);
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

/** Counts the seconds of work that cannot say how far it has got. A build shows its own progress, and does not count. */
export function whileShowing<Result>(terminal: Screen, what: string, work: Promise<Result>): Promise<Result> {
  const activity = activityOn(terminal);
  let seconds = 0;
  let isBuilding = false;
  const noteBuild = (progress: unknown) => {
    if (!isBuilding) activity.show('');
    isBuilding = !(progress as BuildProgress).isOver;
  };
  subscribe(buildChannel, noteBuild);
  const timer = setInterval(() => {
    if (isBuilding) return;
    seconds += 1;
    activity.show(`  ${what} (${seconds}s)`);
  }, 1_000);
  return work.finally(() => {
    clearInterval(timer);
    unsubscribe(buildChannel, noteBuild);
    activity.stop();
  });
}
