"""Passes the interpreter's events to `coverage.py` and `new_calls.py`, for as long as one of them needs them."""

from __future__ import annotations

import contextlib
import sys
import threading
from types import CodeType, FrameType
from typing import Any

from .coverage import Coverage
from .new_calls import NewCalls
from .settings import SETTINGS

# Debuggers, coverage tools, and profilers have the ids below this one.
TOOL_ID = 4
# Asking whether all is done costs more than an event.
EVENTS_BETWEEN_CHECKS = 500


class Events:
    """No error may reach the service."""

    def __init__(self) -> None:
        self.coverage = Coverage(SETTINGS["coverage"]) if "coverage" in SETTINGS else None
        self.calls = NewCalls(SETTINGS["newCalls"]) if "newCalls" in SETTINGS else None
        self.monitoring: Any = getattr(sys, "monitoring", None)
        self.events = 0

    def start(self) -> None:
        """Prefer the events of Python 3.12, which can be switched off for the code of libraries."""
        if self.is_done():
            return
        monitoring = self.monitoring
        if monitoring is None:
            threading.settrace(self.trace)
            sys.settrace(self.trace)
            return
        monitoring.use_tool_id(TOOL_ID, "idemproof")
        for event in (monitoring.events.PY_START, monitoring.events.PY_RESUME):
            monitoring.register_callback(TOOL_ID, event, self.on_start)
        monitoring.register_callback(TOOL_ID, monitoring.events.LINE, self.on_line)
        monitoring.register_callback(TOOL_ID, monitoring.events.INSTRUCTION, self.on_instruction)
        monitoring.set_events(TOOL_ID, monitoring.events.PY_START | monitoring.events.PY_RESUME)

    def is_done(self) -> bool:
        """Tell whether the recording is over, and no new call is left."""
        return (self.coverage is None or self.coverage.window() < 0) and (self.calls is None or self.calls.is_done())

    def on_start(self, code: CodeType, _offset: int) -> object:
        """Note a function, and switch on the events inside it if it has a new call."""
        with contextlib.suppress(Exception):
            watch = self.calls.watch_of(code) if self.calls else None
            if watch:
                events = self.monitoring.events
                self.monitoring.set_local_events(TOOL_ID, code, events.INSTRUCTION if watch.offsets else events.LINE)
        return None if self.coverage and self.coverage.note(code) else self.monitoring.DISABLE

    def on_line(self, code: CodeType, line: int) -> object:
        """Note a line, only once."""
        if self.calls:
            self.calls.note(code, line)
        return self.monitoring.DISABLE

    def on_instruction(self, code: CodeType, offset: int) -> object:
        """Note an instruction, only once."""
        if self.calls:
            self.calls.note(code, offset=offset)
        return self.monitoring.DISABLE

    def trace(self, frame: FrameType, _event: str, _argument: object) -> Any:
        """Note a function. The result None asks for no events of its lines."""
        code = frame.f_code
        self.events += 1
        try:
            if self.coverage and self.coverage.is_own.get(code.co_filename, True):
                self.coverage.note(code)
            if self.events % EVENTS_BETWEEN_CHECKS == 0 and self.is_done():
                threading.settrace(None)
                sys.settrace(None)
            watch = self.calls.watch_of(code) if self.calls else None
            if watch is None:
                return None
            frame.f_trace_opcodes = bool(watch.offsets)
            return self.trace_line
        except Exception:
            return None

    def trace_line(self, frame: FrameType, event: str, _argument: object) -> Any:
        """Note a line or an instruction of a function with new calls."""
        if self.calls and event == "line":
            self.calls.note(frame.f_code, frame.f_lineno)
        if self.calls and event == "opcode":
            self.calls.note(frame.f_code, offset=frame.f_lasti)
        return self.trace_line
