/** Which variables lead to another service, and what they become. */
import { expect, test } from 'vitest';
import { defaultsIn } from '../../../../sim/init/stack/variables.ts';
import { linksIn } from '../../../init/stack/addresses.ts';

const service = (name: string, ...ports: [number, number][]) =>
  [name, { name, hosts: [name], ports: new Map(ports) }] as const;
const services = new Map([
  service('payments', [3000, 3000]),
  service('shop', [3000, 3000]),
  service('stock', [8080, 81]),
  service('mail'),
]);
const rewritten = (name: string, value: string) => linksIn({ [name]: value }, services, 'shop')[0]?.env[name];

test.each([
  ['a published port', 'NEXT', 'http://localhost:8080/v1', 'http://stock:81/v1'],
  ['a port that several services have', 'PAYMENTS_URL', 'http://localhost:3000', 'http://payments:3000'],
  ['a port that no service has', 'PAYMENT_SERVICE_BASE_URL', 'http://localhost:4001', 'http://payments:3000'],
  ["another service's port", 'PAYMENTS_URL', 'http://localhost:8080', 'http://stock:81'],
])('an address with %s is pointed at a machine', (_, name, value, expected) => {
  expect(rewritten(name, value)).toBe(expected);
});

test.each([
  ['the service itself', 'PUBLIC_URL', 'http://localhost:3000'],
  ["a service's provider", 'MAIL_PROVIDER_URL', 'http://localhost:9000'],
  ['a broker', 'MAIL_URL', 'amqp://localhost:5672'],
  ['a mail server', 'MAIL_HOST', 'localhost'],
  ['an outside host', 'PAYMENTS_URL', 'https://pay.example.com'],
])('the address of %s stays as it is', (_, name, value) => {
  expect(rewritten(name, value)).toBeUndefined();
});

test.each([
  'process.env.PORT ?? 81',
  `parseInt(process.env['PORT'], 10) || 81`,
  `const { PORT = '81' } = process.env`,
  `config.get('PORT', 81)`,
  'PORT: z.coerce.number().default(81)',
])('the default in %s is found', (source) => {
  expect(defaultsIn({ source })).toEqual({ PORT: '81' });
});
