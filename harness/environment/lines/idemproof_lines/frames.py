"""Finds the lines of the project that caused a statement or a call."""

from __future__ import annotations

import contextlib
import functools
import os
import sys
from contextvars import ContextVar
from types import FrameType
from typing import Any, Dict, Iterator, Sequence

from .settings import SETTINGS

# Each has a `file` and a `line`. The innermost comes first.
Frames = Sequence[Dict[str, object]]

FRAMES_MAX = 10
HOOK_FOLDER = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
STANDARD_LIBRARY = os.path.dirname(os.__file__) + os.sep
# Below an event loop or a server lies only the line that started the program.
STACK_ENDS = ("/asyncio/events.py", "/asyncio/runners.py", "/socketserver.py", "/current_thread_executor.py")

# The lines that wait for the work of a library in another thread or task.
carried: ContextVar[Frames] = ContextVar("idemproof_lines", default=())
# During the flush of an ORM: the lines that flush, and the lines that changed the objects.
flushed: ContextVar[tuple[Frames | None, Frames]] = ContextVar("idemproof_flush", default=(None, ()))


def origin() -> Frames:
    """Return the project's lines on the stack, or else the carried ones. A flush gets the lines of its changes."""
    found: list[dict[str, object]] = []
    with contextlib.suppress(Exception):
        for frame in stack():
            name = frame.f_code.co_filename
            if name.endswith(STACK_ENDS) or (frame.f_code.co_name == "<module>" and frame.f_back is None):
                break
            path = path_in_project(name)
            if path:
                found.append({"file": path, "line": frame.f_lineno})
    frames = found[:FRAMES_MAX] or carried.get()
    flush, change = flushed.get()
    return change if frames == flush else frames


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
