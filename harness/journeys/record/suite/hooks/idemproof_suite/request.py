"""One request of a test, in the same form for every framework."""

import base64
import contextlib
import itertools
from typing import Any, Callable, Dict, Mapping
from urllib.parse import quote

from .messages import tell
from .mocks import active_mocks
from .process import process_name

# A client leaves these characters of a path unescaped.
SAFE_IN_PATH = "/:@+,;=~"
# The ids that later requests use are near the start of a response.
RESPONSE_BYTES_MAX = 65536

_ids = itertools.count(1)


class Request:
    """Create it before the application gets the request, and call `end` before the test gets the response.

    Idemproof reads the database at both moments. No error of the hook may reach the test.
    """

    def __init__(self, method: str, path: str, query: str, headers: Dict[str, str], body: bytes = b"") -> None:
        self.origin = {"process": process_name(), "id": next(_ids)}
        self.line = {"method": method, "path": path + ("?" + query if query else "")}
        self.headers = headers
        self.body = body
        # The parts of the path that the router took for parameters.
        self.params = []  # type: list[object]
        # By table: a session or a token for a user whom the test has forced.
        self.added_rows = {}  # type: Dict[str, Dict[str, str]]
        self.response_headers = []  # type: list[tuple[str, str]]
        self.response_body = b""
        # What the real service will lack.
        self.replaced = active_mocks()
        with contextlib.suppress(Exception):
            tell({"step": "before", **self.origin, **self.line})

    def add_cookie(self, name: str, value: str) -> None:
        """Add a cookie to the reported request. It replaces a cookie of the same name."""
        cookies = [one.strip() for one in self.headers.get("cookie", "").split(";")]
        others = [one for one in cookies if one and not one.startswith(name + "=")]
        self.headers["cookie"] = "; ".join([*others, name + "=" + value])

    def end(self, status: int, *completions: Callable[[], None]) -> None:
        """Report the request. Each completion first adds what the real service will need, and may fail alone."""
        for complete in completions:
            with contextlib.suppress(Exception):
                complete()
        with contextlib.suppress(Exception):
            sent = {
                **self.line,
                "headers": list(self.headers.items()),
                "body": base64.b64encode(self.body).decode(),
                "status": status,
                "replaced": self.replaced,
                "addedRows": self.added_rows,
            }
            response = {
                "headers": [(str(name), str(value)) for name, value in self.response_headers],
                "body": base64.b64encode(self.response_body[:RESPONSE_BYTES_MAX]).decode(),
            }
            params = [str(one) for one in self.params]
            tell({"step": "after", **self.origin, "sent": sent, "response": response, "params": params})


def wsgi_request(environ: Mapping[str, Any], body: bytes) -> Request:
    """Begin the request that a WSGI environment describes."""
    headers = {
        header_name(key): value.decode("latin-1") if isinstance(value, bytes) else str(value)
        for key, value in environ.items()
        if key.startswith("HTTP_")
    }
    if environ.get("CONTENT_TYPE"):
        headers["content-type"] = str(environ["CONTENT_TYPE"])
    path = quote((environ.get("SCRIPT_NAME", "") + environ["PATH_INFO"]).encode("latin-1", "replace"), SAFE_IN_PATH)
    return Request(environ["REQUEST_METHOD"], path, str(environ.get("QUERY_STRING", "")), headers, body)


def header_name(wsgi_key: str) -> str:
    """Turn `HTTP_X_TOKEN` into `x-token`."""
    return wsgi_key[len("HTTP_") :].replace("_", "-").lower()
