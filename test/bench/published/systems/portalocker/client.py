"""Takes the Redis lock of portalocker. The benchmark writes skerry_runtime.py beside this file."""

import signal

import portalocker
import redis
from skerry_runtime import Lock, serve

ADDRESSES = {"redis": ("redis", 6379)}
REPORTS_LOSS = False

connection = redis.Redis.from_url("redis://redis:6379", decode_responses=True, health_check_interval=10)

# The library interrupts the main thread when a lock is lost.
held = {}
signal.signal(signal.SIGINT, lambda *_: [lost() for lost in list(held.values())])


def acquire(address, key, lost, cancelled):
    lock = portalocker.RedisLock(key, connection=connection, timeout=5)
    try:
        lock.acquire()
    except portalocker.AlreadyLocked:
        return None
    held[lock] = lost
    return Lock(lambda: (held.pop(lock, None), lock.release()))


def close_client():
    pass


if __name__ == "__main__":
    serve(globals())
