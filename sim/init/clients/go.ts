/** The client in Go: a command in the project's module, which can therefore import its packages. */
import { isFile } from '../../programs/commands/files.ts';
import { type ClientSyntax, functionsOf, headingOf, settingsOf } from './blanks.ts';
import { type ClientFunction, callsOf, kindOfParameter, type ParameterName, parameterWord } from './calls.ts';
import {
  type ClientRequest,
  type ClientWriter,
  paragraphs,
  quotedList,
  runtimeText,
} from './client-program.ts';

const parameterTypes = {
  text: 'string',
  amount: 'int64',
  steps: '[]Step',
  writes: 'map[string]string',
  lost: 'func()',
};
const resultTypes = {
  nothing: 'error',
  optionalText: '(value string, isFound bool, err error)',
  number: '(int64, error)',
  numbers: '([]int64, error)',
  lock: '(*Lock, error)',
};

function syntaxFor({ addresses, speaksHttp }: ClientRequest): ClientSyntax {
  const width = Math.max(...addresses.map(({ server }) => `"${server}":`.length));
  return {
    mark: '//',
    refusal: 'return errRefused',
    cancellation: 'When skerry gives up on a call, it cancels ctx.',
    example: [
      speaksHttp
        ? 'For one request: response, err := sendHTTP(ctx, address, "PUT", "/keys/a", "7"), which has a Status and a Body.'
        : 'For one line over TCP: reply, err := sendLine(ctx, address, "GET a")',
    ],
    resultNotes: {
      lock: 'Return nil, nil if the lock is taken, or else &Lock{Release: …, FencingToken: …}. The token is optional.',
    },
    table: {
      open: 'var addresses = map[string]string{',
      entry: ({ server, address }) => `\t${`"${server}":`.padEnd(width)} "${address}",`,
      close: '}',
    },
    constant: ({ name, kind }) =>
      `var ${name} = ${{ names: '[]string{}', number: '-1', flag: 'false' }[kind]}`,
    function({ name, parameters, result }, blank) {
      const typed = parameters.map((each, at) => {
        const [type, next] = [each, parameters[at + 1]].map(
          (other) => other && parameterTypes[kindOfParameter(other)],
        );
        return type === next ? parameterWord(each) : `${parameterWord(each)} ${type}`;
      });
      const all = [blank ? 'ctx context.Context' : [], typed].flat().join(', ');
      return `func ${name}(${all}) ${resultTypes[result]} {\n\t${blank ? `panic("${blank}")` : 'return nil'}\n}`;
    },
  };
}

const suppliedArguments: Readonly<Partial<Record<ParameterName, string>>> = {
  address: 'address',
  amount: 'call.number("amount")',
  steps: 'call.steps()',
  transaction: 'call.transaction.name',
  writes: 'call.transaction.writes',
  lost: 'call.lost',
};

function caseOf({ name, call, parameters, result, task }: ClientFunction): string {
  const args = parameters.map((each) => suppliedArguments[each] ?? `call.text("${each}")`);
  const called = `${name}(${[task ? 'ctx' : [], args].flat().join(', ')})`;
  const returned = {
    nothing: `nil, ${called}`,
    optionalText: `call.optional(${called})`,
    number: called,
    numbers: `call.list(${called})`,
    lock: `call.grant(${called})`,
  };
  return `\tcase "${call}":\n\t\treturn ${returned[result]}`;
}

/** The part of the runtime that depends on the workload. */
function dispatchOf({ type }: ClientRequest): string {
  const { constants, functions, offered } = callsOf(type);
  const fields = [
    `"calls": []string{${quotedList(offered)}}`,
    ...constants.map(({ name }) => `"${name}": ${name}`),
  ];
  return `func skerryOffer() skerryLine {
\treturn skerryLine{${fields.join(', ')}}
}

func (call *skerryCall) perform(ctx context.Context, address string) (any, error) {
\tswitch call.Call {
${functions.map(caseOf).join('\n')}
\t}
\tpanic("this client takes no call " + call.Call)
}`;
}

export const goClient: ClientWriter = (request) => {
  if (!isFile('go.mod')) return undefined;
  const [syntax, folder] = [syntaxFor(request), `${request.scenario}-client`];
  const head = `${headingOf(syntax)}\npackage main\n\nimport (\n\t"context"\n)`;
  return {
    run: `./${folder}`,
    files: {
      [`${folder}/calls.go`]: paragraphs(head, settingsOf(syntax, request), functionsOf(syntax, request)),
      [`${folder}/runtime.go`]: paragraphs(runtimeText('runtime.go'), dispatchOf(request)),
    },
  };
};
