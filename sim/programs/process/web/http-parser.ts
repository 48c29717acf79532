/** The binding `http_parser`: Node's own parser, and a list of connections that measures timeouts in virtual time. */
import type { Clock } from '../../../../protocols/host.ts';
import type { ProcessHost } from '../../../engine/world/programs/process-host.ts';
import { nodeInternals, type Untyped } from '../../../sandbox/modules/node-internals.ts';
import { bindClass, derive } from '../node-library.ts';

/** How far the request on a connection has come. */
interface Progress {
  /** Undefined between two requests. */
  startMs: number | undefined;
  hasHeaders: boolean;
  isExpired: boolean;
}

/** The connections of a server, by their parsers. */
class ConnectionsList {
  readonly connections = new Map<object, Progress>();
  readonly #clock: Pick<Clock, 'elapsed'>;

  constructor(clock: Pick<Clock, 'elapsed'>) {
    this.#clock = clock;
  }

  begin(parser: object): void {
    this.connections.set(parser, { startMs: this.#clock.elapsed(), hasHeaders: false, isExpired: false });
  }

  all(): object[] {
    return [...this.connections.keys()];
  }

  idle(): object[] {
    return this.#where(({ startMs }) => startMs === undefined);
  }

  /** The connections that have timed out. Each is returned only once. A timeout of 0 means no limit. */
  expired(headersMs: number, requestMs: number): object[] {
    const nowMs = this.#clock.elapsed();
    return this.#where((progress) => {
      if (progress.startMs === undefined || progress.isExpired) return false;
      const ageMs = nowMs - progress.startMs;
      const limits = progress.hasHeaders ? [requestMs] : [headersMs, requestMs];
      progress.isExpired = limits.some((limitMs) => limitMs > 0 && ageMs > limitMs);
      return progress.isExpired;
    });
  }

  #where(condition: (progress: Progress) => boolean): object[] {
    return [...this.connections].flatMap(([parser, progress]) => (condition(progress) ? [parser] : []));
  }
}

let Parser: Untyped;

/** One class for all processes, so that the code that V8 has optimized for it lasts. */
function createParser(Native: Untyped): Untyped {
  const { kOnMessageBegin, kOnHeadersComplete, kOnMessageComplete } = Native;
  return class HTTPParser extends Native {
    #list: ConnectionsList | undefined;
    #isWatched = false;

    initialize(type: number, resource: object, sizeMax = 0, leniency = 0, list?: ConnectionsList): void {
      super.initialize(type, resource, sizeMax, leniency);
      this.#list = list;
      if (list === undefined) return;
      list.begin(this);
      this[kOnMessageBegin] = () => this.#list?.begin(this);
      if (this.#isWatched) return;
      this.#isWatched = true;
      this.#before(kOnHeadersComplete, { hasHeaders: true });
      this.#before(kOnMessageComplete, { startMs: undefined });
    }

    remove(): void {
      this.#list?.connections.delete(this);
      this.#list = undefined;
    }

    /**
     * The native parser cannot read from a simulated handle by itself, so it is given the `data` events of the socket
     * instead.
     */
    consume(): void {}

    unconsume(): void {}

    #before(event: number, change: Partial<Progress>): void {
      const callback = this[event];
      this[event] = (...args: unknown[]) => {
        Object.assign(this.#list?.connections.get(this) ?? {}, change);
        return Reflect.apply(callback, this, args);
      };
    }
  };
}

const closing = (parsers: ReadonlySet<Untyped>) => () => {
  for (const parser of parsers) parser.close();
};

export function createParserBinding(clock: Pick<Clock, 'elapsed'>, host: ProcessHost): object {
  const real = nodeInternals().binding('http_parser');
  Parser ??= createParser(real.HTTPParser);
  const parsers = new Set<Untyped>();
  // A parser is never collected, and would keep its whole process in memory.
  const closeAll = closing(parsers);
  void host.ended.then(closeAll);
  host.run.cleanUps.push(closeAll);
  function HTTPParser(): unknown {
    const parser = new Parser();
    parsers.add(parser);
    parser.close = () => parsers.delete(parser) && Parser.prototype.close.call(parser);
    return parser;
  }
  HTTPParser.prototype = Parser.prototype;
  return derive(real, {
    HTTPParser: Object.setPrototypeOf(HTTPParser, Parser),
    ConnectionsList: bindClass(ConnectionsList, clock),
  });
}
