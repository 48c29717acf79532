/** The rounds of a run that aims at races. */
import { type Interleaving, Interleavings } from './interleavings.ts';
import { dataIn, differingIn, partnerOf } from './partners.ts';
import type { Profile } from './profiles.ts';
import { playRandomly } from './random.ts';
import type { Part, Round } from './round.ts';
import type { Rounds } from './rounds.ts';

/** One round in so many is random, for the sake of state that programs keep in memory. */
const randomRounds = 8;
/** A streak repeats a collision on the same thing until it is refused, to find the last item or the end of a quota. */
const streaks = { oneIn: 6, lengthMax: 6 };
/** When two flows meet for the first time, so many of their writes collide. */
const flowStepsMax = 4;

export async function playCollisions(rounds: Rounds): Promise<void> {
  const { random, plan, profiles } = rounds;
  await rounds.introduceActions((round, part, action) => {
    // What can be used only once must meet a rival at its first use: its twin, or in every second run, mostly another write.
    const others = rounds.chosenActions.filter((other) => !other.isRead && other !== action);
    const isMixed =
      plan.repetition % 2 === 1 && part.f === undefined && others.length > 0 && random.below(4) > 0;
    const rival = isMixed ? random.pick(others) : action;
    const stepsMax = part.f === undefined ? flowStepsMax : 1;
    return round.collide(part, (lead) => partnerOf(rounds, lead, rival, part.f, plan.repetition === 0), {
      stepsMax,
    });
  });
  const interleavings = new Interleavings(profiles, random, rounds.clients.run.seed.avoided);
  const hadStreak = new Set<Profile>();
  while (!rounds.areOver) {
    const isRandom = random.below(randomRounds) === randomRounds - 1;
    const interleaving = isRandom ? undefined : interleavings.next();
    if (interleaving === undefined) {
      if (!isRandom && !plan.isFixed) return;
      await rounds.play((round) => playRandomly(rounds, round, random.pick([2, 1, 2, 3])));
      continue;
    }
    const { first, second } = interleaving;
    const round = await aim(rounds, interleaving);
    interleavings.note(interleaving, round.isSuspicious);
    if (first !== second || !round.isSuspicious || !round.hasSucceeded) continue;
    if (!hadStreak.has(first) || random.below(streaks.oneIn) === 0)
      await playStreak(rounds, interleaving, round);
    hadStreak.add(first);
  }
}

const collide = (rounds: Rounds, round: Round, part: Part, { second, after }: Interleaving) =>
  round.collide(part, (lead) => partnerOf(rounds, lead, second.action, second.f), { after });

async function aim(rounds: Rounds, interleaving: Interleaving): Promise<Round> {
  const { profiles, random } = rounds;
  const { first, second } = interleaving;
  const demandsOf = ({ refusals, recipe }: Profile) => refusals + recipe.length;
  const prepared = demandsOf(second) > demandsOf(first) && random.below(4) > 0 ? second : first;
  const preparation = profiles.preparationFor(prepared);
  // A read that is served from a cache only does its work on new data, or just after a write.
  const isAfterWrite = first.isRead && !second.isRead && preparation.length === 0 && random.below(4) > 0;
  const client = rounds.drawClient();
  const round = await rounds.play(async (round) => {
    // Some things are made for somebody else, as an invitation is.
    const maker = random.below(8) === 7 ? random.pick(rounds.ids) : client;
    const variables = await round.prepare(maker, isAfterWrite ? [second.action] : preparation);
    const data = first.isRead ? [] : dataIn(variables, first.action, random);
    const { given, avoided = [] } = differingIn(
      variables,
      data.filter((name) => !second.action.addresses.includes(name)),
    );
    const part = {
      client,
      action: first.action.name,
      f: first.f,
      given,
      avoided: [...avoided, ...first.refused],
    };
    await collide(rounds, round, part, interleaving);
  });
  for (const profile of new Set([first, second]))
    profiles.rate(profile, round, profile === prepared ? preparation : []);
  return round;
}

async function playStreak(rounds: Rounds, interleaving: Interleaving, start: Round): Promise<void> {
  const { random } = rounds;
  const { client, action, f, variables } = start.collided[0]!;
  // What is not the address of the thing may have to differ, as the names of a team's members do.
  const data = dataIn(variables, interleaving.first.action, random);
  const used = start.collided.map((operation) => operation.variables);
  const part = { client, action, f, given: differingIn(variables, data).given, avoided: used };
  for (let length = 0; length < streaks.lengthMax && !rounds.areOver; length += 1) {
    const round = await rounds.play(async (round) => {
      // Pairs alone would never leave exactly one of an even number.
      if (length === 0 && random.below(2) === 0) await round.playAlone(part);
      await collide(rounds, round, part, interleaving);
    });
    if (!round.collided.some(({ result }) => result === 'success')) return;
    used.push(
      ...round.played.filter((operation) => operation.f === f).map((operation) => operation.variables),
    );
  }
}
