"""Reports which functions ran in each window of a recording. `coverage-log.ts` has the protocol."""

from __future__ import annotations

import contextlib
import json
import mmap
import os
import re
import sys
from types import CodeType
from typing import Any

from .frames import path_in_project
from .settings import SETTINGS

PACKAGE = re.compile(r"-packages/(\w+)")


class Coverage:
    """Logs each function at its first call in a coverage window. It uses no thread, so it survives a fork."""

    def __init__(self, folder: str) -> None:
        self.folder = folder
        with open(os.path.join(folder, "window"), "rb") as file:
            self.shared = mmap.mmap(file.fileno(), 4, access=mmap.ACCESS_READ)
        self.is_own: dict[str, bool] = {}
        self.packages: set[str] = set()
        self.last_windows: dict[tuple[str, int, str], int] = {}
        self.opened: set[str] = set()
        if hasattr(sys, "addaudithook"):
            sys.addaudithook(self.on_audit)  # novermin

    def on_audit(self, event: str, given: tuple[Any, ...]) -> None:
        """Log each file of the project that the process opens. It raises no error."""
        if event != "open":
            return
        with contextlib.suppress(Exception):
            path = os.path.abspath(os.fsdecode(given[0]))
            if path not in self.opened and self.window() >= 0:
                self.opened.add(path)
                if path.startswith(tuple(SETTINGS["roots"])) and not PACKAGE.search(path):
                    self.write(read=path)

    def window(self) -> int:
        """Return the number of the current window. It is negative after the recording."""
        return int.from_bytes(self.shared[:4], "little", signed=True)

    def note(self, code: CodeType) -> bool:
        """Log a call, and return whether later calls of this function still matter. It raises no error."""
        with contextlib.suppress(Exception):
            path, window = code.co_filename, self.window()
            if path not in self.is_own:
                self.learn(path)
            if window < 0 or not self.is_own[path]:
                return False
            key = (path, code.co_firstlineno, code.co_name)
            if self.last_windows.get(key) != window:
                self.last_windows[key] = window
                place = {"path": os.path.abspath(path), "line": code.co_firstlineno, "name": code.co_name}
                self.write(sender=SETTINGS["sender"], windows=[window, window], **place)
        return True

    def learn(self, path: str) -> None:
        """Find out whether a file belongs to the project, or to an installed package."""
        self.is_own[path] = path_in_project(path) is not None
        found = PACKAGE.search(path)
        if found and found.group(1) not in self.packages:
            self.packages.add(found.group(1))
            self.write(package=found.group(1))

    def write(self, **entry: object) -> None:
        """Append one line with a single write, because several threads share the file."""
        with open(os.path.join(self.folder, f"{os.getpid()}.jsonl"), "ab", buffering=0) as file:
            file.write((json.dumps(entry) + "\n").encode())
