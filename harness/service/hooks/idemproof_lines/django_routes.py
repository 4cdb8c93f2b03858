"""Lists the Django views that accept a writing method. URL patterns name no methods, so each kind has its rule."""

from __future__ import annotations

import contextlib
import functools
import inspect
import sys
from types import CodeType, FunctionType, ModuleType
from typing import Any, Iterator

from .routers import declared, line_of, list_once

WRITING = ("post", "put", "patch", "delete")
# A function view accepts every method. It counts as writing if it reads the body, or calls a writing ORM method.
READS_BODY = {"POST", "FILES", "body"}
WRITES = {"save", "create", "delete", "get_or_create", "update_or_create", "bulk_create", "bulk_update"}
ADMIN = "the views of Django's admin site are not counted as routes"
PLAIN = "Django's function views that name no writing method, read no body, and save no row are not counted as routes"


def patch_django(module: Any) -> None:
    """Patch Django so that its routes are listed once the first request has loaded them."""
    original = module.URLResolver.resolve

    @functools.wraps(original)
    def resolve(self: Any, path: object) -> object:
        match = original(self, path)
        with contextlib.suppress(Exception):
            if str(self.pattern) == "^/":
                list_once(self, f"django-{self.urlconf_name}", lambda: content_of(self))
        return match

    module.URLResolver.resolve = resolve


def content_of(resolver: Any) -> dict[str, object]:
    """Return the routes, and messages about the views that are left out."""
    routes: list[dict[str, object]] = []
    uncounted: set[str] = set()
    for parts, view, is_of_admin in views_in(resolver, [], False):
        handlers = None if is_of_admin and not line_of(view) else handlers_of(view)
        if handlers is None:
            uncounted.add(ADMIN if is_of_admin else PLAIN)
        routes += [declared([method], parts, one) for method, one in (handlers or {}).items()]
    return {"routes": routes, "uncounted": sorted(uncounted)}


def views_in(resolver: Any, above: list[object], is_of_admin: bool) -> Iterator[tuple[list[object], Any, bool]]:
    """Yield the parts of each path with its view. A language prefix is left out, because it varies."""
    for entry in resolver.url_patterns:
        kind, text = type(entry.pattern).__name__, str(entry.pattern)
        parts = [*above, {"pattern": text} if kind == "RegexPattern" else "" if kind == "LocalePrefixPattern" else text]
        if hasattr(entry, "url_patterns"):
            yield from views_in(entry, parts, is_of_admin or entry.app_name == "admin")
        # Skip the copy of each route that Django REST Framework adds for a suffix such as `.json`.
        elif not (hasattr(entry.callback, "cls") and ("(?P<format>" in text or "<drf_format_suffix" in text)):
            yield parts, entry.callback, is_of_admin


def handlers_of(view: Any) -> dict[str, Any] | None:
    """Return the handler of each writing method, or None if the view does not show its methods."""
    owner = getattr(view, "cls", None) or getattr(view, "view_class", None)
    if owner is None:
        return handlers_of_function(view)
    options = getattr(view, "initkwargs", None) or getattr(view, "view_initkwargs", {})
    allowed = options.get("http_method_names", owner.http_method_names)
    names = getattr(view, "actions", None) or {one: one for one in WRITING}
    handlers = {one: getattr(owner, names.get(one, ""), None) for one in WRITING if one in allowed}
    # DRF's `api_view` keeps the decorated function in a closure, so look for it there.
    return {
        method: closure_of(one).get("func", one)
        for method, one in handlers.items()
        if one and not is_alias(owner, method, one)
    }


def is_alias(owner: type, method: str, handler: Any) -> bool:
    """Return whether a generic view only forwards this HTTP method to another one, as `put` does to `post`."""
    if getattr(handler, "__qualname__", "").startswith("RedirectView."):
        return True
    deletes = getattr(sys.modules.get("django.views.generic.edit"), "DeletionMixin", ())
    calls_post = getattr(getattr(handler, "__code__", None), "co_names", ()) == ("post",)
    return (method == "put" and calls_post) or (method == "delete" and issubclass(owner, deletes))


def handlers_of_function(view: Any) -> dict[str, Any] | None:
    """Find a view's HTTP methods: from a decorator such as `require_POST`, from Django Ninja, or else from its code."""
    layers = [view]
    while hasattr(layers[-1], "__wrapped__") and len(layers) < sys.getrecursionlimit():
        layers.append(layers[-1].__wrapped__)
    for layer in layers:
        closure = closure_of(layer)
        if "request_method_list" in closure:
            return dict.fromkeys(closure["request_method_list"], view)
        operations = getattr(closure.get("self", getattr(layer, "__self__", None)), "operations", None)
        if operations:
            return {method: one.view_func for one in operations for method in one.methods}
    functions = [one for one in layers if inspect.isfunction(one) or inspect.ismethod(one)]
    own = {word for one in functions for word in words_in(one.__code__)}
    words = {word for one in with_helpers(functions) for word in words_in(one.__code__)}
    named = [one for one in WRITING if one.upper() in words]
    if named or words & READS_BODY:
        return dict.fromkeys(named or ["post"], view)
    # `update` counts as an ORM write only together with `filter`, because dictionaries have `update` too.
    writes = own & WRITES or {"filter", "update"} <= own
    return {"all": view} if writes or getattr(view, "csrf_exempt", False) else None


def with_helpers(functions: list[Any]) -> list[Any]:
    """Return these functions, and the helper functions with a parameter `request` that they call."""
    found = list(functions)
    for function in found:
        names = set(words_in(function.__code__))
        values = [function.__globals__.get(name) for name in names]
        values += [vars(one).get(name) for one in values if type(one) is ModuleType for name in names]
        # Compare with `type`, because `isinstance` would evaluate a lazy object.
        helpers = {inspect.unwrap(one) for one in values if type(one) is FunctionType}
        found += [one for one in helpers if one not in found and line_of(one) and "request" in one.__code__.co_varnames]
    return found


def closure_of(function: Any) -> dict[str, Any]:
    """Return the variables that a function has captured."""
    with contextlib.suppress(Exception):
        return {name: cell.cell_contents for name, cell in zip(function.__code__.co_freevars, function.__closure__)}
    return {}


def words_in(code: CodeType) -> Iterator[str]:
    """Yield the attribute names and the string constants in a function's code."""
    yield from code.co_names
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from words_in(constant)
        for one in constant if isinstance(constant, (tuple, frozenset)) else [constant]:
            if isinstance(one, str) and one.isupper():
                yield one
