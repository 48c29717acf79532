/** Event logs. */
import { eventLog, shipping } from '../../protocols/events/main.ts';
import { knownBad } from './known-bad.ts';
import { shippingChecks } from './shipping-invariants.ts';
import { shippedOrders } from './shipping-workload.ts';

export const protocols = [eventLog, shipping, ...knownBad];

export const workloads = [shippedOrders];

export const checks = shippingChecks;
