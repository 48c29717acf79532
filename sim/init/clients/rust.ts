/** The client in Rust. As an example of a Cargo package, it can use that package and its dependencies, and needs no further crates. */
import { joinPath } from '../../platform/paths.ts';
import { textIn } from '../../programs/commands/files.ts';
import { type CargoPackage, CargoPrograms, cargoRun, optionsFor } from '../cluster/cargo-programs.ts';
import { commandsOf, unquoted } from '../cluster/shell-script.ts';
import { type ClientSyntax, functionsOf, headingOf, settingsOf } from './blanks.ts';
import { type ClientFunction, callsOf, kindOfParameter, type ParameterName, parameterWord } from './calls.ts';
import {
  type ClientRequest,
  type ClientWriter,
  paragraphs,
  quotedList,
  runtimeText,
  snakeCase,
  upperSnakeCase,
} from './client-program.ts';

/** What differs between calls that block and calls that are async. */
interface CallStyle {
  /** The part of the runtime that has the helpers. */
  readonly runtime: string;
  readonly cancellation: string;
  /** What follows the arguments of a helper. */
  readonly helperEnd: string;
  /** A closure that releases a lock. */
  readonly release: string;
  signature(name: string, parameters: readonly string[], isCancellable: boolean): string;
  /** An expression that runs a function of the client to its end. */
  invocation(name: string, args: readonly string[], isCancellable: boolean): string;
}

const blocking: CallStyle = {
  runtime: 'blocking.rs',
  cancellation: 'When skerry gives up on a call, cancel.is_cancelled() becomes true.',
  helperEnd: ', cancel)?',
  release: 'move || { … }',
  signature: (name, parameters, isCancellable) =>
    `fn ${name}(${[parameters, isCancellable ? 'cancel: &Cancel' : []].flat().join(', ')})`,
  invocation: (name, args, isCancellable) =>
    `${name}(${[args, isCancellable ? 'cancel' : []].flat().join(', ')})`,
};

const withTokio: CallStyle = {
  runtime: 'tokio.rs',
  cancellation: 'When skerry gives up on a call, it drops the future.',
  helperEnd: ').await?',
  release: 'move || async move { … }',
  signature: (name, parameters) => `async fn ${name}(${parameters.join(', ')})`,
  invocation: (name, args) => `finish(cancel, ${name}(${args.join(', ')}))`,
};

const parameterTypes = {
  text: '&str',
  amount: 'i64',
  steps: '&[(String, i64)]',
  writes: '&std::collections::BTreeMap<String, String>',
  lost: "impl Fn() + Send + Sync + 'static",
};
const resultTypes = {
  nothing: '()',
  optionalText: 'Option<String>',
  number: 'i64',
  numbers: 'Vec<i64>',
  lock: 'Option<Lock>',
};

const syntaxFor = ({ speaksHttp }: ClientRequest, style: CallStyle): ClientSyntax => ({
  mark: '//',
  refusal: 'return Err(Refused.into());',
  cancellation: style.cancellation,
  example: speaksHttp
    ? [
        `For one request: let response = send_http(address, "PUT", "/keys/a", "7"${style.helperEnd}; It has a status and a body.`,
        'For a field of JSON: response.json()?.get("value"), which has text, number() and numbers().',
      ]
    : [`For one line over TCP: let reply = send_line(address, "GET a"${style.helperEnd};`],
  resultNotes: {
    lock: `Return None if the lock is taken, or else Lock::new(fencing_token, ${style.release}) with its release.`,
  },
  table: {
    open: 'const ADDRESSES: &[(&str, &str)] = &[',
    entry: ({ server, address }) => `    ("${server}", "${address}"),`,
    close: '];',
  },
  constant: ({ name, kind }) =>
    `const ${upperSnakeCase(name)}: ${{ names: '&[&str] = &[]', number: 'i64 = -1', flag: 'bool = false' }[kind]};`,
  function({ name, parameters, result }, blank) {
    const typed = parameters.map(
      (each) => `${parameterWord(each)}: ${parameterTypes[kindOfParameter(each)]}`,
    );
    const signature = style.signature(snakeCase(name), typed, blank !== undefined);
    return `${signature} -> Result<${resultTypes[result]}, Error> {\n    ${blank ? `panic!("${blank}")` : 'Ok(())'}\n}`;
  },
});

const suppliedArguments: Readonly<Partial<Record<ParameterName, string>>> = {
  address: 'address',
  amount: 'call.fields.get("amount").number()?',
  steps: '&call.steps()',
  transaction: '&call.transaction()',
  writes: '&call.writes()',
  lost: 'call.lost()',
};

/** Closures that turn a result into JSON. */
const encoders = {
  nothing: '|()| "null".to_string()',
  optionalText: '|value| value.map_or("null".to_string(), |value| quoted(&value))',
  number: '|number| number.to_string()',
  numbers: '|numbers| format!("{:?}", numbers)',
  lock: '|lock| call.grant(lock)',
};

/** The part of the runtime that depends on the workload. */
function dispatchOf({ type }: ClientRequest, style: CallStyle): string {
  const { constants, functions, offered } = callsOf(type);
  const fields = constants.map(({ name, kind }) => {
    const constant = `crate::${upperSnakeCase(name)}`;
    return `("${name}", ${kind === 'names' ? `quoted_list(${constant})` : `${constant}.to_string()`})`;
  });
  const armOf = ({ name, call, parameters, result, task }: ClientFunction) => {
    const args = parameters.map((each) => suppliedArguments[each] ?? `&call.text("${each}")`);
    const invocation = style.invocation(`crate::${snakeCase(name)}`, args, task !== undefined);
    return `        "${call}" => ${invocation}.map(${encoders[result]}),`;
  };
  return `fn offer() -> Vec<(&'static str, String)> {
    vec![${[`("calls", quoted_list(&[${quotedList(offered)}]))`, ...fields].join(', ')}]
}

fn perform(call: &Call, address: &str, cancel: &Cancel) -> Result<String, Error> {
    match call.text("call").as_str() {
${functions.map(armOf).join('\n')}
        other => panic!("this client takes no call {}", other),
    }
}`;
}

/** What a manifest says about tokio in a section of dependencies: on one line with any list of features that follows, or in a table. */
function tokioIn(manifest: string, section: RegExp): string {
  const tables = manifest.split(/^\[/m).filter((table) => section.test(table));
  const line = /^tokio(\.workspace)? *=([^[\n]|\[[^\]]*\])*/m;
  return tables.map((table) => (/^[\w.-]+\.tokio\]/.test(table) ? table : line.exec(table)?.[0])).join('');
}

/** Whether the package can always start a runtime of tokio 1. */
function hasTokio({ manifest }: CargoPackage): boolean {
  const declared = tokioIn(manifest, /^(dev-)?dependencies\b/);
  const ofWorkspace = declared.includes('workspace')
    ? tokioIn(textIn('Cargo.toml'), /^workspace\.dependencies\b/)
    : '';
  const all = declared + ofWorkspace;
  return /"(full|rt[\w-]*)"/.test(all) && !/optional *= *true|"\D?0\./.test(all);
}

export const rustClient: ClientWriter = (request) => {
  const cargo = new CargoPrograms();
  const ofNodes = request.commands
    .flatMap((command) => commandsOf(command, '.'))
    .flatMap(({ words, folder }) => cargo.ownerOf(cargo.programOf(words.map(unquoted), folder)?.entry) ?? []);
  const owner = [...ofNodes, ...cargo.packages].find(
    ({ manifest }) => !/^autoexamples *= *false/m.test(manifest),
  );
  if (owner === undefined) return undefined;
  const name = `${request.scenario.replace(/\W/g, '_')}_client`;
  const folder = joinPath(owner.folder, 'examples', name);
  const style = hasTokio(owner) ? withTokio : blocking;
  const syntax = syntaxFor(request, style);
  return {
    run: cargoRun([...optionsFor(owner, '.'), '--example', name]),
    files: {
      [`${folder}/main.rs`]: paragraphs(
        `${headingOf(syntax)}\n#![allow(unused)]\n\nmod runtime;\nuse runtime::*;`,
        settingsOf(syntax, request),
        functionsOf(syntax, request),
        'fn main() {\n    serve();\n}',
      ),
      [`${folder}/runtime.rs`]: paragraphs(
        runtimeText('runtime.rs'),
        runtimeText(style.runtime),
        dispatchOf(request, style),
      ),
    },
  };
};
