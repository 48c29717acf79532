/** Event logs. */
import { eventLog, shipping } from '../../protocols/events/index.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import type { Check, Workload } from '../../sim/index.ts';
import { eventChecks } from './invariants.ts';
import { knownBad } from './known-bad.ts';
import { shippingChecks } from './shipping-invariants.ts';
import { shippedOrders } from './shipping-workload.ts';
import { events } from './workload.ts';

export const protocols: readonly Protocol[] = [eventLog, shipping, ...knownBad];

export const workloads: readonly Workload[] = [events, shippedOrders];

export const checks: readonly Check[] = [...eventChecks, ...shippingChecks];
