/** What programs do outside their own memory, and on whose behalf. Processes and databases report it; drivers and checks read it. */
import type { HostId } from '../../../../protocols/host.ts';
import type { SourceLocation } from '../../source-location.ts';

/** A request that a program serves, or work that it has begun by itself. */
export interface Task {
  /** What people call it: the title of the request, or `background`. */
  readonly name: string;
  /** The id of the client's operation that has caused it, also through a load balancer or another program. */
  readonly operation?: string | undefined;
  /** Whether it is the start of a replica. */
  readonly isStart?: true;
}

/**
 * A line that has led to something. Lists of them are innermost first, and begin with the lines of the package that has asked for it, if
 * any has. The user's own follow. The end of the run decides which of the two are shown.
 */
export interface CallingLine extends SourceLocation {
  /** Set for a line of a package: the words that stand in quotes there. */
  readonly quoted?: readonly string[];
  /** For the user's innermost line: the package that it has called. */
  readonly called?: string;
}

/** Who has asked for something. */
export interface AccessOrigin {
  readonly task: Task;
  /** Only in recorded runs. */
  readonly callers?: () => CallingLine[];
  /** The statement that it is about, if that is known before it is sent. */
  readonly sql?: string | undefined;
  /** The statements that a client library has collected for its next write. */
  readonly batch?: Claim[] | undefined;
}

/** Says whose statement a client library is about to send among those of others. */
export interface Claim {
  /** The text of the SQL, or the name of the Redis command in lower case. */
  key(): string | undefined;
  readonly origin: AccessOrigin;
}

/** Says who has written to a connection from this byte on. */
export interface NotedWrite {
  readonly offset: number;
  readonly origin: AccessOrigin;
  readonly claims: readonly Claim[] | undefined;
  /** Only in recorded runs, which note every write. */
  readonly bytes: Uint8Array | undefined;
}

/** A request, as its receiver learns of it beside the bytes. */
export interface OutgoingCall {
  readonly operation: string | undefined;
  /** Absent unless a program has sent it. */
  readonly sender?: { readonly host: HostId; readonly origin: AccessOrigin };
}

/** What one end of a connection tells the simulator at the other end. Programs cannot see it, and it is no part of the run. */
export interface SocketNotes {
  readonly writes: NotedWrite[];
  /** The latest request. */
  call?: OutgoingCall | undefined;
  /** Who has taken the connection from its pool, until it is returned. */
  borrower?: Task | undefined;
}

/** A connection that is still borrowed, or in a transaction, although its request has been answered. */
export interface KeptConnection {
  /** The machine of the program. */
  readonly host: string;
  /** The machine of the database. */
  readonly service: string;
  /** The name of the request's task. */
  readonly request: string;
  /** The id of the request's operation. */
  readonly operation: string;
  /** When the request was answered. */
  readonly sinceUs: number;
  readonly isInTransaction: boolean;
  /** The last one that the request has sent on the connection. */
  readonly statement: { readonly text: string; readonly kind: string } | undefined;
}

/** A connection to a database, as its server sees it at the end of a run. */
export interface ServedConnection {
  readonly number: number;
  /** The machine at the other end. */
  readonly client: HostId;
  /** The notes of the client's socket. */
  readonly notes: SocketNotes;
  /** Who has borrowed it from its pool, or else has used it last. */
  readonly task: Task;
  /** Whether it is out of its pool, or in a transaction. */
  readonly isBorrowed: boolean;
  /** Whether the server is carrying out a statement of it, or has it wait for a lock. */
  readonly isBusy: boolean;
  /** Whether the other machine no longer knows of it. */
  readonly isAbandoned: boolean;
  /** The first statement whose result the client lacks. */
  unanswered():
    | {
        readonly origin: AccessOrigin;
        readonly statement: { readonly text: string; readonly syntax?: SqlSyntax | undefined };
      }
    | undefined;
  /** Asks the server which connections hold the locks that it waits for, directly or behind others. */
  blockers(): ServedConnection[];
}

/** A request that a program has not answered yet. */
interface OpenRequest {
  readonly host: HostId;
  readonly sinceUs: number;
  /** The connection on which it has come. */
  readonly socket: NotedSocket | undefined;
  /** The lines at which it has last begun to wait. Only in recorded runs. */
  readonly callers?: () => CallingLine[];
}

/** How a process has ended with an error. */
export interface ProcessEnding {
  /** On whose behalf its last code ran. */
  readonly task: Task;
  /** What was thrown. */
  readonly error?: unknown;
  readonly exitStatus?: number;
  readonly lines: readonly SourceLocation[];
}

/** A connection that a program has opened. */
export interface Dialled {
  readonly host: HostId;
  readonly socket: NotedSocket;
  /** `isAnswered`: something has arrived since. */
  lastWrite?: { readonly origin: AccessOrigin; readonly atUs: number; isAnswered: boolean };
}

/** What the simulator knows about one end of a connection, beyond what its program can. */
export interface NotedSocket {
  /** The index of the machine at the other end. */
  readonly to: number;
  /** On whose behalf this end writes. */
  readonly notes: SocketNotes;
  /** On whose behalf the other end writes, once the two are connected. */
  readonly peerNotes: SocketNotes;
  /** Whether a write would fail. */
  readonly isBroken: boolean;
  /** Whether something that this end has written is not known to have arrived. */
  readonly isSending: boolean;
  /** Whether both ends are open, and have read all that the other one has written. */
  readonly isIdle: boolean;
  /** Whether the other machine no longer knows of the connection. */
  readonly isForgotten: boolean;
  /** Control over what this end writes from a position in its stream on; by default, over what it writes next. */
  resultAt(offset?: number): PendingResult;
  /** Control over an attempt to connect that has just begun, and over the first bytes that the other end sends. */
  readonly greeting: Required<PendingResult> & { refuse(): void };
  /** Calls back just before the program at the other end gets the bytes of this end up to a position. Positions must not decrease. */
  whenPeerReads(end: number, callback: () => void): void;
}

/** What a statement is sent to. `call` is another program or a mock. */
export type DataStore = 'postgres' | 'sqlite' | 'redis' | 'file' | 'call';

/** What the parser of a database has found in the text of an SQL statement. */
export interface SqlSyntax {
  /** The first part that writes, even inside a `WITH` clause, or else the first part. `end` is a commit or a rollback. */
  readonly command: 'select' | 'insert' | 'update' | 'delete' | 'merge' | 'begin' | 'end' | 'other';
  /** Whether it asks for a lock, as `FOR UPDATE`, `LOCK TABLE` and `pg_advisory_lock` do. */
  readonly takesLock?: boolean;
  /** Whether others can hold that lock at the same time, as with `FOR SHARE`. */
  readonly sharesLock?: boolean;
  /** The columns that an update or upsert in Postgres sets, each with the number of its parameter, or 0 if its value is not a plain parameter. */
  readonly assigned?: Readonly<Record<string, number>>;
  /** The `WHERE` clause of an update or a delete. Equal clauses have the same `key`, and `parameters` are the numbers of those it uses. */
  readonly condition?: { readonly key: string; readonly parameters: readonly number[] };
}

/** What a statement asks for. The log of accesses and the trace both have this. */
export interface StatementReadWriteSet {
  readonly store: DataStore;
  /** Absent unless it is SQL that could be parsed. */
  readonly syntax?: SqlSyntax | undefined;
  /** Whether it sets a key with an expiry only if the key is absent: `SET … NX PX` in Redis. */
  readonly isLease?: boolean;
  /** The tables, keys, files or machines that it reads. Names begin with the machine that holds them: `db/account`, or `shared/data/a` on a shared disk. `db/*` is anything there. */
  readonly reads: readonly string[];
  /** Those that it asks to change, whether or not it did. */
  readonly writes: readonly string[];
}

/** An SQL statement, a Redis command, a file operation or an outgoing call that has been carried out. */
export interface Access extends StatementReadWriteSet {
  readonly task: Task;
  /** The machine of the program. */
  readonly host: HostId;
  /** When it was carried out, in virtual microseconds. The program learns of that later. */
  readonly atUs: number;
  /**
   * When others could first see its change: at once, or when its transaction was committed. Undefined until then, and for ever if it
   * has changed nothing or was rolled back.
   */
  committedUs?: number | undefined;
  /** Whether it ends a transaction that has changed something. */
  readonly isCommit?: boolean | undefined;
  /**
   * What it does with the last path in `reads`: it `replaces` or `removes` whatever is there, `creates` a file that must be missing, `opens`
   * a file or a folder as it is, or `lists` a folder.
   */
  readonly fileUse?: 'replaces' | 'removes' | 'creates' | 'opens' | 'lists' | undefined;
  /** For a call that a mock has carried out again: when it carried out the same call without responding. */
  readonly repeatsUs?: number | undefined;
  /** Absent for files and SQLite. */
  readonly remote?: RemoteAccess | undefined;
  /** Why it failed. For Postgres, `code` is the SQLSTATE, and `isSql` is true. */
  readonly error?: { readonly code: string; readonly message: string; readonly isSql?: boolean } | undefined;
}

/** What the machine that has carried out a statement or a call knows about it. */
interface RemoteAccess {
  readonly server: HostId;
  /** The text of the SQL, the name and first key of a Redis command, or the method and path of a call. */
  readonly summary: string;
  /** The parameters of the SQL, or the arguments of a Redis command. Only while `Accesses.notesParameters` is set. */
  readonly parameters?: readonly string[] | undefined;
  /** What it has changed, even if that is not committed yet. For a script, these are the keys that it has really written. */
  readonly changed: readonly string[];
  /** Only while `Accesses.notesCallers` is set. */
  readonly callers?: AccessOrigin['callers'];
  /** For a query or update in Postgres that has found no row: the values that it has looked for, by column. Only while `Accesses.notesMisses` is set. */
  readonly missedKey?: Readonly<Record<string, string>> | undefined;
}

/** The result of an access, on its way to the program. */
export interface PendingResult {
  /** Keeps it back until the returned function is called, and with it all that follows on its connection. Absent for synchronous calls. */
  hold?(): () => void;
  /** Resets its connection, so that it never arrives. Absent for files. */
  disconnect?(): void;
}

/** Is called when an access has been carried out, before the program can know its result. */
export type AccessListener = (access: Access, result: PendingResult) => void;

export class Accesses {
  /** Following requests takes time, so runs whose log nobody reads switch it off before their first event. That does not change a run. */
  isFollowing = true;
  /** Whether the run judges single requests. Unlike `isFollowing`, this does not depend on whether it is traced. */
  judgesRequests = false;
  /** Whether servers tell what scripts write although the run is not recorded. Must be set before they start. */
  notesScripts = false;
  /** Whether origins have their `callers` although the run is not recorded. That is slow, and does not change the run. */
  notesCallers = false;
  /** Whether statements that find no row tell what they have looked for. That does not change the run. */
  notesMisses = false;
  /** Whether statements have their `parameters`. That does not change the run. */
  notesParameters = false;
  /** In the order in which they were carried out. */
  readonly log: Access[] = [];
  /** For each operation: the machine that has answered its client, and whether it did so at the instant of its arrival. */
  readonly answers = new Map<string, { readonly servedBy: HostId; readonly isInstant: boolean }>();
  /** The machines that have received a request from a client or from another program. Health checks do not count. */
  readonly receivers = new Set<HostId>();
  /** When the response of each task has ended. An operation has several if it is retried, or if one program calls another. */
  readonly taskAnsweredUs = new WeakMap<Task, number>();

  /** The line of the user's code that has ended the response to each operation. Only in recorded runs. */
  readonly responseLines: Record<string, CallingLine> = {};
  /** The task of all that no request has caused. */
  readonly background: Task = { name: 'background' };
  readonly dialled: Dialled[] = [];
  /** The last one on each machine. */
  readonly endings = new Map<HostId, ProcessEnding>();
  readonly open = new Map<Task, OpenRequest>();
  /** Who waits for a connection of a pool, by an object that stands for the pool's entry. */
  readonly queued = new Map<object, AccessOrigin>();
  /** For the machines whose start is being watched: the task that takes the place of `background` meanwhile. */
  readonly starting = new Map<HostId, Task>();
  #listeners: AccessListener[] = [];

  /** The task under which an access of a machine is reported. */
  taskOf(task: Task, host: HostId): Task {
    return task === this.background ? (this.starting.get(host) ?? task) : task;
  }

  /** Returns a function that ends the subscription. */
  subscribe(listener: AccessListener): () => void {
    this.#listeners.push(listener);
    return () => {
      this.#listeners = this.#listeners.filter((other) => other !== listener);
    };
  }

  add(access: Access, result: PendingResult): void {
    if (!this.isFollowing) return;
    this.log.push(access);
    for (const listener of this.#listeners) listener(access, result);
  }
}
