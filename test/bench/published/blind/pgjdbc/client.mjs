import { Refused } from 'skerry/host';

export const accounts = ['a', 'b', 'c', 'd'];
export const openingBalance = 1000;

async function ask(method, path, signal) {
  const response = await fetch(`http://bank:8080${path}`, { method, signal });
  const text = await response.text();
  if (response.status === 409) throw new Refused(text);
  if (!response.ok) throw new Error(text);
  return text;
}

export async function transfer(from, to, amount, signal) {
  await ask('POST', `/transfer/${from}/${to}/${amount}`, signal);
}

export async function balance(account, signal) {
  return Number(await ask('GET', `/balance/${account}`, signal));
}
