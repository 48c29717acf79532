/** What makes a shrunk run different from a fault-free one: faults, operations and random choices. */
import type { Tape } from '../../kernel/choices.ts';
import type { Scenario, ScriptedOperation } from '../../scenario/index.ts';
import { Sampler } from '../../world/distribution.ts';
import { readPacketLabel } from '../../world/network/packet-draws.ts';
import type { TimedFault } from '../../world/spec.ts';

export type Decision =
  | { readonly type: 'fault'; readonly line: TimedFault }
  | { readonly type: 'operation'; readonly operation: ScriptedOperation }
  | PacketDecision
  /** Any other random choice. `ordinal` counts the choices with this label from 0. */
  | { readonly type: 'draw'; readonly label: string; readonly ordinal: number; readonly value: number };

/** A random choice about a packet. */
export interface PacketDecision {
  readonly type: 'packet';
  readonly from: string;
  readonly to: string;
  readonly message: string;
  /** Counts the packets of this kind on this link from 0. */
  readonly ordinal: number;
  readonly aspect: string;
  readonly value: number;
  /** How long the packet, or its copy, took. Absent if that also depends on something else. */
  readonly delayUs?: number;
  /** The label of the fault that caused it. */
  readonly fault?: string;
}

/** Faults and operations in the order of the script, then the random choices that matter. */
export function decisionsOf({
  scenario,
  draws = new Map(),
}: {
  readonly scenario: Scenario;
  readonly draws?: Tape;
}): Decision[] {
  return [
    ...scenario.faults.map((line): Decision => ({ type: 'fault', line: asItRan(line, scenario) })),
    ...(scenario.workload.script ?? []).map((operation): Decision => ({ type: 'operation', operation })),
    ...[...draws].flatMap(([label, values]) =>
      [...values].map(([ordinal, value]) => drawDecision(label, ordinal, value, scenario)),
    ),
  ];
}

function drawDecision(label: string, ordinal: number, value: number, { network }: Scenario): Decision {
  const packet = readPacketLabel(label);
  if (packet === undefined) return { type: 'draw', label, ordinal, value };
  const isDelay = packet.aspect === 'delay' || packet.aspect === 'copy delay';
  const hasOneLatency = network.links.length === 0 && network.between === undefined;
  const isKnown = isDelay && hasOneLatency && packet.fault === undefined;
  return {
    type: 'packet',
    ...packet,
    ordinal,
    value,
    ...(isKnown && { delayUs: new Sampler(network.latency).sample(value) }),
  };
}

/** The recovery phase ends a fault before its time, unless it leaves some machines unhealed. */
function asItRan(line: TimedFault, { durationUs, recoveryUs, core }: Scenario): TimedFault {
  const { atUs = 0, forUs = 0 } = line;
  const isCutShort = core === 'all' && recoveryUs > 0 && atUs + forUs > durationUs;
  return isCutShort ? { ...line, forUs: durationUs - atUs } : line;
}
