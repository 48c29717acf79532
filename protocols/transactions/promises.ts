/** What the banks and shops promise with each way of making their transactions atomic. */
import { limitations, type Promises } from '../promises.ts';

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

export const bankPromises = {
  twoPhases: { checks: transferChecks, notPromised: blocking },
  threePhases: {
    checks: transferChecks,
    notPromised: { 'atomicity during a partition': 'assumes: { synchrony: false }' },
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
    notPromised: expiry,
  },
} satisfies Record<string, Promises>;

const orderChecks = [
  'orders-whole',
  'no-double-order',
  'stock-and-money-conserved',
  'promises-kept',
  'progress',
];

export const shopPromises = {
  sagas: {
    checks: ['saga-order', ...orderChecks],
    notPromised: { isolation: 'checks: [order-isolation]', ...limitations.lostDisks },
  },
  twoPhases: { checks: ['atomic-commitment', ...orderChecks], notPromised: blocking },
  reservations: { checks: ['cancelled-for-good', ...orderChecks], notPromised: expiry },
  storefront: {
    workload: { looks: 40 },
    checks: ['saga-order', 'order-events', 'stock-shown', ...orderChecks],
    notPromised: limitations.lostDisks,
  },
} satisfies Record<string, Promises>;
