/** The client in Python, which only needs the standard library. It lies at the root of the project, so it can import its modules. */
import { shellWord } from '../../platform/shell.ts';
import { pythonFor } from '../cluster/python-programs.ts';
import { type ClientSyntax, functionsOf, headingOf, settingsOf } from './blanks.ts';
import { callsOf, parameterWord } from './calls.ts';
import {
  type ClientProgram,
  type ClientRequest,
  quotedList,
  runtimeText,
  snakeCase,
  upperSnakeCase,
} from './client-program.ts';

/** A blocking library in an async function would hold up all other calls, so only a project that is async gets such functions. */
function syntaxFor({ source, speaksHttp }: ClientRequest): ClientSyntax {
  const isAsync = source.includes('async def ');
  const awaiting = isAsync ? 'await ' : '';
  return {
    mark: '#',
    refusal: 'raise Refused()',
    cancellation: isAsync
      ? 'When skerry gives up on a call, it cancels its task. A call that blocks must be a plain def, which gets a thread.'
      : 'When skerry gives up on a call, it sets the threading.Event cancelled. If you write async def, it cancels the task.',
    example: [
      speaksHttp
        ? `For one request: response = ${awaiting}send_http(address, "PUT", "/keys/a", {"value": 7}), with status, body and json().`
        : `For one line over TCP: reply = ${awaiting}send_line(address, "GET a")`,
    ],
    resultNotes: {
      optionalText: 'Return None if the key has no value.',
      lock: 'Return None if the lock is taken, or else Lock(release, fencing_token) with a function. The token is optional.',
    },
    table: {
      open: 'ADDRESSES = {',
      entry: ({ server, address, note }) =>
        `    "${server}": ("${address.replace(':', '", ')}),${note ? ' ' : ''}`,
      close: '}',
    },
    constant: ({ name, kind }) =>
      `${upperSnakeCase(name)} = ${{ names: '[]', number: '-1', flag: 'False' }[kind]}`,
    function({ name, parameters }, blank) {
      const all = [parameters.map(parameterWord), blank && !isAsync ? 'cancelled' : []].flat().join(', ');
      const body = blank ? `raise NotImplementedError("${blank}")` : 'pass';
      return `${isAsync ? 'async ' : ''}def ${snakeCase(name)}(${all}):\n    ${body}`;
    },
  };
}

/** The part of the runtime that depends on the workload. */
function dispatchOf({ type }: ClientRequest): string {
  const { constants, functions, offered } = callsOf(type);
  return [
    `_OFFERED = [${quotedList(offered)}]`,
    `_CONSTANTS = {${constants.map(({ name }) => `"${name}": "${upperSnakeCase(name)}"`).join(', ')}}`,
    '# By the name of a call: its function, the parameters of that, and the kind of its result.',
    '_FUNCTIONS = {',
    ...functions.map(
      ({ name, call, parameters, result }) =>
        `    "${call}": ("${snakeCase(name)}", [${quotedList(parameters)}], "${result}"),`,
    ),
    '}',
  ].join('\n');
}

export function pythonClient(request: ClientRequest): ClientProgram {
  const { scenario, type, speaksHttp } = request;
  const syntax = syntaxFor(request);
  const [file, runtime] = [`${scenario}_client.py`, `${scenario.replace(/\W|^(?=\d)/g, '_')}_runtime`];
  const imported = [
    type === 'mutex' ? 'Lock' : [],
    'Refused',
    speaksHttp ? 'send_http' : 'send_line',
    'serve',
  ].flat();
  const parts = [
    `${headingOf(syntax)}\nfrom ${runtime} import ${imported.join(', ')}\n\n${settingsOf(syntax, request)}`,
    ...functionsOf(syntax, request),
    'if __name__ == "__main__":\n    serve(globals())',
  ];
  return {
    run: `${pythonFor('.')} ${shellWord(file)}`,
    files: {
      [file]: parts.join('\n\n\n'),
      [`${runtime}.py`]: `${runtimeText('runtime.py')}\n\n\n${dispatchOf(request)}`,
    },
  };
}
