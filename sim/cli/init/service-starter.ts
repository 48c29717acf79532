/** The files that `skerry init --service` writes for an ordinary Node program. */

/** The port on which a program seems to listen: the first number after `port` or `listen(`. */
export const portIn = (program: string): number =>
  Number(/(?:\bport\b[^\n\d]*|\blisten\()(\d{2,5})\b/i.exec(program)?.[1] ?? 8080);

/** @param run the path of the program from the folder of the scenario */
export const serviceScenario = (
  name: string,
  run: string,
  port: number,
): string => `# Run it:      skerry run ${name}.yaml
# More seeds:  skerry run ${name}.yaml --seeds 1000
# More faults: skerry list faults
schema: 1
name: ${name}
about: Clients use the service while its process is killed, paused and slowed down.
machines:
  # Programs reach each other by name. Add those that yours needs, such as db: ./fake-db.js
  ${name}: { run: ${run}, restart: 1s }
duration: 10s                     # virtual time with faults
recovery: 5s                      # virtual time without faults: every request must get a response
workload:
  clients: 3
  rate: 20
  # What clients ask. To check the answers, too, name a model (skerry list models), and write one request for each of its operations:
  #   model: kv
  #   requests:
  #     get: GET http://${name}:${port}/items/{key} -> price
  #     put: 'PUT http://${name}:${port}/items/{key} {"price": {value}}'
  requests:
    home: GET http://${name}:${port}/
nemesis: { faults: [kill, pause, slow, packet] }
`;

export const serviceTest = (
  name: string,
  run: string,
  port: number,
): string => `/** Run it: npx vitest run ${name}.test.ts */
import { simulate } from 'skerry/vitest';
import { expect } from 'vitest';

simulate('the service works again after a restart', { machines: { ${/^\w+$/.test(name) ? name : `'${name}'`}: '${run}' } }, async (world) => {
  const isHealthy = async () => (await world.fetch('http://${name}:${port}/')).status < 500;
  await world.sleep('1s');
  expect(await isHealthy()).toBe(true);
  world.kill('${name}', { storage: 'keep' });
  world.restart('${name}');
  await world.sleep('1s');
  expect(await isHealthy()).toBe(true);
});
`;
