/** Rounds that are not aimed: those under the faults of a scenario, and a few in other runs. */
import type { ClientAction } from '../../../scenario/rounds.ts';
import { partnerOf } from './partners.ts';
import { Round } from './round.ts';
import type { Rounds } from './rounds.ts';

/** Under faults all orders must be tried, so there are few collisions. */
const collisionsMax = 2;

/** Spreads the rounds over the safety phase. They do not wait for each other, because a fault can hold up any of them. */
export async function playUnderFaults(rounds: Rounds): Promise<void> {
  const { clients, random, plan } = rounds;
  const { world, phases } = clients.run;
  const [fromUs, spanUs] = [world.nowUs, phases.safetyEndUs - world.nowUs];
  const sizes = Array.from({ length: plan.rounds }, (_, index) => (index < collisionsMax ? 2 : 1));
  const playing: Promise<void>[] = [];
  for (const [index, size] of random.shuffled(sizes).entries()) {
    // Rounds at regular times would always meet the same phase of a periodic task or fault.
    const atUs = fromUs + Math.floor(((index + random.below(3) / 4) * spanUs) / plan.rounds);
    await clients.sleep(atUs - world.nowUs);
    if (rounds.hasTooManyUnknown) break;
    const round = new Round(rounds);
    playing.push(playRandomly(rounds, round, size).then(() => rounds.learnFrom(round)));
  }
  await Promise.all(playing);
}

/** @param size how many clients act at once */
export async function playRandomly(rounds: Rounds, round: Round, size: number): Promise<void> {
  const { profiles, random, plan } = rounds;
  // Reads alone can neither collide nor be torn.
  const action = drawAction(rounds, size > 1 || random.below(4) > 0);
  const client = rounds.drawClient();
  const isFresh = plan.aim === 'faults' && !action.isRead && random.below(4) > 0;
  const producers = profiles
    .producersFor(action)
    .filter((producer) => isFresh || profiles.of(producer).length === 0);
  const part = { client, action: action.name, given: await round.prepare(client, producers) };
  const others = Array.from({ length: Math.min(size, rounds.ids.length) - 1 }, () =>
    random.below(2) === 0 ? action : drawAction(rounds, false),
  );
  await round.collide(part, (lead) => others.flatMap((other) => partnerOf(rounds, lead, other)));
}

/** An action that is not known yet, or that writes in several places, has more to show than the others. */
function drawAction({ chosenActions, random, profiles }: Rounds, prefersWrites: boolean): ClientAction {
  const writes = chosenActions.filter(({ isRead }) => !isRead);
  const isSimple = (action: ClientAction) => {
    const known = profiles.of(action);
    return (
      known.length > 0 &&
      known.every(({ footprint }) => footprint.filter(({ writes }) => writes.length > 0).length < 2)
    );
  };
  const actions = prefersWrites && writes.length > 0 ? writes : chosenActions;
  return random.pick(
    actions.flatMap((action) => Array<ClientAction>(action.weight * (isSimple(action) ? 1 : 4)).fill(action)),
  );
}
