"""Runs in each Python process of the merge base. It appends its id, and the path of each module, to a file."""

import contextlib
import os
import sys
from typing import Any, Tuple

PATCHES = {}  # type: dict[str, object]


def start() -> None:
    """Python has audit hooks since 3.8. An older one writes no notes, and counts as any other interpreter."""
    notes = os.environ.get("IDEMPROOF_LOADED", "")
    library = os.path.dirname(os.__file__) + os.sep

    def note(text: str) -> None:
        # The service must work without its notes. The proof then fails, because it finds no code of the base.
        with contextlib.suppress(Exception), open(notes, "ab", buffering=0) as file:
            file.write(os.fsencode(text) + b"\n")

    def note_module(event: str, arguments: Tuple[Any, ...]) -> None:
        if event != "exec":
            return
        path = getattr(arguments[0], "co_filename", "")
        if (not path.startswith(library) or "-packages/" in path) and os.path.isfile(path):
            note(os.path.realpath(path))

    if hasattr(sys, "addaudithook"):
        sys.addaudithook(note_module)  # novermin
        os.register_at_fork(after_in_child=lambda: note(str(os.getpid())))
        note(str(os.getpid()))
