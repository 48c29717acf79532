/** Finds the routes of an application while it runs. */
import { readFileSync } from 'node:fs';
import { unlessFailed } from '../../check/plain.ts';
import type { InspectedThread, ProgramInspector } from '../../engine/world/programs/inspector.ts';
import { unguarded } from '../../sandbox/guards/guards.ts';
import { expectSlowEvent } from '../../sandbox/guards/pump.ts';
import { objectsOf } from '../../sandbox/modules/inspector.ts';
import { adonis } from './frameworks/adonis.ts';
import { authJs } from './frameworks/auth-js.ts';
import { betterAuth } from './frameworks/better-auth.ts';
import { express } from './frameworks/express.ts';
import { definesApplications, ExpressApplications } from './frameworks/express-applications.ts';
import { fastify } from './frameworks/fastify.ts';
import { hapi } from './frameworks/hapi.ts';
import { hono } from './frameworks/hono.ts';
import { koa } from './frameworks/koa.ts';
import { nest } from './frameworks/nest.ts';
import { next } from './frameworks/next.ts';
import { trpc } from './frameworks/trpc.ts';
import { graphql } from './graphql.ts';
import { mergeRoutes, withDuplicatesMarked } from './merge.ts';
import { openApi } from './openapi.ts';
import type { AskApplication, RunningApplication, Untyped } from './reader.ts';
import type { ApplicationRoute } from './route.ts';

/** Next.js comes first because it loads code on demand. The readers from `openApi` on build on the routes that the routers have. */
const readers = [
  next,
  express,
  fastify,
  koa,
  hono,
  hapi,
  adonis,
  openApi,
  nest,
  graphql,
  trpc,
  betterAuth,
  authJs,
];

const threadsMax = 4;

export class RouteFinder implements ProgramInspector {
  /** The threads that have started last on each machine. */
  readonly #latest = new Map<string, (typeof globalThis)[]>();
  readonly #serving = new Set<typeof globalThis>();
  readonly #files = new Set<string>();
  readonly #applications = new ExpressApplications();

  started({ host, global, builtin }: InspectedThread): void {
    const earlier = this.#latest.get(host) ?? [];
    this.#latest.delete(host);
    this.#latest.set(host, [...earlier, global].slice(-threadsMax));
    const channels: Untyped = builtin('diagnostics_channel');
    channels.subscribe('http.server.request.start', () => this.#serving.add(global));
  }

  loading(file: string): void {
    this.#files.add(file);
  }

  loaded(file: string, exports: () => unknown): void {
    if (definesApplications(file)) this.#applications.watch(exports());
  }

  /** Call it inside the simulation, once the application listens. `sources` names the readers that have found something. */
  async find(ask: AskApplication): Promise<{ routes: ApplicationRoute[]; sources: string[] }> {
    this.#serving.clear();
    await ask('GET', '/favicon.ico');
    const threads = this.#serving.size > 0 ? [...this.#serving] : [...this.#latest.values()].flat().slice(-1);
    return this.#read(ask, threads);
  }

  /**
   * Like `find`, for the program of one machine. It looks at the routers before it sends anything, since a request for an unknown path may
   * crash the program.
   * @param onProgress gets all that is known after each reader
   */
  async list(
    host: string,
    ask: AskApplication,
    onProgress: (routes: ApplicationRoute[]) => void,
  ): Promise<void> {
    const all = this.#latest.get(host) ?? [];
    const serving = all.filter((thread) => this.#serving.has(thread));
    await this.#read(ask, serving.length > 0 ? serving : all, onProgress);
  }

  async #read(
    ask: AskApplication,
    threads: readonly (typeof globalThis)[],
    onProgress?: (routes: ApplicationRoute[]) => void,
  ) {
    const routes: ApplicationRoute[] = [];
    const sources: string[] = [];
    const files = this.#files;
    let objects: object[] | undefined;
    let lastAnswer: ReturnType<AskApplication> | undefined;
    const application: RunningApplication = {
      ask: (...request) => (lastAnswer = ask(...request)),
      routes,
      objectsWith(...keys) {
        if (objects === undefined && !mentionAll(files, keys)) return [];
        objects ??= threads.flatMap(objectsOf);
        return objects.filter((object) =>
          keys.every((key) => Object.getOwnPropertyDescriptor(object, key)?.value !== undefined),
        );
      },
      mentions: (...words) => mentionAll(files, words),
      expressApplications: () => {
        const keys = ['mountpath', 'settings'];
        const created = threads.flatMap((thread) => this.#applications.createdIn(thread));
        const otherFiles = [...files].filter((file) => !definesApplications(file));
        // Only the heap shows which of several applications are still in use, and those of a bundled Express.
        return created.length === 1 && !mentionAll(otherFiles, keys)
          ? created
          : application.objectsWith(...keys);
      },
      refresh() {
        objects = undefined;
      },
    };
    for (const { name, read } of readers) {
      try {
        const found = structuredClone(withDuplicatesMarked(await read(application)));
        if (mergeRoutes(found).length > 0) sources.push(name);
        routes.push(...found);
        if (found.length > 0) onProgress?.(mergeRoutes(routes));
      } catch {
        // A version of a framework that its reader does not understand must not hide what the others find.
        // An error of `ask` is meant for the caller, though.
        await lastAnswer;
      }
    }
    return { routes: mergeRoutes(routes), sources };
  }
}

/** Whether some file names all of these keys. If none does, a search of the whole heap for such an object is not worth its time. */
function mentionAll(files: Iterable<string>, keys: readonly string[]): boolean {
  expectSlowEvent();
  return [...files].some((file) => {
    // Undefined for a module that is only on a simulated disk.
    const code = unguarded(() => unlessFailed(() => readFileSync(file)));
    return keys.every((key) => code?.includes(key) ?? true);
  });
}
