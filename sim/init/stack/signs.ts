/** What packages, images and code show about the purpose of a program. */
import { textIn } from '../../programs/commands/files.ts';
import type { Code } from '../reading/code.ts';
import { webFrameworks } from '../reading/workspaces.ts';

const frontEndTools =
  /"(next|nuxt|vite|astro|gatsby|expo|parcel|react-scripts|webpack-dev-server|@angular\/core|@vue\/cli-service)"\s*:/;
const proxies = [
  'http-proxy',
  'http-proxy-middleware',
  'express-http-proxy',
  '@fastify/http-proxy',
  'fast-gateway',
];

export const nodeImage = /(^|\/)node(js\d*)?([:@-]|$)/;
/** Matches from the first word of a line that starts a Node program. */
export const nodeCommand = /(?<![^\s"'])(node|nodemon|npm|npx|pnpm|yarn|tsx|ts-node) .*/;

export const hasFrontEnd = (folder: string): boolean => frontEndTools.test(textIn(`${folder}/package.json`));

export const isProxy = ({ packages }: Code): boolean => proxies.some((name) => packages.has(name));

export const servesHttp = ({ source, packages }: Code): boolean =>
  !source.includes('createMicroservice') &&
  (/\.listen\(|\bserve\(/.test(source) || webFrameworks.some((name) => packages.has(name)));

/** Estimates how many write routes the code declares, by matching the syntax of common routers. */
export const writeCount = ({ source }: Code): number =>
  source.match(
    /\.(post|put|patch|delete)(<.*>)?\(\s*["'`]\/|@(Post|Put|Patch|Delete|Mutation)\(|\.mutation\(|type Mutation/g,
  )?.length ?? 0;

/** The port numbers and `PORT` variable names that the code passes to `listen` or `serve`, or assigns to `port`. */
export const portExpressions = ({ source }: Code): string[] =>
  [/(?:\.listen|\bserve)\((?:\s*\{[^}]*?\bport\b)?([^,;\n]*)/g, /\bport(?:: number)? *=([^,;\n]*)/gi]
    .flatMap((pattern) => [...source.matchAll(pattern)])
    .flatMap(([, expression]) => expression!.match(/\b(\w*PORT\w*|\d{2,5})\b/g) ?? []);
