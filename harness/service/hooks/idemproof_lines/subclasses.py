"""Finds the project's subclass that has inherited a handler, because the stack shows no line of that subclass."""

from __future__ import annotations

import functools
import linecache
import re
import sys
from types import FrameType
from typing import Any, NamedTuple


class Method(NamedTuple):
    """A stack frame of a method. `depth` counts the project's frames from the innermost one up to this one."""

    owner: type
    file: str
    line: int
    depth: int


def class_of(frame: FrameType) -> type | None:
    """Return the class whose method the frame runs. `__call__` is left out, because a middleware runs in it."""
    code = frame.f_code
    if code.co_argcount == 0 or code.co_varnames[0] not in ("self", "cls") or code.co_name == "__call__":
        return None
    # Avoid `isinstance` on the receiver, because that would evaluate a lazy object.
    receiver: Any = frame.f_locals.get(code.co_varnames[0])
    owner = receiver if issubclass(type(receiver), type) else type(receiver)
    # Skip a decorator's wrapper: it also gets `self`, but no class has a method of its name.
    return owner if any(code.co_name in vars(one) for one in owner.__mro__) else None


def file_of(owner: type) -> str:
    """Return the file of the class's module, or an empty string."""
    return getattr(sys.modules.get(owner.__module__), "__file__", None) or ""


@functools.lru_cache(None)
def lines_of(file: str, name: str) -> range:
    """Return the numbers of the lines of a class. The range is empty unless the file declares the class once."""
    lines = linecache.getlines(file)
    starts = [at for at, text in enumerate(lines) if re.match(rf"\s*class {re.escape(name)}\b", text)]
    if len(starts) != 1:
        return range(0)
    outside = re.compile(rf"[ \t]{{0,{lines[starts[0]].index('class')}}}[\w@]")
    end = next((at for at in range(starts[0] + 1, len(lines)) if outside.match(lines[at])), len(lines))
    return range(starts[0] + 1, end + 1)
