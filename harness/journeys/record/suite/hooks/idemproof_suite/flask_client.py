"""Reports the requests of Flask's test client, which is Werkzeug's. Adds the CSRF token that tests switch off."""

import functools
import itertools
import os
import sys
from typing import Any, Mapping, Optional

from .request import Request, wsgi_request


def patch_werkzeug(module: Any) -> None:
    """Wrap the function through which the client calls the application."""
    original = module.run_wsgi_app

    @functools.wraps(original)
    def run(app: Any, environ: Mapping[str, Any], *args: Any, **options: Any) -> Any:
        body = peek_body(environ)
        # Werkzeug also runs each response as an application.
        if body is None or hasattr(app, "status_code"):
            return original(app, environ, *args, **options)
        request = wsgi_request(environ, body)
        chunks, status, headers = original(app, environ, *args, **options)
        request.response_headers = list(headers)
        # A body without a length is a stream, which only the test may read.
        if any(name.lower() == "content-length" for name, _ in request.response_headers):
            chunks = note_body(request, chunks)
        request.end(int(status[:3]), lambda: note_params(request, app, environ), lambda: add_csrf(request, app))
        return chunks, status, headers

    module.run_wsgi_app = run


def note_body(request: Request, chunks: Any) -> Any:
    """Note the first chunk of the response, which is usually all of it. Return the chunks for the test."""
    from werkzeug.wsgi import ClosingIterator

    rest = iter(chunks)
    first = list(itertools.islice(rest, 1))
    request.response_body = b"".join(one for one in first if isinstance(one, bytes))
    if isinstance(chunks, (list, tuple)):
        return chunks
    return ClosingIterator(itertools.chain(first, rest), getattr(chunks, "close", None))


def peek_body(environ: Mapping[str, Any]) -> Optional[bytes]:
    """Read the body and rewind its stream. Return None if the stream does not allow that."""
    try:
        stream = environ["wsgi.input"]
        position, body = stream.tell(), stream.read()
        stream.seek(position)
        return bytes(body)
    except Exception:
        return None


def note_params(request: Request, app: Any, environ: Mapping[str, Any]) -> None:
    """Ask the router which parts of the path are parameters."""
    request.params = list(app.url_map.bind_to_environ(environ).match()[1].values())


def add_csrf(request: Request, app: Any) -> None:
    """Add a token of Flask-WTF to the session, the headers, and the form."""
    if "flask_wtf" not in sys.modules or app.config.get("WTF_CSRF_ENABLED", True):
        return
    from itsdangerous import URLSafeTimedSerializer

    field = app.config.get("WTF_CSRF_FIELD_NAME", "csrf_token")
    key = app.config.get("WTF_CSRF_SECRET_KEY", app.secret_key)
    secret = os.urandom(20).hex()
    token = URLSafeTimedSerializer(key, salt="wtf-csrf-token").dumps(secret)
    add_to_session(request, app, field, secret)
    request.headers["x-csrftoken"] = token
    add_to_form(request, field, token)


def add_to_session(request: Request, app: Any, field: str, value: str) -> None:
    """Sign the session cookie again, with one more field."""
    from werkzeug.http import parse_cookie

    name = app.config["SESSION_COOKIE_NAME"]
    serializer = app.session_interface.get_signing_serializer(app)
    cookie = parse_cookie(request.headers.get("cookie", "")).get(name)
    session = serializer.loads(cookie) if cookie else {}
    request.add_cookie(name, serializer.dumps({**session, field: value}))


def add_to_form(request: Request, field: str, value: str) -> None:
    """Put a field at the start of a form. Any other body stays as it is."""
    kind = request.headers.setdefault("content-type", "application/x-www-form-urlencoded")
    if "urlencoded" in kind:
        request.body = ("%s=%s&" % (field, value)).encode() + request.body
    elif "boundary=" in kind:
        boundary = kind.split("boundary=")[1].strip('"')
        part = '--%s\r\nContent-Disposition: form-data; name="%s"\r\n\r\n%s\r\n' % (boundary, field, value)
        request.body = part.encode() + request.body
