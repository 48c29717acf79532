"""Written by skerry init, and not meant to be edited.

It reads calls from skerry, hands them to the functions of the client, and prints their outcomes.
docs/reference/clients.md in the package skerry describes these lines.
"""
import collections
import contextlib
import contextvars
import json
import os
import socket
import sys
import threading
import types
import warnings


class Refused(Exception):
    """The call has certainly had no effect."""


# A lock that the client holds. release is a function without parameters, which may be async.
Lock = collections.namedtuple("Lock", "release fencing_token", defaults=[None])


class Response(collections.namedtuple("Response", "status body")):
    def json(self):
        return json.loads(self.body)


def send_http(address, method, path, body=""):
    """Sends one request on a connection of its own, and follows no redirects. A body that is no string is sent as JSON."""
    text = body if isinstance(body, str) else json.dumps(body)
    headers = {"Content-Type": "application/json" if text[0] in "{[" else "text/plain"} if text else {}

    def exchange(connection):
        import http.client

        client = http.client.HTTPConnection(*address)
        client.sock = connection
        client.request(method, path, text.encode() or None, {"Connection": "close", **headers})
        with client.getresponse() as response:
            return Response(response.status, response.read().decode())

    return _on_connection(address, exchange)


def send_line(address, line):
    """Sends one line on a TCP connection of its own, and returns the first line of the reply."""

    def exchange(connection):
        connection.sendall(line.encode() + b"\n")
        with connection.makefile("rb") as replies:
            reply = replies.readline()
        if not reply:
            raise ConnectionError("the connection was closed without a reply")
        return reply.decode().rstrip("\r\n")

    return _on_connection(address, exchange)


def _on_connection(address, exchange):
    """Blocks in a plain function. In an async one, the result must be awaited."""
    cancelled = _current_cancellation.get(None) or _Cancellation()

    def run():
        with socket.create_connection(address) as connection:
            # The HTTP client closes its socket before the body has been read, so a cancellation needs its own.
            with connection.dup() as copy:
                cancelled.then(lambda: copy.shutdown(socket.SHUT_RDWR))
                return exchange(connection)

    async def run_in_thread():
        return await _loop.run_in_executor(None, run)

    return run_in_thread() if threading.current_thread() is _loop_thread else run()


class _Cancellation(threading.Event):
    """Is set once skerry has given up on a call."""

    def __init__(self):
        super().__init__()
        self._reactions = []

    def then(self, react):
        self._reactions.append(react)
        if self.is_set():
            self.set()

    def set(self):
        super().set()
        with contextlib.suppress(IndexError):
            while True:
                with contextlib.suppress(OSError):
                    self._reactions.pop(0)()


# These are mistakes in the client, which must not count against the servers.
_MISTAKES = (NotImplementedError, NameError, ImportError, AttributeError, TypeError, AssertionError, SystemExit)

_current_cancellation = contextvars.ContextVar("cancellation")
# By the id of a call: its cancellation, the lock that it has acquired, and the transaction that it has begun.
_cancellations, _locks, _transactions = {}, {}, {}
_output, _output_lock = sys.stdout, threading.Lock()
_loop, _loop_thread, _loop_lock = None, None, threading.Lock()


def _say(kind, **fields):
    line = json.dumps({"skerry": kind, **fields}, default=bytes.decode)
    with _output_lock:
        _output.write(line + "\n")
        _output.flush()


def _exit_with(error):
    import traceback

    with _output_lock:
        traceback.print_exception(type(error), error, error.__traceback__)
        sys.stderr.flush()
        os._exit(1)


def _awaited(result):
    """Runs the result of an async function as a task. All tasks share one loop, which starts with the first, since asyncio loads slowly."""
    global _loop, _loop_thread
    if not isinstance(result, types.CoroutineType):
        return result
    import asyncio
    import concurrent.futures

    with _loop_lock:
        if _loop is None:
            _loop = asyncio.new_event_loop()
            # Connections to a server that cannot be reached must not hold up the others.
            _loop.set_default_executor(concurrent.futures.ThreadPoolExecutor(1000))
            _loop_thread = threading.Thread(target=_loop.run_forever, daemon=True)
            _loop_thread.start()

    async def run():
        task = asyncio.current_task()
        _current_cancellation.get().then(lambda: _loop.call_soon_threadsafe(task.cancel))
        return await result

    return asyncio.run_coroutine_threadsafe(run(), _loop).result()


def _perform(client, call):
    """A transaction keeps its writes until it commits."""
    name, transaction = call["call"], _transactions.get(call.get("of"), {})
    if name == "release":
        _awaited(_locks[call["of"]].release())
        return None
    if name == "begin":
        _transactions[call["id"]] = {"transaction": str(int.from_bytes(os.urandom(6), "big")), "writes": {}}
        return None
    if transaction and name == "put":
        transaction["writes"][call["key"]] = str(call["value"])
        return None
    if transaction and name == "get" and call["key"] in transaction["writes"]:
        return transaction["writes"][call["key"]]

    fields = {**call, **transaction, "value": str(call.get("value"))}
    fields.update(address=client["ADDRESSES"].get(call["server"]), lost=lambda: _say("lost", id=call["id"]))
    function_name, parameters, result_kind = _FUNCTIONS[name]
    function = client[function_name]
    takes_event = "cancelled" in function.__code__.co_varnames[: function.__code__.co_argcount]
    event = {"cancelled": _current_cancellation.get()} if takes_event else {}
    result = _awaited(function(*(fields[each] for each in parameters), **event))
    if result_kind == "lock":
        return _grant(call["id"], result)
    return None if result_kind == "nothing" else list(result) if result_kind == "numbers" else result


def _grant(id, lock):
    if lock is None or lock is False:
        return False
    _locks[id] = lock
    return True if lock.fencing_token is None else str(lock.fencing_token)


def _answer(client, call):
    _current_cancellation.set(_cancellations[call["id"]])
    try:
        _say("ok", id=call["id"], value=_perform(client, call))
    except Refused as error:
        _say("refused", id=call["id"], error=str(error))
    except _MISTAKES as error:
        _exit_with(error)
    except BaseException as error:
        _say("unknown", id=call["id"], error=repr(error))
    del _cancellations[call["id"]]


def serve(client):
    """Takes calls until the input ends. client has the constants and the functions, by their names."""
    # What the calls print must not get into the middle of a line for skerry.
    sys.stdout = sys.stderr
    # A write without its await would be acknowledged, although it was never sent.
    warnings.filterwarnings("error", "coroutine .* was never awaited", module="__main__")
    sys.unraisablehook = lambda raised: (
        _exit_with(raised.exc_value) if raised.exc_type is RuntimeWarning else sys.__unraisablehook__(raised)
    )
    constants = {field: client[name] for field, name in _CONSTANTS.items()}
    for field, value in constants.items():
        if value in ([], -1):
            sys.exit(f"TODO: fill in the constants in {os.path.basename(sys.argv[0])}, such as {_CONSTANTS[field]}")
    servers = {"servers": list(client["ADDRESSES"])} if client["ADDRESSES"] else {}
    _say("ready", calls=_OFFERED, **constants, **servers)
    for call in map(json.loads, sys.stdin):
        if call["call"] == "cancel":
            _cancellations.get(call["of"], _Cancellation()).set()
        else:
            _cancellations[call["id"]] = _Cancellation()
            threading.Thread(target=_answer, args=(client, call), daemon=True).start()
