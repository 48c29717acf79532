import * as fc from 'fast-check';

/** Runs a property, and returns how that went instead of throwing. */
export async function checkProperty<Values>(
  property: fc.Property<Values>,
  parameters: fc.Parameters<Values> = {},
): Promise<fc.RunDetails<Values>> {
  const { promise, resolve } = Promise.withResolvers<fc.RunDetails<Values>>();
  await fc.assert(property, {
    ...parameters,
    noDefaultPlugins: true,
    plugins: [() => ({ onAllRunsComplete: resolve })],
  });
  return promise;
}
