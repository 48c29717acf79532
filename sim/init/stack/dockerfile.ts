/** What a Dockerfile says about the program in its image. */
import { posix } from 'node:path';
import { quote } from 'shell-quote';
import { joinPath } from '../../platform/paths.ts';
import { filledIn } from '../reading/interpolation.ts';
import type { EnvironmentVariables } from '../reading/scripts.ts';

/** The places in the project from which an absolute path in a container may come, the likeliest first. */
type PathOrigins = (path: string) => string[];

export interface ContainerImage {
  /** The published image on which it is based. Empty if that is unknown. */
  readonly base: string;
  readonly workdir: string;
  /** `entrypoint` and `command` are shell command lines, and may be empty. */
  readonly entrypoint: string;
  readonly command: string;
  readonly env: EnvironmentVariables;
  readonly originsOf: PathOrigins;
}

export interface ImageBuild {
  readonly context: string;
  readonly target?: string | undefined;
  readonly args: EnvironmentVariables;
}

export const publishedImage = (base: string): ContainerImage => ({
  ...{ base, workdir: '/', entrypoint: '', command: '', env: {} },
  originsOf: () => [],
});

/** Converts a Docker command, which is either a string or a list of words, into a shell command line. */
export const shellLine = (command: unknown): string =>
  Array.isArray(command)
    ? command.map((word) => (/^[\w./:=@-]+$/.test(word) ? word : quote([String(word)]))).join(' ')
    : String(command).trim();

/** Where a path comes from if `source` is copied or mounted to `target`. Empty if it is not inside the target. */
export function originIn(source: string, target: string, path: string): string[] {
  const rest = posix.relative(target, path);
  return rest.startsWith('..') ? [] : [posix.join(source, rest)];
}

export function builtImage(dockerfile: string, { context, target, args }: ImageBuild): ContainerImage {
  const stages = new Map<string, ContainerImage>();
  let [stage, image, known] = ['', publishedImage(''), args];
  const lines = dockerfile.replace(/^\s*#.*/gm, '').replace(/\\[ \t\r]*\n\s*/g, ' ');
  for (const [, keyword, written] of lines.matchAll(/^[ \t]*([a-z]+)[ \t]+(.*)/gim)) {
    const text = filledIn(written!, { ...known, ...image.env }).trim();
    const words = [listIn(text) ?? text.split(/\s+/)].flat().filter((word) => !word.startsWith('--'));
    switch (keyword!.toUpperCase()) {
      case 'FROM':
        image = stages.get(words[0]!) ?? publishedImage(words[0] ?? '');
        stage = words[2] ?? String(stages.size);
        break;
      case 'ARG':
        known = { ...assignmentsIn(text), ...known };
        break;
      case 'ENV':
        image = { ...image, env: { ...image.env, ...assignmentsIn(text.replace(/^(\w+)\s+/, '$1=')) } };
        break;
      case 'WORKDIR':
        image = { ...image, workdir: posix.resolve(image.workdir, text.replaceAll('"', '')) };
        break;
      case 'CMD':
        image = { ...image, command: shellLine(listIn(written!) ?? written) };
        break;
      case 'ENTRYPOINT':
        image = { ...image, entrypoint: shellLine(listIn(written!) ?? written) };
        break;
      case 'ADD':
      case 'COPY': {
        const from = /--from=(\S+)/.exec(text)?.[1];
        const inContext: PathOrigins = (path) => [joinPath(context, path)];
        image = withCopy(
          image,
          words,
          from ? (stages.get(from) ?? publishedImage(from)).originsOf : inContext,
        );
      }
    }
    if (stage !== '') stages.set(stage, image);
  }
  return stages.get(target ?? stage) ?? image;
}

/** Applies a `COPY` or `ADD` to the image. A source may be a folder, whose contents are copied, or a file, which keeps its name. */
function withCopy(image: ContainerImage, words: readonly string[], ofSource: PathOrigins): ContainerImage {
  const target = posix.resolve(image.workdir, words.at(-1) ?? '.');
  const sources = words.slice(0, -1).map((source) => posix.resolve('/', source.replaceAll('*', '')));
  const copied: PathOrigins = (path) =>
    sources.flatMap((source) => [
      ...originIn(source, target, path),
      ...(path === posix.join(target, posix.basename(source)) ? [source] : []),
    ]);
  return { ...image, originsOf: (path) => [...copied(path).flatMap(ofSource), ...image.originsOf(path)] };
}

function listIn(text: string): string[] | undefined {
  try {
    return JSON.parse(text).map(String);
  } catch {
    return undefined;
  }
}

const assignmentsIn = (text: string): EnvironmentVariables =>
  Object.fromEntries(
    [...text.matchAll(/(\w+)=(?:(["'])(.*?)\2|(\S*))/g)].map(([, name, , quoted, plain]) => [
      name,
      quoted ?? plain,
    ]),
  );
