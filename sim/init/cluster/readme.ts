/** What the documents of a project say about starting and using it. */

import { existsSync, readdirSync } from 'node:fs';
import { parsed } from '../../http/messages.ts';
import { joinPath } from '../../platform/paths.ts';
import { isFile, manifestIn, textIn } from '../../programs/commands/files.ts';
import { takeOption } from '../../programs/commands/shell.ts';
import { commandsOf, unquoted } from './shell-script.ts';
import { isForClients, words } from './words.ts';

const readmesIn = (folder: string): string[] =>
  readdirSync(folder).flatMap((name) => (/^readme(\.\w+)?$/i.test(name) ? joinPath(folder, name) : []));

/** The README in the working directory. A package directly below the root of a repository may rely on the one there. */
export const readmeFile = (): string | undefined =>
  readmesIn('.')[0] ?? (existsSync('../.git') && !existsSync('.git') ? readmesIn('..')[0] : undefined);

/** Empty if there is no README. */
export const readmeText = (): string => textIn(readmeFile() ?? 'README.md');

/**
 * Extracts the code from Markdown: fenced blocks (even an unclosed last one), indented blocks, inline commands, and commands on bare lines.
 */
export const codeIn = (markdown: string): string[] =>
  [
    ...markdown.matchAll(
      /```.*\n([\s\S]*?)(?:```|(?![\s\S]))|`([^`\n]+ [^`\n]+)`|((?:^(?: {4}|\t)(?![ \t]*```).+\n)+)|^((?:\$ )?(?:\w+=\S* )*(?:node|npm|npx|yarn|pnpm|go run|cargo run|python3?|curl) [^`\n]+)$/gm,
    ),
  ].map(([, fenced, inline, indented, bare]) => fenced ?? inline ?? indented ?? bare!);

/**
 * The groups of a README's commands that may be meant to run together. A README often shows several ways to start the nodes, or adds nodes
 * later, so a group ends where an alternative begins, and at each call of a client.
 */
export function walkthroughsIn(markdown: string): string[] {
  const separator = 'curl';
  // The call of a client is code wherever it stands, so it can take the place of a heading or a comment.
  const marked = markdown.replace(new RegExp(words.alternative, 'gim'), (line) => `${separator} -\n${line}`);
  return codeIn(marked).join('\n').split(words.clientCall);
}

/** Whether the project in the working directory calls itself a cluster. */
export function describesCluster(): boolean {
  const { name, description, keywords } = manifestIn('.') as Readonly<Record<string, unknown>>;
  const readme = readmeText();
  return (
    words.cluster.test([name, description, keywords, readme.slice(0, 2_000)].join(' ')) ||
    words.peers.test(readme) ||
    words.commit.test(headlineOfProject())
  );
}

/** How many characters at the start of a README are searched for a description of the project. */
const headlineLength = 300;

/** What the project in the working directory says that it is, without badges. */
export function headlineOfProject(): string {
  const { description = '' } = manifestIn('.') as { readonly description?: string };
  return `${description} ${readmeText()
    .replace(/\[?!\[.*\)|<[^>]*>/g, '')
    .slice(0, headlineLength)}`;
}

/**
 * The template that a README says to copy to `file`. If there are several, picks the last one before the first command that mentions
 * `neededBy`.
 * @param neededBy the name of a Compose file
 */
export function templateOf(file: string, neededBy: string, markdown: string): string | undefined {
  const commands = commandsOf(codeIn(markdown).join('\n'), '.');
  const use = commands.findIndex((command) => command.words.some((word) => word.endsWith(neededBy)));
  const templates = commands.slice(0, use < 0 ? undefined : use).flatMap(({ words: line, folder }) => {
    const [from = '', to = ''] = line.slice(-2).map((word) => joinPath(folder, unquoted(word)));
    const isCopy = /^(cp|copy|mv)$/.test(line[0] ?? '') && to === joinPath(file);
    return isCopy && !/^(\.\.|\/)/.test(from) && isFile(from) ? from : [];
  });
  return templates.at(-1);
}

/** A request that a README shows. */
export interface ExampleRequest {
  readonly method: string;
  readonly url: string;
  /** The body, parsed if it is JSON. Null if there is none. */
  readonly body: unknown;
}

/** Whether a request seems to tell a node about another one. */
export function isIntroduction({ method, url }: ExampleRequest): boolean {
  const { pathname, search } = new URL(url);
  const isWrite = /^(PUT|POST)$/.test(method);
  return words.join.test(pathname)
    ? (isWrite || (method === 'GET' && search !== '')) && !words.harmful.test(pathname)
    : isWrite && words.membership.test(pathname) && isForClients(pathname);
}

/** The requests that a README shows, as `curl` commands or as raw HTTP. */
export const exampleRequests = (markdown: string): ExampleRequest[] => [
  ...curlCalls(markdown),
  ...codeIn(markdown).flatMap(plainRequests),
];

/** A line such as `POST /kv`, perhaps some headers, and a body in JSON. */
const plainRequests = (code: string): ExampleRequest[] =>
  [
    ...code.matchAll(/^(PUT|POST) +((?:http:\/)?\/\S*).*\n(?:[\w-]+:.*\n)*\n?(\{.*\}|\{[\s\S]*?^\})/gm),
  ].flatMap(([, method, target, body]) => {
    const url = target!.replace(/^\//, 'http://localhost/');
    return URL.canParse(url) ? { method: method!, url, body: parsed(body!) } : [];
  });

const curlCalls = (markdown: string): ExampleRequest[] =>
  codeIn(markdown)
    .flatMap((code) => commandsOf(code, '.'))
    .flatMap((command) => curlRequestOf(command.words) ?? [])
    .map(({ method, url, body = '' }) => ({ method, url, body: parsed(body) }));

/**
 * The request that a call of curl sends, with the names of its headers in lower case. Undefined for any other command.
 * @param line its words, still quoted
 */
export function curlRequestOf(line: readonly string[]) {
  const args = line.map(unquoted).map((word) => word.replace(/^-X(?=\w)/, '-X='));
  if (!args.includes('curl')) return undefined;
  const bodies = takeOption(args, /^(-d|--(data(-\w+)?|json))$/);
  const methods = takeOption(bodies.rest, /^(-X|--request)$/);
  const headers = takeOption(methods.rest, /^(-H|--header)$/);
  const url = headers.rest
    .find((word) => /^(https?:\/\/|[\w.-]+:\d+\/)/.test(word))
    ?.replace(/^(?!https?:)/, 'http://');
  if (url === undefined || !URL.canParse(url)) return undefined;
  const fields = headers.values.map((header) => header.split(/: *(.*)/s));
  return {
    method: (methods.values[0] ?? (bodies.values.length > 0 ? 'POST' : 'GET')).toUpperCase(),
    url,
    body: bodies.values.length > 0 ? bodies.values.join('&') : undefined,
    headers: Object.fromEntries(fields.map(([name = '', value = '']) => [name.toLowerCase(), value])),
  };
}
