"""Takes kazoo's locks when skerry asks for them. docs/reference/clients.md describes the lines."""

import json
import sys
import threading

from kazoo.client import KazooClient, KazooState
from kazoo.retry import KazooRetry

forever = KazooRetry(max_tries=-1, max_delay=0.5)
zookeeper = KazooClient("n1,n2,n3", timeout=2, connection_retry=forever, command_retry=forever)
# By the id of the call that has acquired each.
locks = {}
printing = threading.Lock()


def say(kind, **fields):
    with printing:
        print(json.dumps({"skerry": kind, **fields}))


def on_change(state):
    # Without a connection, the session may expire at any time.
    if state != KazooState.CONNECTED:
        for call_id in list(locks):
            say("lost", id=call_id)


def acquire(call):
    lock = zookeeper.Lock(f"/locks/{call['key']}")
    lock.acquire()
    locks[call["id"]] = lock
    # ZooKeeper numbers the nodes of a lock in the order in which they get it.
    return int(lock.node[-10:]) + 1


def release(call):
    zookeeper.retry(locks.pop(call["of"]).release)


def handle(call):
    try:
        say("ok", id=call["id"], value={"acquire": acquire, "release": release}[call["call"]](call))
    except Exception as error:
        say("unknown", id=call["id"], error=repr(error))


zookeeper.add_listener(on_change)
zookeeper.start_async()
say("ready", calls=["acquire", "release"], reportsLoss=True)
for line in sys.stdin:
    threading.Thread(target=handle, args=[json.loads(line)]).start()
