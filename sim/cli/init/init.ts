/** `skerry init`: writes a starter scenario and test, for a new protocol or an existing service. */
import { mkdir, readFile, stat, writeFile } from 'node:fs/promises';
import { basename, dirname, extname, join, relative } from 'node:path';
import { quoted } from '../arguments.ts';
import type { Command, ParsedArgs, Session } from '../command.ts';
import { type ExitCode, exitCodes } from '../exit.ts';
import { fileTrouble, UsageError } from '../usage-error.ts';
import { portIn, serviceScenario, serviceTest } from './service-starter.ts';
import { starterProtocol, starterScenario, starterTest } from './starter.ts';

const nameDefault = 'my-protocol';

export const init: Command = {
  name: 'init',
  takes: '[name]',
  options: {
    service: {
      value: 'FILE',
      about: 'Write them for this Node program, instead of a new protocol',
      example: 'server.js',
    },
  },
  examples: [
    ['skerry init', `${nameDefault}.yaml, ${nameDefault}.ts and ${nameDefault}.test.ts in this folder`],
    ['skerry init stores/ledger', 'ledger.yaml, ledger.ts and ledger.test.ts in the folder stores'],
    [
      'skerry init shop --service server.js',
      'shop.yaml and shop.test.ts, which run the service in server.js',
    ],
  ],
  run: initCommand,
};

async function initCommand(given: ParsedArgs, { terminal }: Session): Promise<ExitCode> {
  given.atMost(1);
  const service = given.text('service');
  const path =
    given.positional[0] ?? (service === undefined ? nameDefault : basename(service, extname(service)));
  const name = basename(path);
  if (!/^[A-Za-z][\w-]*$/.test(name)) {
    throw new UsageError(
      `${quoted(path)} cannot be the name of a ${service === undefined ? 'protocol' : 'service'}`,
      'A name has letters, digits, - and _, and starts with a letter: skerry init my-protocol',
    );
  }
  const folder = dirname(path);
  const texts = service === undefined ? protocolTexts(name) : await serviceTexts(name, service, folder);
  const files = texts.map(([file, text, about]) => ({ path: join(folder, file), text, about }));
  await refuseToOverwrite(files.map(({ path }) => path));
  for (const { path, text } of files) {
    try {
      await mkdir(folder, { recursive: true });
      await writeFile(path, text, { flag: 'wx' });
    } catch (error) {
      throw new UsageError(`${path} could not be written: ${fileTrouble(error)}`);
    }
  }
  const { palette, print } = terminal;
  for (const { path, about } of files) print(`${palette.good('✓')} ${path}  ${palette.faint(about)}`);
  const [scenario, test] = [files[0]!.path, files.at(-1)!.path];
  print('');
  print(`Next: ${palette.command(`skerry run ${scenario}`)}, ${palette.command(`npx vitest run ${test}`)}`);
  return exitCodes.ok;
}

/** The name, text and purpose of each file. */
type Texts = readonly (readonly [name: string, text: string, about: string])[];

const protocolTexts = (name: string): Texts => [
  [`${name}.yaml`, starterScenario(name), 'what happens: servers, clients, faults, checks'],
  [`${name}.ts`, starterProtocol(name), 'the protocol: a key-value store on one server'],
  [`${name}.test.ts`, starterTest(name), 'a vitest test: a test body, and the scenario'],
];

async function serviceTexts(name: string, service: string, folder: string): Promise<Texts> {
  const program = await readFile(service, 'utf8').catch((error) => {
    throw new UsageError(`${service} could not be read: ${fileTrouble(error)}`);
  });
  const path = relative(folder, service);
  const run = path.startsWith('.') ? path : `./${path}`;
  const port = portIn(program);
  return [
    [`${name}.yaml`, serviceScenario(name, run, port), 'what happens: programs, requests, faults'],
    [`${name}.test.ts`, serviceTest(name, run, port), 'a vitest test: a test body'],
  ];
}

async function refuseToOverwrite(files: readonly string[]): Promise<void> {
  for (const file of files) {
    const exists = await stat(file).then(
      () => true,
      () => false,
    );
    if (exists)
      throw new UsageError(
        `${file} exists already, and is left alone`,
        'Choose another name: skerry init <name>',
      );
  }
}
