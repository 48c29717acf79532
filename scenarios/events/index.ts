/** Event logs. */
import { eventLog, shipping } from '../../protocols/events/main.ts';
import { eventChecks } from './invariants.ts';
import { knownBad } from './known-bad.ts';
import { shippingChecks } from './shipping-invariants.ts';
import { shippedOrders } from './shipping-workload.ts';
import { events } from './workload.ts';

export const protocols = [eventLog, shipping, ...knownBad];

export const workloads = [events, shippedOrders];

export const checks = [...eventChecks, ...shippingChecks];
