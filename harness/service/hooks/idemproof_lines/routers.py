"""Writes the routes of each application that gets a request to a file. `router-lists.ts` describes the format."""

from __future__ import annotations

import contextlib
import functools
import inspect
import json
import os
from typing import Any, Callable, Iterable, Iterator

from .frames import path_in_project
from .settings import SETTINGS

listed: set[int] = set()


def list_once(application: object, name: str, content_of: Callable[[], dict[str, object]]) -> None:
    """Write the file of routes, unless another process already has. Errors must not reach the service."""
    with contextlib.suppress(Exception):
        if id(application) in listed:
            return
        listed.add(id(application))
        path = os.path.join(SETTINGS["routes"], f"{name}.json")
        if os.path.exists(path):
            return
        text, draft = json.dumps(content_of()), f"{path}.{os.urandom(4).hex()}"
        with open(draft, "w", encoding="utf-8") as file:
            file.write(text)
        os.replace(draft, path)


def declared(methods: Iterable[str], parts: list[object], handler: Any) -> dict[str, object]:
    """Describe one route. It includes a source line if its handler is a function of the project."""
    return {"methods": [one.upper() for one in methods], "parts": parts, "code": line_of(handler)}


def line_of(handler: Any) -> dict[str, object] | None:
    """Return the source line of a handler, or None if the handler is outside the project."""
    code = getattr(inspect.unwrap(handler), "__code__", None)
    path = code and path_in_project(code.co_filename)
    return {"file": path, "line": code.co_firstlineno} if code and path else None


def patch_flask(module: Any) -> None:
    """Patch Flask so that its routes are listed at the first request."""
    original = module.Flask.request_context

    @functools.wraps(original)
    def request_context(self: Any, *given: object, **named: object) -> object:
        with contextlib.suppress(Exception):
            list_once(self, f"flask-{self.name}", lambda: {"routes": list(routes_of_flask(self))})
        return original(self, *given, **named)

    module.Flask.request_context = request_context


def routes_of_flask(app: Any) -> Iterator[dict[str, object]]:
    """Yield the rules of the application and of its blueprints."""
    for rule in app.url_map.iter_rules():
        yield declared(rule.methods or ["ALL"], [rule.rule], app.view_functions.get(rule.endpoint))


def patch_starlette(module: Any) -> None:
    """Patch Starlette, and so FastAPI, to list the routes of the outermost router at its first request."""
    original = module.Router.__call__

    @functools.wraps(original)
    async def call(self: Any, scope: Any, receive: object, send: object) -> None:
        with contextlib.suppress(Exception):
            if scope["type"] == "http" and "router" not in scope:
                name = f"starlette-{len(self.routes)}"
                list_once(self, name, lambda: {"routes": list(routes_of_starlette(self.routes, []))})
        await original(self, scope, receive, send)

    module.Router.__call__ = call


def routes_of_starlette(routes: Iterable[Any], above: list[object]) -> Iterator[dict[str, object]]:
    """Yield the routes, and those of the mounted applications."""
    for route in routes:
        parts = [*above, getattr(route, "path", "")]
        if hasattr(route, "effective_route_contexts"):
            # Newer releases of FastAPI keep an included router as one entry.
            inner = (getattr(one, "starlette_route", None) or one for one in route.effective_route_contexts())
            yield from routes_of_starlette(inner, above)
        elif hasattr(route, "routes"):
            yield from routes_of_starlette(route.routes, parts)
        elif hasattr(route, "methods"):
            own = [one for one in ("get", "post", "put", "patch", "delete") if hasattr(route.endpoint, one)]
            yield declared(route.methods or own or ["ALL"], parts, route.endpoint)
