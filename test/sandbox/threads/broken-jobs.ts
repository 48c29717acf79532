/** A job module that fails to load. */
throw new Error('not today');

export {};
