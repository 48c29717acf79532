/** A shop, and the routes of the mock for its payments. */

import { fixture } from './scenarios.ts';

export const shop = fixture('shop.js');
const webhook = { url: 'http://shop:8080/webhooks', json: { sequence: '{id}', plan: '{plan}' } };
export const routes = {
  'POST /charges': { status: 201 },
  'POST /users/{user}/cards': { json: { id: 'card_{id}', user: '{user}', limit: '{body.limit}' } },
  'PUT /plan/{plan}': { webhook },
  'POST /book': { idempotencyKey: ['query.gid', 'body.step'] },
  'GET /rates': { json: { from: '{query.from}' } },
};
