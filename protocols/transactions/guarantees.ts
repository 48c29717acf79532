/** What the banks and shops guarantee with each way of making their transactions atomic. */
import { type Guarantees, limitations } from '../guarantees.ts';

const transferChecks = [
  'atomic-commitment',
  'transactions-end',
  'money-conserved',
  'promises-kept',
  'all-or-nothing',
  'progress',
];
const blocking = { 'a decision while the coordinator is down': 'checks: [in-doubt: { within: 1s }]' };
const expiry = { 'atomicity once a reservation has expired': 'checks: [atomic-commitment]' };

export const bankGuarantees = {
  twoPhases: { checks: transferChecks, notGuaranteed: blocking },
  threePhases: {
    checks: transferChecks,
    notGuaranteed: { 'atomicity during a partition': 'assumes: { synchrony: false }' },
  },
  reservations: {
    checks: [
      'transactions-whole',
      'cancelled-for-good',
      'nothing-reserved',
      'confirmed-once',
      'promises-kept',
      'progress',
    ],
    notGuaranteed: expiry,
  },
} satisfies Record<string, Guarantees>;

const orderChecks = [
  'orders-whole',
  'no-double-order',
  'stock-and-money-conserved',
  'promises-kept',
  'progress',
];

export const shopGuarantees = {
  sagas: {
    checks: ['saga-order', ...orderChecks],
    notGuaranteed: { isolation: 'checks: [order-isolation]', ...limitations.lostDisks },
  },
  twoPhases: { checks: ['atomic-commitment', ...orderChecks], notGuaranteed: blocking },
  reservations: { checks: ['cancelled-for-good', ...orderChecks], notGuaranteed: expiry },
  storefront: {
    workload: { looks: 40 },
    checks: ['saga-order', 'order-events', 'stock-shown', ...orderChecks],
    notGuaranteed: limitations.lostDisks,
  },
} satisfies Record<string, Guarantees>;
