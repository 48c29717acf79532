/** The rounds of a run that kills programs, or resets their connections, after each write of each operation. */
import type { Interruption } from '../../../check/index.ts';
import { Permissions } from '../../../world/faults/permissions.ts';
import { isCrashPoint } from '../interruptions.ts';
import { disturbanceKey } from './avoided.ts';
import type { Profile } from './profiles.ts';
import type { Rounds } from './rounds.ts';

/** How long a program may need to serve again, beyond the time of its first start. A load balancer must notice that, too. */
const returnUs = 3_000_000;

interface CrashPoint {
  readonly profile: Profile;
  readonly crash: Interruption;
  readonly key: string;
  /** Whether the operation has made some of its changes for good by then, but not all. */
  readonly isHalfway: boolean;
}

export async function playCrashes(rounds: Rounds): Promise<void> {
  const { profiles, random, clients } = rounds;
  const startUs = clients.run.world.nowUs;
  const tried = new Set<string>();
  await rounds.introduceActions((round, part) => round.playAlone(part));
  while (!rounds.areOver) {
    const open = profiles.usable
      .filter(({ f }) => !clients.run.seed.avoided.includes(disturbanceKey(f, 'crash')))
      .flatMap((profile) => crashPointsOf(rounds, profile))
      .filter(({ key }) => !tried.has(key));
    if (open.length === 0) return;
    const halfway = open.filter(({ isHalfway }) => isHalfway);
    const { profile, crash, key } = random.pick(halfway.length > 0 ? halfway : open);
    const { action, f, refused, refusals, recipe } = profile;
    const preparation = refusals === 0 ? recipe : profiles.preparationFor(profile);
    const client = rounds.drawClient();
    await rounds.play(async (round) => {
      const given = await round.prepare(client, preparation);
      await round.playAlone({ client, action: action.name, f, given, avoided: refused }, crash);
      const hit = round.played.find(({ id }) => clients.interruptions.byOperation.has(id!));
      if (hit === undefined) profiles.rate(profile, round, preparation);
      // An operation that succeeds without reaching the point has taken another path.
      if (hit !== undefined || profile.refusals === 0) tried.add(key);
      if (hit === undefined) return;
      await clients.sleep(startUs + returnUs);
      await round.readBack([hit]);
    });
  }
}

/** Those that the nemesis allows. */
function crashPointsOf({ clients, plan }: Rounds, profile: Profile): CrashPoint[] {
  const { world, faults } = clients.run;
  const permissions = new Permissions(plan.nemesis!, world);
  const isAllowed = {
    kill: permissions.allows('kill') && permissions.downMax !== 0 && !faults.without.has('kill'),
    disconnect: permissions.allows('packet', 'reset') && !faults.without.has('packet'),
  };
  const ways = (['kill', 'disconnect'] as const).filter((by) => isAllowed[by]);
  const commitsUs = profile.footprint.flatMap(({ committedUs }) => committedUs ?? []);
  return profile.footprint.filter(isCrashPoint).flatMap(({ host, atUs }, at) => {
    if (!permissions.mayStrike(world.machine(host))) return [];
    const isHalfway = commitsUs.some((us) => us <= atUs) && commitsUs.some((us) => us > atUs);
    return ways.map((by) => ({
      profile,
      crash: { by, after: at + 1 },
      key: `${profile.f} ${by} ${at}`,
      isHalfway,
    }));
  });
}
