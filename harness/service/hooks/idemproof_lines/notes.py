"""Writes the notes that `line-notes.ts` reads."""

import contextlib
import json
import os
import sys
import time
from typing import Any, Callable

from .frames import origin
from .settings import SETTINGS

NOTES = SETTINGS.get("notes", "")
# The monotonic clock that Node.js reads.
CLOCK = time.CLOCK_MONOTONIC_RAW if sys.platform == "darwin" else time.CLOCK_MONOTONIC


def note(kind: str, read: Callable[[], Any]) -> None:
    """Note a statement or a call with its lines. `read` returns its text, and runs only while the hook is on."""
    if kind == "peer":
        # `read` describes an HTTP call that has reached its server. `unmocked-calls.ts` reads it from another file.
        with contextlib.suppress(Exception):
            if os.access(SETTINGS["ports"], os.F_OK):
                append(SETTINGS["ports"], read())
    elif is_on():
        # An unknown release of a driver gives no lines, and must still work.
        with contextlib.suppress(Exception):
            text = read()
            write(kind=kind, text=text if isinstance(text, list) else text_of(text), frames=origin(), at=micros_now())


def is_on() -> bool:
    """Tell whether the file of the notes exists and has room."""
    try:
        return os.access(NOTES, os.F_OK) and os.stat(NOTES).st_size < SETTINGS["bytesMax"]
    except OSError:
        return False


def write(**entry: object) -> None:
    """Append one note, and never raise."""
    with contextlib.suppress(Exception):
        append(NOTES, json.dumps(dict(entry, sender=SETTINGS["sender"], pid=os.getpid())))


def append(path: str, line: str) -> None:
    """Append one line in one write, because processes share the file. Never create the file."""
    with open(os.open(path, os.O_WRONLY | os.O_APPEND), "ab", buffering=0) as file:
        file.write((line + "\n").encode())


def micros_now(read: Callable[[int], float] = time.clock_gettime) -> int:
    """Read the clock. The default argument keeps the real function if the service replaces it."""
    return int(read(CLOCK) * 1e6)


def text_of(value: object) -> str:
    """Decode bytes, and format any other value."""
    return bytes(value).decode(errors="replace") if isinstance(value, (bytes, bytearray, memoryview)) else str(value)
