/** The files that `skerry init --from` writes. The protocols are real modules in `starters`, so that the compiler checks them. */
import { readFileSync } from 'node:fs';
import { packageRoot } from '../../platform/installation.ts';

/** By the name of the contract: what its scenario has to say besides the protocol. */
const scenarioLines: Readonly<Record<string, string>> = {
  lock: '',
  'replicated-store': '',
  'replicated-log': '',
  'atomic-commit': '',
  saga: '',
  cache: '',
  'transactional-store': '# workload: { isolation: serializable }   # a stronger level than it guarantees\n',
  'event-log': '',
};

export const starterContracts = Object.keys(scenarioLines);

const sourceOf = (name: string): string =>
  readFileSync(new URL(`sim/init/protocol/starters/${name}.ts`, packageRoot), 'utf8');

export const contractScenario = (
  name: string,
  contract: string,
): string => `# Run it:          skerry run ${name}.yaml
# What is checked: skerry list ${contract}
protocol: ./${name}.ts
${scenarioLines[contract]}`;

export const contractProtocol = (name: string, contract: string): string =>
  sourceOf(contract)
    .replace("name: 'starter'", `name: '${name}'`)
    .replace('./durable.ts', `./${name}-durable.ts`);

export const durableState = (): string => sourceOf('durable');
