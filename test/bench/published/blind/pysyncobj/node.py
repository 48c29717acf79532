"""One node of a persistent key-value store: node.py SELF PEER..."""

import json
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from pysyncobj import SyncObj, SyncObjConf, SyncObjException
from pysyncobj.batteries import ReplDict

store = ReplDict()
# skerry's guide says to lower the limit for snapshots, or a short run never reaches it.
conf = SyncObjConf(journalFile="/data/journal", fullDumpFile="/data/dump", logCompactionMinEntries=20)
raft = SyncObj(sys.argv[1], sys.argv[2:], conf, consumers=[store])


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        # ReplDict.get only reads the local copy. setdefault goes through the log, so it is current.
        self.answer(store.setdefault, None)

    def do_PUT(self):
        self.answer(store.set, json.loads(self.rfile.read(int(self.headers["Content-Length"]))))

    def answer(self, method, value):
        try:
            status, body = 200, {"value": method(self.path.removeprefix("/kv/"), value, sync=True, timeout=5)}
        except SyncObjException as error:
            status, body = 500, {"error": str(error.errorCode)}
        data = json.dumps(body).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    def log_message(self, *args):
        pass


ThreadingHTTPServer(("", 8080), Handler).serve_forever()
