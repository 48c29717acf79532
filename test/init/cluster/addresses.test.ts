import { expect, test } from 'vitest';
import { addressesIn } from '../../../sim/init/cluster/addresses.ts';

const addressesOf = (ports: Readonly<Record<string, number[]>>, peerPorts: string[]) => {
  const programs = Object.entries(ports).map(([host, all]) => ({
    host,
    entry: host,
    stdout: [],
    stderr: [],
    listened: all.map((port) => ({ port })),
  }));
  return addressesIn({ programs, peerPorts }).map(({ address, isGuess }) => address + (isGuess ? '?' : ''));
};

test('a leader to which no peer has connected gets the port that matches those of the other nodes', () => {
  expect(addressesOf({ a: [71, 81], b: [72, 82] }, ['a:71'])).toEqual(['a:81', 'b:82']);
  expect(addressesOf({ a: [70, 80], b: [80, 70] }, ['a:70'])).toEqual(['a:80', 'b:80']);
});

test('the port through which the others have joined is still the one for clients', () => {
  expect(addressesOf({ a: [71, 81], b: [72, 82], c: [73, 83] }, ['a:81', 'b:72', 'c:73'])).toEqual([
    'a:81',
    'b:82',
    'c:83',
  ]);
});

test('a choice without evidence is marked as a guess', () => {
  expect(addressesOf({ a: [71, 81], b: [72] }, [])).toEqual(['a:71?', 'b:72']);
});

test('a port that Linux has chosen is not for clients, even if peers only use the other one', () => {
  expect(addressesOf({ a: [53_782, 70], b: [70] }, ['a:70', 'b:70'])).toEqual(['a:70', 'b:70']);
});
