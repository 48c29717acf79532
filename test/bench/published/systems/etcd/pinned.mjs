// Client c1 only talks to n1, c2 to n2, and c3 to n3.
import { hostname } from 'node:os';
import { getAt, putAt } from './gateway.mjs';

const member = hostname().replace('c', 'n');

export const put = (key, value) => putAt(member, key, value);
export const get = (key) => getAt(member, key);
