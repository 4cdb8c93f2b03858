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

# Our tool id for `sys.monitoring`. The lower ids are used by debuggers, coverage tools, and profilers.
TOOL_ID = 4
# Check only after this many events whether tracing can stop, because the check costs more than an event.
EVENTS_BETWEEN_CHECKS = 500


class Events:
    """Receives the interpreter's tracing events. Errors in it must not reach the service."""

    def __init__(self) -> None:
        self.coverage = Coverage(SETTINGS["coverage"]) if "coverage" in SETTINGS else None
        self.calls = NewCalls(SETTINGS["newCalls"]) if "newCalls" in SETTINGS else None
        self.monitoring: Any = getattr(sys, "monitoring", None)
        self.events = 0

    def start(self) -> None:
        """Start tracing. Prefer `sys.monitoring` of Python 3.12, which can be switched off for library code."""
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
        """Return whether tracing can stop: the recording is over, and no new call is still watched."""
        return (self.coverage is None or self.coverage.window() < 0) and (self.calls is None or self.calls.is_done())

    def on_start(self, code: CodeType, _offset: int) -> object:
        """Record that a function starts, and trace its body if it contains a new call."""
        with contextlib.suppress(Exception):
            watch = self.calls.watch_of(code) if self.calls else None
            if watch:
                events = self.monitoring.events
                self.monitoring.set_local_events(TOOL_ID, code, events.INSTRUCTION if watch.offsets else events.LINE)
        return None if self.coverage and self.coverage.note(code) else self.monitoring.DISABLE

    def on_line(self, code: CodeType, line: int) -> object:
        """Record that a line runs, and switch off further events for it."""
        if self.calls:
            self.calls.note(code, line)
        return self.monitoring.DISABLE

    def on_instruction(self, code: CodeType, offset: int) -> object:
        """Record that an instruction runs, and switch off further events for it."""
        if self.calls:
            self.calls.note(code, offset=offset)
        return self.monitoring.DISABLE

    def trace(self, frame: FrameType, _event: str, _argument: object) -> Any:
        """Record that a function starts. Returning None switches off the events for its lines."""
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
        """Record that a line or an instruction runs, in a function with new calls."""
        if self.calls and event == "line":
            self.calls.note(frame.f_code, frame.f_lineno)
        if self.calls and event == "opcode":
            self.calls.note(frame.f_code, offset=frame.f_lasti)
        return self.trace_line
