/** Variables and tags in Compose files. The expected values are those of `docker compose config` 5.5. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are variables of Compose
import { expect, test } from 'vitest';
import { readComposeServices } from '../../../sim/init/stack/compose-services.ts';
import { inProject } from '../projects.ts';

const read = (files: Readonly<Record<string, string>>) => inProject(files, () => readComposeServices());
const example = 'A=a\nEMPTY=\nlower=low\n';
const serviceWith = async (lines: string, files: Readonly<Record<string, string>> = {}) =>
  (await read({ '.env.example': example, 'compose.yaml': `services:\n  web:\n    ${lines}`, ...files }))[0]!;

test.each([
  ['${U:-${V:-fallback}}', 'fallback'],
  ['${A:+x${A}y}|${EMPTY:+x}|${EMPTY+x}|${U+x}', 'xay||x|'],
  ['${EMPTY:-d}|${EMPTY-d}|${U-d}|${A:?no}|${EMPTY?no}', 'd||d|a|'],
  ['$$A|$$$A|$1|$ x|$unset|$lower.x|$A-b|$(date)|$', '$A|$a|$1|$ x||low.x|a-b|$(date)|$'],
  ['${U:-{"a":1}}|${A:-{"a":1}}|${U:-a}b}|${U:-$$}|${U:-$A}', '{"a":1}|a|ab}|$|a'],
  ['${U:-a:-b}|${U-a:+b}|${constructor}|${COMPOSE_PROJECT_NAME}|${U:-{}|x', 'a:-b|a:+b||shop|{|x'],
])('%s is %s', async (written, value) => {
  expect((await serviceWith(`environment: { X: '${written}' }`)).env).toEqual({ X: value });
});

test.each(['${', '${A', '${}', '${1}', '${A:x}', '${A/x/y}', '${U:=x}'])(
  '%s is refused, with its place',
  async (text) => {
    await expect(serviceWith(`image: '${text}'`)).rejects.toThrow('compose.yaml: services.web.image');
  },
);

test('variables are filled in once, before a list of assignments is split', async () => {
  const { env } = await serviceWith("environment: ['${A}_K=$${A}', '${U:-X=y}', lower, U, PRICE]", {
    '.env.example': `${example}PRICE='$A'`,
  });
  expect(env).toEqual({ a_K: '${A}', X: 'y', lower: 'low', PRICE: '$A' });
});

test('numbers are read as Compose does', async () => {
  const { env } = await serviceWith("environment: { A: 010, B: 1_000, C: 12345678901234567890, D: '010' }");
  expect(env).toEqual({ A: '8', B: '1000', C: '12345678901234567890', D: '010' });
});

test('an env file has quotes, escapes and comments, and sees earlier lines and the project', async () => {
  const lines = [
    'EARLY=${LATER}x',
    'export LATER = l # comment',
    'CHAIN=$LATER-${A}#1',
    'TWICE: ${CHAIN}2',
    "SINGLE='${A} \\n it\\'s'",
    'DOUBLE="${A}\\n\\$A \\"q\\"\nX=1" # comment',
    '# NOT=1',
    'lower',
    'U',
  ];
  const { env } = await serviceWith('env_file: [web.env, { path: raw.env, format: raw }]', {
    'web.env.example': lines.join('\n'),
    'raw.env.example': 'RAW="$A" # b',
  });
  expect(env).toEqual({
    EARLY: 'x',
    LATER: 'l',
    CHAIN: 'l-a#1',
    TWICE: 'l-a#12',
    SINGLE: "${A} \\n it's",
    DOUBLE: 'a\n$A "q"\nX=1',
    lower: 'low',
    RAW: '"$A" # b',
  });
});

test('only .env counts, and a private value is set but not copied', async () => {
  const { env } = await serviceWith("environment: { X: '${PORT}|${NOTE:+on}|${NOTE}' }", {
    '.env': 'PORT=3001\nNOTE=for my eyes',
    '.env.local': 'PORT=3002',
  });
  expect(env).toEqual({ X: '3001|on|' });
});

test('paths may have variables, and an included project has an env file of its own', async () => {
  const [service] = await read({
    '.env.example': 'DIR=infra\nA=outer',
    'compose.yaml': "include: ['${DIR}/db.yaml']",
    'infra/.env.example': 'A=inner\nB=inner',
    'infra/db.yaml': "services: { db: { environment: { X: '$A $B' } } }",
  });
  expect(service!.env).toEqual({ X: 'outer inner' });
});

const base = `services:
  web:
    image: node
    command: node a.js
    environment: { A: 1, B: 2 }
    ports: ['80:80']
    depends_on: [db]
    deploy: { replicas: 2 }
  db: { image: postgres }
`;

test.each([
  ['environment: { A: !reset null, C: 3 }', 'env', { B: '2', C: '3' }],
  ['environment: !reset { C: 3 }', 'env', {}],
  ['environment: !override [C=3]', 'env', { C: '3' }],
  [
    "ports: ['81:81']",
    'ports',
    new Map([
      [80, 80],
      [81, 81],
    ]),
  ],
  ["ports: !override ['81:81']", 'ports', new Map([[81, 81]])],
  ['ports: !reset []', 'ports', new Map()],
  ['command: !reset null', 'command', ''],
  ['depends_on: { db: !reset null }', 'dependencies', []],
  ['image: null', 'base', 'node'],
  ['command: null', 'command', ''],
  ['environment: [B]', 'env', { A: '1' }],
  ['deploy: { labels: [a] }', 'replicas', 2],
  ['deploy: !override { labels: [a] }', 'replicas', 1],
] as const)('%s, in an override file and on top of a base', async (line, key, value) => {
  const [overridden] = await read({
    'compose.yaml': base,
    'compose.override.yaml': `services:\n  web:\n    ${line}`,
  });
  expect(overridden![key]).toEqual(value);
  const extending = await serviceWith(`extends: { file: base.yaml, service: web }\n    ${line}`, {
    'base.yaml': base,
  });
  expect(extending[key]).toEqual(value);
});

test('a whole service is reset or replaced, also through an alias', async () => {
  const override = 'x-none: &none !reset null\nservices:\n  db: *none\n  web: !override { image: bun }';
  expect(await read({ 'compose.yaml': base, 'compose.override.yaml': override })).toMatchObject([
    { name: 'web', base: 'bun', command: '', dependencies: [] },
  ]);
});

test('a variable in a list cannot be reset by its name', async () => {
  const { env } = await serviceWith('environment: [A=1]', {
    'compose.override.yaml': 'services: { web: { environment: { A: !reset null } } }',
  });
  expect(env).toEqual({ A: '1' });
});
