import { duration } from '../../protocols/options.ts';
import {
  atTheEnd,
  type FinalInvariant,
  failed,
  inconclusive,
  passed,
  shownByStates,
} from '../../sim/check/index.ts';
import { usualCheckTimings } from '../../sim/engine/scenario/catalogue/check-timing.ts';
import { withOptions } from '../../sim/engine/scenario/catalogue/with-options.ts';
import { type OperatorView, operatorView } from '../../sim/engine/world/machines/operator-view.ts';

export const allConfirmed: FinalInvariant = atTheEnd(
  'changes-confirmed',
  'The cluster confirms each change of its members that an operator has begun, once the faults are over.',
  () => {
    let unconfirmed: OperatorView['unconfirmed'] | undefined;
    let [host, startsServers] = ['', false];
    /** Machines that are down, or have not finished booting. */
    const absent = new Set<string>();
    return {
      observe(observed) {
        if (observed.up && observed.state !== undefined) absent.delete(observed.host);
        else absent.add(observed.host);
        const view = operatorView.of(observed.state);
        if (view !== undefined)
          [host, unconfirmed, startsServers] = [observed.host, view.unconfirmed, view.startsServers === true];
      },
      judge(nowUs) {
        if (unconfirmed === undefined) return inconclusive('no operator changes the members');
        if (unconfirmed === null)
          return inconclusive('the operator gave up, because not everything is healed; set core: all');
        if (unconfirmed.length === 0) return passed;
        // Its disk may be damaged for good, and then the cluster is right to refuse.
        const dead = unconfirmed.find(({ change, server }) => change !== 'remove' && absent.has(server));
        if (dead !== undefined && !startsServers)
          return inconclusive(`the operator wants to add ${dead.server}, which does not boot`);
        const wanted = unconfirmed.map(({ change, server }) => `${change} ${server}`).join(' and ');
        const message = `at the end the cluster still had not confirmed the request of the ${host} to ${wanted}`;
        const shown = shownByStates([{ host, sinceUs: nowUs, shows: { unconfirmed } }]);
        return failed({ check: allConfirmed.name, message, atUs: nowUs, ...shown });
      },
    };
  },
);

/** Operators must be able to replace servers, also after one has failed in the middle of a change. */
export const changesConfirmed = withOptions(
  {
    within: duration(
      0,
      'How long the run waits for that when its recovery phase ends. Programs get two minutes.',
    ),
  },
  () => allConfirmed,
  ({ within }) => ({ ...usualCheckTimings.finally, timeoutMs: Number(within) }),
);
