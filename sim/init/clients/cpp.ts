/** The client in C++23: one file to compile, which includes its runtime. */
import { shellWord } from '../../platform/shell.ts';
import { isFolder } from '../../programs/commands/files.ts';
import { type ClientSyntax, functionsOf, headingOf, settingsOf } from './blanks.ts';
import {
  type ClientConstant,
  type ClientFunction,
  callsOf,
  kindOfParameter,
  type ParameterName,
  parameterWord,
} from './calls.ts';
import {
  type ClientRequest,
  type ClientWriter,
  paragraphs,
  quotedList,
  runtimeText,
  snakeCase,
} from './client-program.ts';

const parameterTypes = {
  text: 'std::string',
  amount: 'std::int64_t',
  steps: 'std::vector<skerry::Step>',
  writes: 'std::map<std::string, std::string>',
  lost: 'std::function<void()>',
};
const resultTypes = {
  nothing: 'void',
  optionalText: 'std::optional<std::string>',
  number: 'std::int64_t',
  numbers: 'std::vector<std::int64_t>',
  lock: 'std::optional<skerry::Lock>',
};

const declarationOf = ({ name, kind }: ClientConstant): string =>
  `const ${{ names: 'std::vector<std::string>', number: 'std::int64_t', flag: 'bool' }[kind]} ${snakeCase(name)}`;

function signatureOf({ name, parameters, result, task }: ClientFunction): string {
  const typed = parameters.map((each) => `${parameterTypes[kindOfParameter(each)]} ${parameterWord(each)}`);
  return `${resultTypes[result]} ${snakeCase(name)}(${[typed, task ? 'std::stop_token stop' : []].flat().join(', ')})`;
}

const syntaxFor = ({ speaksHttp }: ClientRequest): ClientSyntax => ({
  mark: '//',
  refusal: 'throw skerry::Refused();',
  cancellation:
    'When skerry gives up on a call, it requests a stop. A std::logic_error counts as a mistake in this file.',
  example: speaksHttp
    ? [
        'For one request: auto response = skerry::send_http(address, "PUT", "/keys/a", "7", stop); It has a status and a body.',
        'For a field of JSON: response.json()["value"], which has an optional text, and numbers().',
      ]
    : ['For one line over TCP: std::string reply = skerry::send_line(address, "GET a", stop);'],
  resultNotes: {
    lock: 'Return nothing if the lock is taken, or else skerry::Lock{[=] { … }, fencing_token} with its release. The token is optional.',
  },
  table: {
    open: 'const std::map<std::string, std::string> addresses = {',
    entry: ({ server, address }) => `    {"${server}", "${address}"},`,
    close: '};',
  },
  constant: (constant) =>
    `${declarationOf(constant)} = ${{ names: '{}', number: '-1', flag: 'false' }[constant.kind]};`,
  function: (described, blank) =>
    `${signatureOf(described)} {${blank ? `\n    throw std::logic_error("${blank}");\n` : ''}}`,
});

const suppliedArguments: Readonly<Partial<Record<ParameterName, string>>> = {
  address: 'address',
  amount: 'std::stoll(text("amount"))',
  steps: 'steps()',
  transaction: 'origin->transaction',
  writes: 'origin->writes',
  lost: 'lost()',
};

function branchOf({ name, call, parameters, result, task }: ClientFunction): string {
  const args = parameters.map((each) => suppliedArguments[each] ?? `text("${each}")`);
  const called = `::${snakeCase(name)}(${[args, task ? 'session->stop.get_token()' : []].flat().join(', ')})`;
  const statement =
    result === 'nothing' ? called : `return ${result === 'lock' ? 'grant' : 'json'}(${called})`;
  return `    if (text("call") == "${call}") ${statement};`;
}

/** The part of the runtime that depends on the workload. */
function dispatchOf({ type }: ClientRequest): string {
  const { constants, functions, offered } = callsOf(type);
  const declarations = [
    ...constants.map((constant) => `extern ${declarationOf(constant)}`),
    ...functions.map(signatureOf),
  ];
  const fields = [
    `{"calls", json(std::vector<std::string>{${quotedList(offered)}})}`,
    ...constants.map(({ name }) => `{"${name}", json(::${snakeCase(name)})}`),
  ];
  return `${declarations.join(';\n')};

inline std::map<std::string, std::string> skerry::offer() {
    return {${fields.join(', ')}};
}

inline std::string skerry::Call::perform(const std::string& address) const {
${functions.map(branchOf).join('\n')}
    return "null";
}`;
}

export const cppClient: ClientWriter = (request) => {
  const [syntax, folder] = [syntaxFor(request), `${request.scenario}-client`];
  const headers = ['.', 'include', 'src'].filter(isFolder).map((path) => `-I${path}`);
  const [source, executable] = [`${folder}/calls.cpp`, `./${folder}/client`].map(shellWord);
  return {
    run: `c++ -std=c++23 -pthread ${headers.join(' ')} ${source} -o ${executable} && ${executable}`,
    files: {
      [`${folder}/calls.cpp`]: paragraphs(
        `${headingOf(syntax)}\n#include "runtime.hpp"`,
        settingsOf(syntax, request),
        functionsOf(syntax, request),
      ),
      [`${folder}/runtime.hpp`]: paragraphs(runtimeText('runtime.hpp'), dispatchOf(request)),
    },
  };
};
