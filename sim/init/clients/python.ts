/** The client that `skerry init` writes for a Python project: one file, which only needs the standard library. */
import { shellWord } from '../../platform/shell.ts';
import type { ServerAddress } from '../cluster/addresses.ts';
import { pythonFor } from '../cluster/python-programs.ts';
import { blankMark, type ClientType } from '../cluster/scenario-text.ts';
import {
  type ClientWriter,
  clientHeading,
  linesComment,
  lossComment,
  serversComment,
} from './client-program.ts';

const calls: Readonly<Record<ClientType, string>> = {
  kv: `def put(address, key, value):
    raise NotImplementedError("${blankMark}: write the value, which is a string")


def get(address, key):
    raise NotImplementedError("${blankMark}: return the value, or None if there is none")`,
  mutex: `# ${lossComment}
REPORTS_LOSS = False


def acquire(address, key, lost):
    """Returns None if the lock is taken. Otherwise returns a function that releases it, and a fencing token or None.

    If the lock must be extended, start a thread for that, which the release stops, and which calls lost() once the
    lock can no longer be trusted.
    """
    raise NotImplementedError("${blankMark}: acquire the lock")`,
};

const dispatch: Readonly<Record<ClientType, string>> = {
  kv: `READY = {"calls": ["put", "get"]}


def perform(call):
    address = ADDRESSES.get(call["server"])
    if call["call"] == "get":
        return get(address, call["key"])
    put(address, call["key"], str(call["value"]))`,
  mutex: `READY = {"calls": ["acquire", "release"], "reportsLoss": REPORTS_LOSS}
# The function that releases each lock, by the id of the call that has acquired it.
releases = {}


def perform(call):
    if call["call"] == "release":
        releases[call["of"]]()
        return None
    lock = acquire(ADDRESSES.get(call["server"]), call["key"], lambda: say("lost", id=call["id"]))
    if lock is None:
        return False
    releases[call["id"]], token = lock
    return True if token is None else str(token)`,
};

const addressLines = (addresses: readonly ServerAddress[]): string =>
  addresses
    .map(({ server, address, note }) => {
      const [host, port] = address.split(':');
      return `    "${server}": ("${host}", ${port}),${note ? `  # ${note}` : ''}\n`;
    })
    .join('');

const clientText = (type: ClientType, addresses: readonly ServerAddress[]): string =>
  `${clientHeading('#', 'raise Refused')}
import json
import os
import sys
import threading
import traceback

# ${serversComment}
ADDRESSES = {
${addressLines(addresses)}}


class Refused(Exception):
    pass


${calls[type]}


# ${linesComment}

${dispatch[type]}


output_lock = threading.Lock()


def say(kind, **fields):
    with output_lock:
        sys.stdout.write(json.dumps({"skerry": kind, **fields}) + "\\n")
        sys.stdout.flush()


def answer(call):
    try:
        say("ok", id=call["id"], value=perform(call))
    except Refused as error:
        say("refused", id=call["id"], error=str(error))
    except (NotImplementedError, NameError, ImportError, AttributeError, TypeError):
        # These are mistakes in this file, which must not count against the servers.
        with output_lock:
            traceback.print_exc()
            os._exit(1)
    except Exception as error:
        say("unknown", id=call["id"], error=repr(error))


if __name__ == "__main__":
    say("ready", **READY, **({"servers": list(ADDRESSES)} if ADDRESSES else {}))
    for line in sys.stdin:
        threading.Thread(target=answer, args=(json.loads(line),), daemon=True).start()`;

export const pythonClient: ClientWriter = ({ type, addresses, scenario }) => {
  const file = `${scenario}_client.py`;
  return { run: `${pythonFor('.')} ${shellWord(file)}`, files: { [file]: clientText(type, addresses) } };
};
