"""PUT commits a row to SQLite. GET restores the replica, and reads the row from that copy."""
import sqlite3, subprocess, tempfile, threading
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

db = sqlite3.connect("/data/app.db", timeout=5, isolation_level=None, check_same_thread=False)
db.execute("pragma journal_mode = wal")
db.execute("create table if not exists kv (key text primary key, value text)")
writing = threading.Lock()


def put(key, value):
    with writing:
        db.execute("insert or replace into kv values (?, ?)", (key, value))
    return 200, "ok"


def get(key):
    with tempfile.TemporaryDirectory() as folder:
        path = f"{folder}/restored.db"
        done = subprocess.run(["bin/litestream", "restore", "-config", "litestream.yml", "-o", path, "/data/app.db"], capture_output=True, text=True)
        if done.returncode:
            return 503, done.stdout + done.stderr
        with closing(sqlite3.connect(path)) as copy:
            row = copy.execute("select value from kv where key = ?", (key,)).fetchone()
    return (200, row[0]) if row else (404, "no such row")


class Handler(BaseHTTPRequestHandler):
    def answer(self, call, *arguments):
        try:
            status, text = call(self.path.removeprefix("/kv/"), *arguments)
        except Exception as error:
            status, text = 500, repr(error)
        self.send_response(status)
        self.send_header("content-length", len(text.encode()))
        self.end_headers()
        self.wfile.write(text.encode())

    def do_PUT(self):
        self.answer(put, self.rfile.read(int(self.headers["content-length"])).decode())

    def do_GET(self):
        self.answer(get)

    def log_message(self, *_):
        pass


ThreadingHTTPServer(("", 8080), Handler).serve_forever()
