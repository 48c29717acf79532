/** Problems by place, code and fields. Their wording is in test/transcripts/reports/problems.txt. */
import { describe, expect, it, test } from 'vitest';
import { readScenario } from '../../../sim/engine/scenario/index.ts';
import { textFrom } from '../../../sim/platform/text.ts';
import { catalogue, EXAMPLE, factsOf, LEAST, parse, problemsOf } from './fixture.ts';
import { mistakes } from './mistakes.ts';

describe.each(Object.entries(mistakes))('mistakes in %s', (_, { text, rows }) => {
  test.each(rows)('%.100s', (written, ...problems) => {
    expect(problemsOf(text(written))).toEqual(problems);
  });
});

describe('a text', () => {
  it('with aliases that expand exponentially is one problem, found quickly', () => {
    const nine = (name: string) => Array(9).fill(`*${name}`);
    const lines = [...'bcdefghi'].map((name, index) => `${name}: &${name} [${nine('abcdefgh'[index]!)}]`);
    const started = process.cpuUsage();
    expect(problemsOf(`${LEAST}a: &a [x,x,x,x,x,x,x,x,x]\n${lines.join('\n')}\n`)).toEqual([
      '4:14 too-large',
    ]);
    // Processor time does not depend on other processes. Expanded, the text has nearly 400 million values.
    expect(process.cpuUsage(started).user).toBeLessThan(2_000_000);
  });

  it('does not pollute prototypes', () => {
    problemsOf(
      `${LEAST}__proto__: { polluted: 1 }\noptions: { constructor: { prototype: { polluted: 1 } } }\n`,
    );
    problemsOf(LEAST, ['__proto__.polluted=1', 'options.constructor.prototype.polluted=1']);
    expect(({} as Record<string, unknown>).polluted).toBeUndefined();
  });

  it('has the same lines and columns with a byte-order mark or CRLF', () => {
    const read = (text: string) => textFrom(Buffer.from(text));
    expect(problemsOf(read(`\uFEFFnmae: x\n${LEAST}`))).toEqual(['1:1 unknown-key nmae→name']);
    const crlf = `${LEAST}network:\n  los: 5%\n`.replaceAll('\n', '\r\n');
    expect(problemsOf(crlf)).toEqual(['5:3 unknown-key los→loss']);
    expect(parse(read(`\uFEFF${EXAMPLE.replaceAll('\n', '\r\n')}`)).ok).toBe(true);
  });

  it('has the problems of all sections, in the order of the text', () => {
    const broken = EXAMPLE.replace('nodes: 5', 'nodes: 4')
      .replace('loss: 0.5%', 'loss: 105%')
      .replace('17', '-17');
    expect(problemsOf(broken)).toEqual([
      '11:9 out-of-range 0..1',
      '17:65 unknown-host n5',
      '26:9 out-of-range 0..',
    ]);
  });

  it('has a problem in an anchored value only where it is written', () => {
    const disk = 'disk: { read: &slow { dist: uniform, min: 5, max: 9ms }, write: *slow }\n';
    expect(problemsOf(LEAST + disk)).toEqual(['4:43 invalid-value duration']);
  });

  it('may expect a check that applies to every run', () => {
    expect(parse(`${LEAST}seeds: [1]\nexpect: { verdict: failed, by: no-uncaught-error }\n`).ok).toBe(true);
  });
});

describe('--set', () => {
  it.each([
    ['network.loss=200%', 'network.loss out-of-range 0..1'],
    ['workload.ops=100', 'workload.ops unknown-key ops→rate'],
    ['network.los=2%', 'network.los unknown-key los→loss'],
    ['network', 'network syntax'],
    ['network..loss=1', 'network..loss syntax'],
    ['network.loss=', 'network.loss missing'],
    ['seeds=[1', 'seeds syntax'],
    ['faults=[{ at: 5, pause: one }]', 'faults faults[0].at invalid-value duration'],
    ['name.x=1', 'name.x invalid-path'],
    ['faults[3].at=1s', 'faults[3].at invalid-path'],
    ['network[0]=1', 'network[0] network invalid-value map'],
    ['__proto__.x=1', '__proto__.x reserved-key __proto__'],
    ['seeds.x=1', 'seeds.x seeds invalid-value list'],
    ['duration=0', 'duration invalid-value duration'],
    ['faults=[{ at: 10s, pause: one }]', 'faults faults[0].at out-of-range ..10s'],
  ])('%s', (set, problem) => {
    expect(problemsOf(LEAST, [set])).toEqual([`--set ${problem}`]);
  });

  it('is reported separately from problems of the file', () => {
    const text = `${LEAST}network: { loss: 5 }\nfaults: [{ at: 1s, pause: one }]\n`;
    expect(problemsOf(text, ['network.duplicate=7', 'faults.x=1', 'faults[0].at=20s'])).toEqual([
      '4:18 out-of-range 0..1',
      '--set faults.x invalid-path',
      '--set network.duplicate out-of-range 0..1',
      '--set faults[0].at out-of-range ..10s',
    ]);
  });
});

describe('the value of a module', () => {
  const problemsIn = (value: unknown, set: string[] = []): string[] =>
    factsOf(readScenario(value, { file: 'x.ts', catalogue, set }));
  const least = { schema: 1, name: 'least', protocol: 'locks/redlock' };

  it('has paths instead of lines', () => {
    expect(problemsIn(undefined)).toEqual(['x.ts invalid-value map']);
    expect(problemsIn({ ...least, duraton: '5s' })).toEqual(['x.ts duraton unknown-key duraton→duration']);
    const faults = [{ at: '1s', pause: { targets: ['n9'] } }];
    expect(problemsIn({ ...least, faults })).toEqual(['x.ts faults[0].pause.targets[0] unknown-host n9']);
    expect(problemsIn({ ...least, faults: [...faults, { at: 5, kill: 'one' }] })).toEqual([
      'x.ts faults[1].at invalid-value duration',
    ]);
    expect(problemsIn(least, ['nodes=0'])).toEqual(['--set nodes out-of-range 1..']);
  });

  it('must be plain data', () => {
    const itself: Record<string, unknown> = { ...least };
    itself.options = itself;
    expect(problemsIn(itself)).toContain('x.ts too-large');
    expect(problemsIn({ ...least, about: () => 'x' })).toEqual(['x.ts about invalid-value']);
    expect(problemsIn({ ...least, nodes: Number.NaN })).toEqual(['x.ts nodes invalid-value']);
    expect(problemsIn(JSON.parse('{ "__proto__": 1 }'))).toContain('x.ts reserved-key __proto__');
    const trap = new Proxy({}, { ownKeys: () => { throw new Error('trapped'); } }); // biome-ignore format: one line says it
    expect(problemsIn(trap)).toContain('x.ts unreadable');
  });
});
