import * as fc from 'fast-check';

/**
 * Property tests draw the same values in every run, so that a failure comes from the change under test. Long runs draw new
 * ones.
 */
if (process.env.SKERRY_LONG !== '1') fc.configureGlobal({ ...fc.readConfigureGlobal(), seed: 1 });
