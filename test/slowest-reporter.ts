import type { Reporter } from 'vitest/node';

const filesShown = 10;
const longSeconds = 60;

/** Prints the files that have taken longest, so that a test which has become slow is noticed. */
export const slowestReporter: Reporter = {
  // A run that is ended by its time limit has no summary, so these lines are all that tells how far it has come.
  onTestModuleEnd(module) {
    const seconds = module.diagnostic().duration / 1000;
    if (seconds > longSeconds || !module.ok())
      console.log(
        `${seconds.toFixed(0).padStart(5)} s  ${module.relativeModuleId}${module.ok() ? '' : ' failed'}`,
      );
  },
  onTestRunEnd(modules) {
    if (modules.length <= filesShown) return;
    const files = modules.map((module) => {
      const { collectDuration, duration } = module.diagnostic();
      return { name: module.relativeModuleId, seconds: (collectDuration + duration) / 1000 };
    });
    console.log('Slowest files:');
    for (const { name, seconds } of files
      .sort((left, right) => right.seconds - left.seconds)
      .slice(0, filesShown))
      console.log(`${seconds.toFixed(0).padStart(5)} s  ${name}`);
  },
};
