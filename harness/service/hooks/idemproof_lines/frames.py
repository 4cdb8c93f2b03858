"""Finds the lines of the project that caused a statement or a call."""

from __future__ import annotations

import contextlib
import functools
import os
import re
import sys
from contextvars import ContextVar
from types import FrameType
from typing import Any, Dict, Iterator, Sequence

from .settings import SETTINGS
from .subclasses import Method, class_of, file_of, lines_of

# Each has a `file` and a `line`. The innermost comes first.
Frames = Sequence[Dict[str, object]]

FRAMES_MAX = 10
HOOK_FOLDER = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
STANDARD_LIBRARY = os.path.dirname(os.__file__) + os.sep
# Below an event loop or a server lies only the line that started the program.
STACK_ENDS = ("/asyncio/events.py", "/asyncio/runners.py", "/socketserver.py", "/current_thread_executor.py")
# Drivers, ORMs, HTTP clients, and servers only pass on what their caller wants.
CARRIERS = re.compile(
    r"-packages/(psycopg\w*|asyncpg|pymysql|MySQLdb|aio(mysql|sqlite|http)|redis|sqlalchemy|sqlmodel|peewee|tortoise"
    r"|django(?!/contrib)|asgiref|anyio|httpx|httpcore|requests|urllib3|gevent|gunicorn|uvicorn|starlette|fastapi"
    r"|flask|werkzeug|sentry_sdk|opentelemetry)[/.]"
)
GENERIC_VIEWS = "-packages/django/views/"

# The lines that wait for the work of a library in another thread or task.
carried: ContextVar[Frames] = ContextVar("idemproof_lines", default=())
# During the flush of an ORM: the lines that flush, and the lines that changed the objects.
flushed: ContextVar[tuple[Frames | None, Frames]] = ContextVar("idemproof_flush", default=(None, ()))


def origin() -> Frames:
    """Return the project's lines on the stack, or else the carried ones. A flush gets the lines of its changes."""
    found: list[dict[str, object]] = []
    installed: list[dict[str, object]] = []
    methods: list[Method] = []
    with contextlib.suppress(Exception):
        for frame in stack():
            name = frame.f_code.co_filename
            if name.endswith(STACK_ENDS) or (frame.f_code.co_name == "<module>" and frame.f_back is None):
                break
            path = path_in_project(name)
            if path:
                found.append({"file": path, "line": frame.f_lineno})
            elif not found and path_in_package(name):
                installed.append({"file": path_in_package(name), "line": frame.f_lineno})
            owner = class_of(frame) if path or path_in_package(name) or GENERIC_VIEWS in name else None
            if owner is not None:
                methods.append(Method(owner, name, frame.f_lineno, len(found)))
    frames: Frames = found[:FRAMES_MAX]
    if found or not carried.get():
        with contextlib.suppress(Exception):
            frames = with_subclass(frames, methods)
    # An application may itself be an installed package.
    frames = frames or carried.get() or installed[:FRAMES_MAX]
    flush, change = flushed.get()
    return change if frames == flush else frames


def with_subclass(frames: Frames, methods: Sequence[Method]) -> Frames:
    """Add a frame for the project's subclass if all of its code on the stack is inherited."""
    for owner in dict.fromkeys(one.owner for one in reversed(methods)):
        file = file_of(owner)
        lines = lines_of(file, owner.__name__) if file and path_in_project(file) else range(0)
        calls = [one for one in methods if one.owner is owner]
        own = [one for one in calls if one.file == file and one.line in lines]
        if not lines or own == calls:
            continue
        declaration: dict[str, object] = {"file": path_in_project(file), "line": lines[0], "subclass": owner.__name__}
        return frames if own else [*frames[: calls[0].depth], declaration, *frames[calls[0].depth :]]
    return frames


def stack() -> Iterator[FrameType]:
    """Yield the frames of the callers, from the innermost one."""
    frame: FrameType | None = sys._getframe()
    # Async SQLAlchemy splits one stack over greenlets. The parent of any other greenlet is no caller.
    greenlet: Any = sys.modules["greenlet"].getcurrent() if "greenlet" in sys.modules else None
    while frame:
        yield frame
        frame = frame.f_back
        if frame is None and type(greenlet).__module__.startswith("sqlalchemy"):
            greenlet = greenlet.parent
            frame = greenlet.gr_frame


@functools.lru_cache(None)
def path_in_project(given: str) -> str | None:
    """Return the path from the project's root, or None for a library or a script of a virtual environment."""
    name = os.path.abspath(given)
    if given.startswith("<") or name.startswith((STANDARD_LIBRARY, HOOK_FOLDER)) or "-packages/" in name:
        return None
    root = next((one for one in SETTINGS["roots"] if name.startswith(one)), None)
    is_script = os.path.exists(os.path.join(os.path.dirname(name), "..", "pyvenv.cfg"))
    return name[len(root) :] if root and not is_script else None


@functools.lru_cache(None)
def path_in_package(name: str) -> str | None:
    """Return the path of a file of an installed package, or None if that package only carries statements."""
    inside = re.search(r"(site|dist)-packages/.*", name)
    if inside is None or CARRIERS.search(name) or name.startswith(HOOK_FOLDER):
        return None
    return next((name[len(root) :] for root in SETTINGS["roots"] if name.startswith(root)), inside.group())
