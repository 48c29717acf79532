import type { Reporter } from 'vitest/node';

const filesShown = 10;

/** Prints the files that have taken longest, so that a test which has become slow is noticed. */
export const slowestReporter: Reporter = {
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
