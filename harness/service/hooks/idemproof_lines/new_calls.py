"""Reports each new call when it first runs. `call-watch.ts` has the protocol."""

from __future__ import annotations

import json
import linecache
import mmap
import os
from types import CodeType
from typing import Any

from .frames import path_in_project


def in_bytes(code: CodeType, position: list[int]) -> tuple[int, int]:
    """Convert a position's column from characters to bytes, which is how Python counts columns."""
    line, column = position
    text = linecache.getline(code.co_filename, line).encode("utf-16-le")[: 2 * column].decode("utf-16-le", "ignore")
    return line, len(text.encode()) if text else column


class Watch:
    """Maps the instruction offsets of one function, or else its lines, to the ids of its new calls."""

    def __init__(self, code: CodeType, calls: list[Any]) -> None:
        self.offsets: dict[int, list[int]] = {}
        self.lines: dict[int, list[int]] = {}
        # Since Python 3.11, instructions have columns. They show whether `pay()` ran in `pay() if tip else None`.
        positions = list(getattr(code, "co_positions", list)())
        by_line: dict[int, list[tuple[int, int, int, int]]] = {}
        for index, position in enumerate(positions):
            if None not in position and position[2:] != (0, 0):
                by_line.setdefault(position[0], []).append((2 * index, position[2], position[1], position[3]))
        for call in calls:
            (line, column), end = in_bytes(code, call["from"]), in_bytes(code, call["to"])
            own = [one[0] for one in by_line.get(line, ()) if one[1] >= column and one[2:] <= end]
            for offset in own:
                self.offsets.setdefault(offset, []).append(call["id"])
            if not by_line:
                self.lines.setdefault(line, []).append(call["id"])


class NewCalls:
    """Marks the new calls that have run, in a file that all processes share."""

    def __init__(self, folder: str) -> None:
        with open(os.path.join(folder, "calls.json"), encoding="utf-8") as text:
            calls = json.load(text)
        with open(os.path.join(folder, "states"), "r+b") as file:
            self.states = mmap.mmap(file.fileno(), 0)
        self.count = len(calls)
        self.by_file: dict[str | None, list[Any]] = {}
        self.by_path: dict[str, list[Any]] = {}
        # Key by `id(code)`, because equal code objects from two files would collide. Storing the code keeps its id
        # valid.
        self.watches: dict[int, tuple[CodeType, Watch]] = {}
        for number, call in enumerate(calls):
            self.by_file.setdefault(call["file"], []).append(dict(call, id=number))

    def is_done(self) -> bool:
        """Return whether every new call has run, or no longer needs watching."""
        return self.states.find(b"\0", 0, self.count) < 0

    def watch_of(self, code: CodeType) -> Watch | None:
        """Return the positions of the new calls in this function, or None if it has none."""
        path = code.co_filename
        if path not in self.by_path:
            self.by_path[path] = self.by_file.get(path_in_project(path), [])
            for call in self.by_path[path]:
                self.states[self.count + call["id"]] = 1
        if not self.by_path[path]:
            return None
        if id(code) not in self.watches:
            self.watches[id(code)] = (code, Watch(code, self.by_path[path]))
        watch = self.watches[id(code)][1]
        return watch if watch.offsets or watch.lines else None

    def note(self, code: CodeType, line: int = 0, offset: int = -1) -> None:
        """Mark the new calls at this line or instruction as having run."""
        watch = self.watches[id(code)][1]
        for number in watch.lines.get(line) or watch.offsets.get(offset) or []:
            self.states[number] = 1
