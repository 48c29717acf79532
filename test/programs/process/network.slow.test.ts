/** Small programs, each of which depends on one way in which a real network behaves. */
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { check } from '../../results.ts';

const sweep = (path: string, seeds: number | string[]) =>
  check(fileURLToPath(new URL(`${path}.yaml`, import.meta.url)), {
    seeds,
    jobs: 0,
    bail: true,
    shrink: false,
    twice: false,
  });

describe('a program fails', () => {
  test.each([
    ['if it takes each chunk for a message', 'framing/scenario', 'no-uncaught-error', 'SyntaxError'],
    ['if two writes arrive together', 'joined-chunks/scenario', 'no-uncaught-error', 'SyntaxError'],
    ['if a character is cut in two', 'split-chunks/scenario', 'assertions', 'as they were sent'],
    [
      'if it takes the death of its peer for an orderly end',
      'killed-peer-ends/scenario',
      'assertions',
      'is complete',
    ],
    [
      'if it waits for a machine that has lost power',
      'power-loss-is-silent/scenario',
      'assertions',
      'news arrive',
    ],
    ['if the file of a Unix socket is left over', 'stale-socket/scenario', 'no-uncaught-error', 'EADDRINUSE'],
  ])('%s', async (_, name, by, message) => {
    const { failure } = await sweep(`fixtures/network/${name}`, 10);
    expect(failure?.outcome.violations[0]).toMatchObject({
      check: by,
      message: expect.stringContaining(message),
    });
  });
});

describe('a program passes', () => {
  test.each([
    ['if it decodes characters across chunks', 'split-chunks/decoded', 2],
    ['if keep-alive tells it of a power loss', 'power-loss-is-silent/keep-alive', 2],
    ['if packets are lost for a moment', 'loss-outlives-fault/loss', 10],
    ['if it is cut off for a moment', 'loss-outlives-fault/partition', 2],
    ['if packets are lost while it connects', 'loss-while-connecting/loss', 2],
    ['if it expects a busy server to answer late', 'busy/scenario', 1],
    ['if it discovers its peers over UDP', 'discovery/scenario', 2],
  ])('%s', async (_, name, seeds) => {
    expect(await sweep(`fixtures/network/${name}`, seeds)).toMatchObject({ verdict: 'passed', text: '' });
  });

  test('if it edits a Yjs document while packets are lost', async () => {
    const result = await sweep('../../../scenarios/programs/yjs/convergence', ['7700012+events']);
    expect(result).toMatchObject({ verdict: 'passed', text: '' });
  });
});
