/**
 * Watches what a program does with the request that is being tried: which fields it looks for, and what it compares their values with.
 * The comparisons suggest valid values, as they do in fuzzers (Aschermann et al., *REDQUEEN*, NDSS 2019, §III).
 */
import { types } from 'node:util';
import type { InspectedThread, ProgramInspector } from '../../../../sim/engine/world/programs/inspector.ts';
import type { Untyped } from '../../../../sim/sandbox/modules/node-internals.ts';

/** Where a field is in a request: `['body', 'items', '0', 'id']`. It begins with `body`, `query`, `parameters`, `headers` or `cookies`. */
export type RequestPlace = readonly string[];

export interface WatchedReads {
  /** The fields that the program has looked for, in order, whether or not they were there. */
  readonly lookups: readonly RequestPlace[];
  /** The fields in `lookups` that the request did not have. */
  readonly missed: readonly RequestPlace[];
  /** For each text in the body, the lists that it was not in, and the patterns that it did not match. */
  readonly mismatches: ReadonlyMap<string, readonly (readonly string[] | RegExp)[]>;
  /** What its validator has found wrong. */
  readonly issues: readonly object[];
  /** Whether the program has understood the encoding of the body. */
  readonly isParsed: boolean;
  /** Whether it has copied the body or gone through its keys. It may then want fields that it was not seen to look for. */
  readonly isEnumerated: boolean;
  /** The claims that the program has looked for in a JSON Web Token signed by skerry. Undefined if it has not decoded any token. */
  readonly claims: readonly string[] | undefined;
}

/** Properties that libraries read on any object to find out its type. They are not fields of the request. */
const typeTest =
  /^(then|catch|length|size|pipe|inspect|prototype|nodeType|buffer|byteLength|getSQL|to(JSON|Postgres|SQL|Object|Json|Date)|is(Joi|Raw\w*|Sequelize\w*|Luxon\w*|Immutable|Axios\w*)|(?!_(csrf|token|id)$)[_$@].*|\d+|.*[^\w-].*|)$/;
const optionsMax = 300;

export class ReadWatcher implements ProgramInspector {
  readonly #hosts: readonly string[];
  readonly #originals = new WeakMap<object, object>();
  readonly #issues = new Set<Untyped>();
  #body: string | undefined;
  #lookups = new Map<string, RequestPlace>();
  #missed = new Map<string, RequestPlace>();
  #mismatches = new Map<string, (string[] | RegExp)[]>();
  #isParsed = false;
  #isEnumerated = false;
  #claims: Map<string, RequestPlace> | undefined;
  /**
   * Uncaught errors, which are recorded here instead of ending the program. Wrongly guessed requests cause many, and restarting is slow.
   */
  readonly uncaught: string[] = [];
  /** The first such error since the request began, unless the program has a handler of its own for it. */
  crash: string | undefined;

  /** @param hosts the machines that may run the service */
  constructor(hosts: readonly string[]) {
    this.#hosts = hosts;
  }

  started(thread: InspectedThread): void {
    if (!this.#hosts.includes(thread.host)) return;
    let isAdapted = false;
    (thread.builtin('diagnostics_channel') as Untyped).subscribe(
      'http.server.request.start',
      ({ request }: Untyped) => {
        // Until its first request, a program runs at full speed and crashes as usual.
        if (!isAdapted) this.#adapt(thread.global);
        isAdapted = true;
        this.#watchRequest(request);
      },
    );
    // Patch this one right away, because packages keep references to it when they load.
    this.#after(thread.global.JSON, 'parse', (value, _, text) =>
      this.#body !== undefined && text?.length === this.#body.length && String(text) === this.#body
        ? this.#parsed(value)
        : this.#ifToken(value, text),
    );
  }

  /** @param body the body of the next request */
  begin(body: string | undefined): void {
    [this.#body, this.#lookups, this.#mismatches] = [body, new Map(), new Map()];
    [this.#isParsed, this.#isEnumerated, this.#missed, this.crash] = [false, false, new Map(), undefined];
    this.#claims = undefined;
    this.#issues.clear();
    for (const [, text] of body?.matchAll(/[:[]"([^"\\]{3,})"/g) ?? []) this.#mismatches.set(text!, []);
  }

  get reads(): WatchedReads {
    return {
      lookups: [...this.#lookups.values()],
      missed: [...this.#missed.values()],
      mismatches: this.#mismatches,
      issues: [...this.#issues].flatMap(summaryOf),
      isParsed: this.#isParsed,
      isEnumerated: this.#isEnumerated,
      claims: this.#claims && [...this.#claims.values()].map((path) => path[1]!),
    };
  }

  #adapt(global: Untyped): void {
    const noteList = (isFound: boolean, list: Iterable<unknown>, value: string) => {
      const known = isFound ? undefined : this.#mismatches.get(value);
      const options = known === undefined ? [] : [...list];
      if (options.length <= optionsMax && typeof options[0] === 'string') known!.push(options.map(String));
      return isFound;
    };
    this.#after(global.Array.prototype, 'includes', noteList);
    this.#after(global.Array.prototype, 'indexOf', (at, list, value) =>
      noteList(at >= 0, list, value) ? at : -1,
    );
    // Validators collect their issues in a list, even if the response does not show them.
    const [{ push }, issues] = [global.Array.prototype, this.#issues];
    global.Array.prototype.push = function (this: unknown[], ...items: Untyped[]) {
      if (isIssue(items[0]) && issues.size < optionsMax) issues.add(items[0]);
      return Reflect.apply(push, this, items);
    };
    this.#after(global.Set.prototype, 'has', noteList);
    this.#after(global.RegExp.prototype, 'test', (isMatch, pattern, value) => {
      if (!isMatch && this.#mismatches.has(value) && /^\^.*\$$/.test(pattern.source))
        this.#mismatches.get(value)!.push(new RegExp(pattern.source, pattern.flags));
      return isMatch;
    });
    // Patch `json` along the whole prototype chain, since a framework may have replaced Node's `Request` with a subclass.
    let owner = global.Request.prototype;
    for (; owner?.json !== undefined; owner = Object.getPrototypeOf(owner))
      this.#after(owner, 'json', (promise) => promise.then((value: unknown) => this.#parsed(value)));
    const { structuredClone } = global;
    global.structuredClone = (value: object, options: unknown) =>
      structuredClone(this.#originals.get(value) ?? value, options);
    // Handlers in the style of `fetch` read headers and parameters through these.
    this.#after(global.Headers.prototype, 'get', (value, headers, name) => {
      if (headers.has('host')) this.#note(['headers', String(name).toLowerCase()], value === null);
      return value;
    });
    this.#after(global.URLSearchParams.prototype, 'get', (value, _, name) => {
      this.#note(['query', String(name)], value === null);
      return value;
    });
    let isHandled = false;
    // A rejection that nobody handles becomes an uncaught exception.
    for (const event of ['uncaughtException', 'unhandledRejection']) {
      isHandled ||= global.process.listenerCount(event) > 0;
      const isFatal = !isHandled;
      global.process.removeAllListeners(event).on(event, (error: unknown) => {
        this.uncaught.push(String(error));
        if (isFatal) this.crash ??= String(error);
      });
    }
  }

  #note(path: RequestPlace, isMissed: boolean, [lookups, missed] = [this.#lookups, this.#missed]): void {
    lookups.set(path.join('.'), path);
    if (isMissed) missed.set(path.join('.'), path);
  }

  /** Watches the headers, and the properties in which middleware stores what it has parsed. */
  #watchRequest(request: Untyped): void {
    request.headers = this.#watched(request.headers, ['headers']);
    for (const part of ['body', 'query', 'cookies']) {
      let assigned: unknown;
      Object.defineProperty(request, part, {
        configurable: true,
        get: () =>
          this.#watched(assigned ?? Reflect.get(Object.getPrototypeOf(request), part, request), [part]),
        set: (value) => {
          assigned = value;
          if (part === 'body' && !this.#isParsed && isData(value) && Object.keys(value).length > 0)
            this.#isParsed = true;
        },
      });
    }
  }

  #parsed(value: unknown): unknown {
    this.#isParsed = true;
    return this.#watched(value, ['body']);
  }

  /**
   * Detects parsed JSON that is part of a JSON Web Token, and watches which claims are read. A token's header begins with `alg`, and the
   * claims that skerry signs begin with `iat`.
   */
  #ifToken(value: unknown, text: unknown): unknown {
    const start = typeof text === 'string' && text.slice(0, 7);
    if (start === '{"alg":' || start === '{"iat":') this.#claims ??= new Map();
    return start === '{"iat":' ? this.#watched(value, ['claims']) : value;
  }

  #watched(value: unknown, path: RequestPlace): unknown {
    if (!isData(value) || this.#originals.has(value) || Object.isFrozen(value)) return value;
    const [lookups, missed] =
      path[0] === 'claims' ? [this.#claims ?? new Map(), new Map()] : [this.#lookups, this.#missed];
    const children = new Map<unknown, unknown>();
    // A field that the program has set itself need not be sent.
    const assigned = new Set<string | symbol>();
    const note = (key: string | symbol) => {
      if (typeof key !== 'string' || typeTest.test(key) || assigned.has(key) || key in Object.prototype)
        return;
      if (!Array.isArray(value)) this.#note([...path, key], !Object.hasOwn(value, key), [lookups, missed]);
    };
    const proxy = new Proxy(value, {
      get: (target, key) => {
        note(key);
        const part = Reflect.get(target, key);
        if (assigned.has(key) || !Object.getOwnPropertyDescriptor(target, key)?.writable) return part;
        if (!children.has(part)) children.set(part, this.#watched(part, [...path, String(key)]));
        return children.get(part);
      },
      ownKeys: (target) => {
        this.#isEnumerated ||= path[0] === 'body';
        return Reflect.ownKeys(target);
      },
      has: (target, key) => note(key) ?? Reflect.has(target, key),
      getOwnPropertyDescriptor: (target, key) =>
        Reflect.getOwnPropertyDescriptor(target, key) ?? void note(key),
      set: (target, key, part) => assigned.add(key) && Reflect.set(target, key, part),
    });
    this.#originals.set(proxy, value);
    return proxy;
  }

  #after(
    owner: Untyped,
    name: string,
    change: (result: Untyped, self: Untyped, argument: Untyped) => unknown,
  ): void {
    const method = owner[name];
    Reflect.set(owner, name, function (this: unknown, ...args: unknown[]) {
      return change(Reflect.apply(method, this, args), this, args[0]);
    });
  }
}

/** Whether a value is a list or a plain object, of any realm. */
const isData = (value: unknown): value is object =>
  Array.isArray(value) ||
  (typeof value === 'object' &&
    value !== null &&
    Object.getPrototypeOf(Object.getPrototypeOf(value) ?? Object.prototype) === null);

const isIssue = (item: Untyped): boolean =>
  typeof item === 'object' &&
  item !== null &&
  !types.isProxy(item) &&
  Object.hasOwn(item, 'path') &&
  ['code', 'msg', 'expected'].some((key) => Object.hasOwn(item, key));

/** The plain fields of an issue, without the value that it is about. Empty if it was not one after all. */
function summaryOf({ path, input: _, value: __, ...rest }: Untyped): object[] {
  const isPlain = (part: unknown) => ['string', 'number'].includes(typeof part);
  const fields = Object.entries(rest).filter(([, part]) => [part].flat().every(isPlain));
  return Array.isArray(path) || 'msg' in rest ? [{ path, ...Object.fromEntries(fields) }] : [];
}
