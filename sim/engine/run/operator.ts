/** Connects the operator of a cluster of programs with the other parts of a run. */
import type { Catalogue } from '../scenario/catalogue/catalogue.ts';
import { replicasAmong } from '../scenario/hosts.ts';
import type { Scenario } from '../scenario/index.ts';
import type { Faults } from '../world/faults/faults.ts';
import { Operator } from '../world/machines/operator.ts';
import type { World } from '../world/world.ts';

/** Gives the world its operator, if the scenario has one. */
export function addOperator(world: World, faults: Faults, scenario: Scenario, catalogue: Catalogue): void {
  if (scenario.operator === undefined) return;
  const operator = new Operator({
    replicas: replicasAmong(world)
      .map((id) => world.machine(id))
      .filter(({ entry }) => scenario.machines[entry]?.kind === 'program'),
    tasks: Object.keys(scenario.operator),
    makeAttempt: catalogue.makeAttempt!,
    rejoinsEmpty: ({ entry }) => 'rejoin' in scenario.machines[entry]!,
    guessLeader: (among) => faults.leader.among(among),
    start(server) {
      if (!faults.killed.has(server)) world.restart(server);
    },
    haveFaultsEnded: (untilUs) => faults.haveEnded(untilUs),
  });
  world.operator = operator;
  world.programs.mayExit = (server) => operator.mayExit(server);
}
