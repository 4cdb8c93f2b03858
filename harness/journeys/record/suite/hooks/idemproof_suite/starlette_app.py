"""Reports the requests to Starlette and FastAPI. It patches the application, so any client works."""

import contextlib
import functools
from typing import Any, Awaitable, Callable, Mapping
from urllib.parse import quote

from .mocks import name_of
from .request import RESPONSE_BYTES_MAX, SAFE_IN_PATH, Request

Scope = Mapping[str, Any]
Message = Mapping[str, Any]
Receive = Callable[[], Awaitable[Message]]
Send = Callable[[Message], Awaitable[None]]


def patch_starlette(module: Any) -> None:
    """Wrap the ASGI entry point of every application."""
    original = module.Starlette.__call__

    @functools.wraps(original)
    async def call(app: Any, scope: Scope, receive: Receive, send: Send) -> None:
        # A mounted application has the router of its parent in its scope.
        if scope.get("type") != "http" or "router" in scope:
            await original(app, scope, receive, send)
            return
        request = asgi_request(scope)
        overrides = getattr(app, "dependency_overrides", ())
        request.replaced += ["overrides the dependency " + name_of(one) for one in overrides]
        statuses = []  # type: list[int]

        async def noting_body() -> Message:
            message = await receive()
            request.body += message.get("body", b"")
            return message

        async def noting_status(message: Message) -> None:
            if message.get("status"):
                statuses.append(message["status"])
            with contextlib.suppress(Exception):
                note_response(request, message)
            await send(message)

        try:
            await original(app, scope, noting_body, noting_status)
        finally:
            request.params = list(scope.get("path_params", {}).values())
            request.end(statuses[0] if statuses else 500)

    module.Starlette.__call__ = call


def note_response(request: Request, message: Message) -> None:
    """Note the headers or the part of the body that this message has."""
    if isinstance(message.get("headers"), (list, tuple)):
        request.response_headers += [(name.decode(), value.decode("latin-1")) for name, value in message["headers"]]
    if len(request.response_body) < RESPONSE_BYTES_MAX:
        request.response_body += message.get("body", b"")


def asgi_request(scope: Scope) -> Request:
    """Begin the request that an ASGI scope describes. Its body arrives later."""
    headers = {name.decode("latin-1").lower(): value.decode("latin-1") for name, value in scope.get("headers", [])}
    query = scope.get("query_string", b"").decode("latin-1")
    return Request(scope["method"], quote(scope["path"], SAFE_IN_PATH), query, headers)
