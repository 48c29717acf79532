/** Ways to mix the random faults of the nemesis with those of a strategy. */
import type { HostId } from '../../../../protocols/host.ts';
import type { RandomStream } from '../../kernel/choices.ts';
import type { Strategy } from '../../run/strategy.ts';
import type { Nemesis, PlannedFault } from '../../world/faults/nemesis.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { FaultKind } from '../../world/spec.ts';
import { build } from './faults.ts';
import type { NemesisRun } from './script.ts';

/**
 * Starts the nemesis with only a share of its faults, for a strategy that adds many of its own. Members change as often as ever.
 * @param replaced a kind that the strategy takes over
 */
export function startThinned({ nemesis, world }: NemesisRun, quarters: number, replaced?: FaultKind): void {
  nemesis.start((draft) => {
    const { kind } = draft.kind;
    const isKept =
      kind === 'members' ||
      (kind !== replaced && world.choices.below(4, `${draft.label} skipped`) < quarters);
    if (isKept) nemesis.begin(nemesis.plan(draft));
  });
}

/**
 * Starts the nemesis, and turns half of its faults into ones of a given kind.
 * @param begin starts such a fault
 */
export function startFavouring(
  { nemesis, world }: NemesisRun,
  kind: FaultKind,
  begin: (planned: PlannedFault, random: RandomStream) => void,
): void {
  nemesis.start((draft) => {
    const random = world.choices.stream(`${draft.label} aim`);
    const favoured = random.below(2) === 0 ? undefined : nemesis.draftOf(kind);
    if (favoured === undefined) nemesis.begin(nemesis.plan(draft));
    else begin(nemesis.plan(favoured), random);
  });
}

/**
 * Starts the faults of servers, for a strategy that is about something else. In most seeds one of the `partners` aims them, so that the bugs
 * which need both are found, and the seed is not lost for those that need only the other.
 */
export function startWithPartner(run: NemesisRun, partners: readonly Strategy[]): void {
  const { world, scenario, settings } = run;
  const random = world.choices.stream('faults of servers');
  const partner = random.pick([undefined, ...partners]);
  if (partner?.appliesTo({ ...scenario, varied: settings.map(({ path }) => ({ path })) }))
    partner.install(run);
  else startThinned(run, random.pick([1, 2, 4]));
}

/** A fault of a kind as the nemesis would draw it, but for these machines. Undefined if it does not have that kind. */
export function drawFor(
  nemesis: Nemesis,
  kind: FaultKind,
  victims: readonly (Machine | HostId)[],
  label?: string,
) {
  const draft = nemesis.draftOf(kind, label);
  return draft && { label: draft.label, fault: build.aimedAt(nemesis.drawFault(draft), victims) };
}

/** Each item with odds of one half, or all of them if that leaves none. */
export function someOf<T>(items: readonly T[], random: RandomStream): readonly T[] {
  const some = items.filter(() => random.below(2) === 0);
  return some.length > 0 ? some : items;
}
