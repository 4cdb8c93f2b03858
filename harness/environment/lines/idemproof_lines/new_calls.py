"""Reports each new call when its line first runs. `call-watch.ts` has the protocol."""

from __future__ import annotations

import json
import mmap
import os
from types import CodeType

from .frames import path_in_project


class NewCalls:
    """Sets the bytes of the calls in a file that all processes share."""

    def __init__(self, folder: str) -> None:
        with open(os.path.join(folder, "calls.json"), encoding="utf-8") as text:
            calls = json.load(text)
        with open(os.path.join(folder, "states"), "r+b") as file:
            self.states = mmap.mmap(file.fileno(), 0)
        self.count = len(calls)
        self.unloaded: dict[str | None, dict[int, list[int]]] = {}
        self.by_path: dict[str, dict[int, list[int]]] = {}
        for number, call in enumerate(calls):
            self.unloaded.setdefault(call["file"], {}).setdefault(call["from"][0], []).append(number)

    def is_done(self) -> bool:
        """Tell whether each call has run, or no longer matters."""
        return self.states.find(b"\0", 0, self.count) < 0

    def may_have_call(self, code: CodeType) -> bool:
        """Tell whether the lines of this code are worth watching."""
        path = code.co_filename
        if path not in self.by_path:
            self.by_path[path] = self.unloaded.get(path_in_project(path), {})
            for numbers in self.by_path[path].values():
                for number in numbers:
                    self.states[self.count + number] = 1
        return bool(self.by_path[path])

    def note(self, code: CodeType, line: int) -> None:
        """Note that a line runs."""
        for number in self.by_path.get(code.co_filename, {}).get(line, ()):
            self.states[number] = 1
