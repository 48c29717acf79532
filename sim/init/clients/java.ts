/** The client in Java, which is compiled against the class path of the nodes, so that it can use the project's own library. */
import { basename, resolve } from 'node:path';
import { distinctBy } from '../../check/collections.ts';
import { relativePath } from '../../platform/paths.ts';
import { shellWord } from '../../platform/shell.ts';
import { isFolder, textIn } from '../../programs/commands/files.ts';
import { commandsOf, unquoted } from '../cluster/shell-script.ts';
import { type ClientSyntax, functionsOf, headingOf, settingsOf } from './blanks.ts';
import { type ClientFunction, callsOf, kindOfParameter, type ParameterName, parameterWord } from './calls.ts';
import {
  type ClientRequest,
  type ClientWriter,
  paragraphs,
  quotedList,
  runtimeText,
  upperSnakeCase,
} from './client-program.ts';

const parameterTypes = {
  text: 'String',
  amount: 'long',
  steps: 'List<Step>',
  writes: 'Map<String, String>',
  lost: 'Runnable',
};
const resultTypes = {
  nothing: 'void',
  optionalText: 'String',
  number: 'long',
  numbers: 'List<Long>',
  lock: 'Lock',
};

const syntaxFor = ({ speaksHttp }: ClientRequest): ClientSyntax => ({
  mark: '//',
  refusal: 'throw new Refused();',
  cancellation: 'Each call has a thread of its own, which skerry interrupts when it gives up on the call.',
  example: speaksHttp
    ? [
        'For one request: Response response = sendHttp(address, "PUT", "/keys/a", "7"); It has a status and a body.',
        'For a field of JSON: response.field("value") as text, or response.numbers("items").',
      ]
    : ['For one line over TCP: String reply = sendLine(address, "GET a");'],
  resultNotes: {
    optionalText: 'Return null if the key has no value.',
    lock: 'Return null if the lock is taken, or else new Lock(() -> { … }, fencingToken) with its release. The token is optional.',
  },
  table: {
    open: 'static final String[][] ADDRESSES = {',
    entry: ({ server, address }) => `    {"${server}", "${address}"},`,
    close: '};',
  },
  constant({ name, kind }) {
    const [type, value] = { names: ['String[]', '{}'], number: ['long', '-1'], flag: ['boolean', 'false'] }[
      kind
    ];
    return `static final ${type} ${upperSnakeCase(name)} = ${value};`;
  },
  function({ name, parameters, result }, blank) {
    const typed = parameters.map((each) => `${parameterTypes[kindOfParameter(each)]} ${parameterWord(each)}`);
    const body = blank ? `\n    throw new UnsupportedOperationException("${blank}");\n` : '';
    return `static ${resultTypes[result]} ${name}(${typed.join(', ')}) throws Exception {${body}}`;
  },
});

const suppliedArguments: Readonly<Partial<Record<ParameterName, string>>> = {
  address: 'address',
  amount: 'call.number("amount")',
  steps: 'call.steps()',
  transaction: 'call.transaction()',
  writes: 'call.writes()',
  lost: 'call::lost',
};

function caseOf({ name, call, parameters, result }: ClientFunction): string {
  const called = `SkerryClient.${name}(${parameters.map((each) => suppliedArguments[each] ?? `call.text("${each}")`).join(', ')})`;
  const statements =
    result === 'nothing'
      ? `${called}; return null;`
      : `return ${result === 'lock' ? `call.grant(${called})` : called};`;
  return `            case "${call}": ${statements}`;
}

/** The part of the runtime that depends on the workload. */
function dispatchOf({ type }: ClientRequest): string {
  const { constants, functions, offered } = callsOf(type);
  const fields = [
    `{"calls", new String[] {${quotedList(offered)}}}`,
    ...constants.map(({ name }) => `{"${name}", SkerryClient.${upperSnakeCase(name)}}`),
  ];
  return `class SkerryCalls {
    static Object[][] offer() {
        return new Object[][] {${fields.join(', ')}};
    }

    static Object perform(SkerryRuntime.SkerryCall call, String address) throws Exception {
        switch (call.text("call")) {
${functions.map(caseOf).join('\n')}
            default: throw new UnsupportedOperationException("this client takes no call " + call.text("call"));
        }
    }
}`;
}

/** The class paths and jars that a command gives to Java, itself or in the script that it starts. */
function classPathIn(command: string, base = '.', depth = 1): string[] {
  return commandsOf(command, base).flatMap(({ words: quoted, folder }) => {
    const words = quoted.map(unquoted);
    const script = words.find((word) => word.endsWith('.sh'));
    if (script !== undefined && depth > 0)
      return classPathIn(textIn(resolve(folder, script)), folder, depth - 1);
    if (!words.some((word) => /(^|\/)java$/.test(word))) return [];
    const named = words.filter(
      (word, at) => /^(-cp|-classpath|--class-path|-jar)$/.test(words[at - 1] ?? '') || word.endsWith('.jar'),
    );
    // Without a class path, Java looks in the folder in which it runs.
    return (named.length > 0 ? named : ['.'])
      .flatMap((path) => path.replace(/^CLASSPATH=/, '').split(':'))
      .filter((entry) => /^[^-$`{][^$`{]*$/.test(entry))
      .map((entry) => (entry.startsWith('/') ? entry : relativePath('.', resolve(folder, entry)) || '.'));
  });
}

/** Where Maven and Gradle put the classes of a project, and where Maven copies its dependencies. */
const usualClassPath = (): string[] =>
  ['target/classes', 'target/dependency/*', 'build/classes/java/main'].filter((entry) =>
    isFolder(entry.replace('/*', '')),
  );

/** Each client is a JVM of its own, so these leave out threads and work that a short life does not repay. A run takes less than half as long. */
const quickStart = '-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData';

export const javaClient: ClientWriter = (request) => {
  const [syntax, folder] = [syntaxFor(request), `${request.scenario}-client`];
  // Nodes often have a folder each, with a copy of the same jar.
  const ofNodes = distinctBy(
    request.commands.flatMap((command) => classPathIn(command)),
    (entry) => (entry.endsWith('.jar') ? basename(entry) : entry),
  );
  const classPath = ofNodes.length > 0 ? ofNodes : usualClassPath();
  const classes = `${folder}/classes`;
  const option = (entries: readonly string[]) =>
    entries.length > 0 ? `-cp ${shellWord(entries.join(':'))} ` : '';
  const members = paragraphs(settingsOf(syntax, request), functionsOf(syntax, request)).replace(
    /^(?=.)/gm,
    '    ',
  );
  return {
    run: `javac ${option(classPath)}-d ${shellWord(classes)} ${shellWord(folder)}/*.java && java ${quickStart} ${option([classes, ...classPath])}SkerryClient`,
    files: {
      [`${folder}/SkerryClient.java`]: `${headingOf(syntax)}\nimport java.util.*;\n\nclass SkerryClient extends SkerryRuntime {\n${members}\n}`,
      [`${folder}/SkerryRuntime.java`]: paragraphs(runtimeText('SkerryRuntime.java'), dispatchOf(request)),
    },
  };
};
