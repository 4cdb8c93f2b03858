"""The HTTP side of the Python services. Each request gets a connection, on which a statement commits alone by default."""

import json
import os
import sys
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from psycopg_pool import ConnectionPool


class Refusal(Exception):
    """Its arguments are the status and the reason of the response."""


def serve(tables: str, handle: Callable[..., tuple[int, dict]]) -> None:
    pool = ConnectionPool(os.environ["DATABASE_URL"], min_size=2, max_size=10, kwargs={"autocommit": True}, open=True)
    with pool.connection() as db:
        db.execute(tables)

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.respond(200 if self.path == "/health" else 404, {})

        def do_POST(self) -> None:
            try:
                body = json.loads(self.rfile.read(int(self.headers["content-length"])))
                with pool.connection() as db:
                    status, result = handle(db, self.path, self.headers, body)
            except Refusal as refusal:
                status, result = refusal.args[0], {"error": refusal.args[1]}
            except Exception as error:
                print(repr(error), file=sys.stderr)
                status, result = 500, {"error": "please try again"}
            self.respond(status, result)

        def respond(self, status: int, body: dict) -> None:
            data = json.dumps(body).encode()
            self.send_response_only(status)
            self.send_header("content-type", "application/json")
            self.send_header("content-length", str(len(data)))
            self.end_headers()
            self.wfile.write(data)

    ThreadingHTTPServer.request_queue_size = 128
    ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
