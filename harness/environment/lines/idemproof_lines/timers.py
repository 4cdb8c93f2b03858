"""Lets the long sleeps of the project end early. `timer-sockets.ts` has the protocol."""

from __future__ import annotations

import _thread
import contextlib
import functools
import json
import os
import sys
import time
from typing import Any, Callable, Iterator

from .frames import path_in_project
from .settings import SETTINGS

# Trials wait for a shorter sleep in real time.
LONG_SECONDS = 3.001
# A long sleep consists of naps, so that it needs no lock of its thread or event loop.
NAP_SECONDS = 0.025
# A run that takes longer than so many naps ends when its process is silent.
RUN_NAPS = 40

real_sleep = time.sleep


class Timer:
    """Something that a trial can wake."""

    def __init__(self, name: str) -> None:
        self.name = name
        self.since_ms = time.time() * 1000

    def is_held(self) -> bool:
        """Tell whether only a trial may wake it."""
        with contextlib.suppress(OSError), open(os.path.join(SETTINGS["timers"], "held"), encoding="utf-8") as file:
            return self.name in file.read().split("\n")
        return False

    def is_set(self) -> bool:
        """Tell whether it can be woken now."""
        raise NotImplementedError

    def wake(self) -> bool:
        """Begin one run, and tell whether that has certainly ended."""
        raise NotImplementedError


class Loop(Timer):
    """A line of the project that sleeps."""

    def __init__(self, name: str) -> None:
        super().__init__(name)
        self.sleepers = 0
        self.sleeps = 0
        self.is_woken = False

    def naps(self, seconds: float) -> Iterator[float]:
        """Yield the naps of one sleep."""
        end = time.monotonic() + seconds
        self.sleepers += 1
        self.sleeps += 1
        try:
            while not self.is_woken and (time.monotonic() < end or self.is_held()):
                yield NAP_SECONDS
        finally:
            self.sleepers -= 1
            self.is_woken = False

    def is_set(self) -> bool:
        """Tell whether it sleeps."""
        return self.sleepers > 0

    def wake(self) -> bool:
        """End the sleep, and tell whether the next one has begun."""
        before = self.sleeps
        self.is_woken = True
        for _ in range(RUN_NAPS):
            if self.sleeps == before:
                real_sleep(NAP_SECONDS)
        return self.sleeps > before


timers: dict[object, Timer] = {}


class Sleep:
    """Replaces `time.sleep`. A function would become a method in a class that stores it."""

    def __call__(self, seconds: Any) -> None:
        """Sleep as usual, unless a trial wakes the caller."""
        loop = loop_of_caller(seconds)
        for nap in loop.naps(seconds) if loop else [seconds]:
            real_sleep(nap)


def start() -> None:
    """Patch the modules that are loaded before the hook."""
    time.sleep = functools.wraps(real_sleep)(Sleep())
    os.register_at_fork(after_in_child=timers.clear)
    if "threading" in sys.modules:
        patch_threading(sys.modules["threading"])


def patch_threading(module: Any) -> None:
    """Let `Event.wait` time out early."""
    original = module.Event.wait

    @functools.wraps(original)
    def wait(self: object, timeout: Any = None) -> bool:
        loop = loop_of_caller(timeout)
        return any(original(self, nap) for nap in (loop.naps(timeout) if loop else [timeout]))

    module.Event.wait = wait


def patch_asyncio(module: Any) -> None:
    """Let `asyncio.sleep` end early."""
    original = module.sleep

    @functools.wraps(original)
    async def sleep(delay: float, result: object = None, **options: object) -> object:
        loop = loop_of_caller(delay)
        for nap in loop.naps(delay) if loop else [delay]:
            await original(nap, **options)
        return result

    module.sleep = sleep


def loop_of_caller(seconds: float) -> Loop | None:
    """Return None for a short sleep, and for that of a library."""
    with contextlib.suppress(Exception):
        frame = sys._getframe(2)
        path = "timers" in SETTINGS and seconds >= LONG_SECONDS and path_in_project(frame.f_code.co_filename)
        if path:
            name = f"{frame.f_code.co_name.replace('<module>', 'timer')} in {path}"
            loop = add_timer((path, frame.f_lineno), name, Loop)
            return loop if isinstance(loop, Loop) else None
    return None


def add_timer(key: object, name: str, make: Callable[[str], Timer]) -> Timer:
    """Return the timer of this key. The first one opens the socket."""
    same = sum(one.name.startswith(name) for one in list(timers.values()))
    new = make(f"{name} ({same + 1})" if same else name)
    timer = timers.setdefault(key, new)
    if next(iter(timers.values())) is new:
        _thread.start_new_thread(listen, ())
    return timer


def listen() -> None:
    """Serve the socket of this process."""
    # gevent must be the first to import these.
    import socket
    from urllib.parse import quote

    name = f"{quote(SETTINGS['sender'], safe='')}.{int(os.urandom(4).hex(), 16)}"
    with contextlib.suppress(OSError), socket.socket(socket.AF_UNIX) as server:
        server.settimeout(None)
        server.bind(os.path.join(SETTINGS["timers"], name))
        server.listen()
        while True:
            _thread.start_new_thread(reply, (server.accept()[0],))


def reply(connection: Any) -> None:
    """List the timers that are set, or wake one."""
    with contextlib.suppress(Exception), connection, connection.makefile("rb") as file:
        name = json.load(file).get("wake")
        ready = [one for one in list(timers.values()) if one.is_set()]
        message: dict[str, object] = {"jobs": [{"name": one.name, "sinceMs": one.since_ms} for one in ready]}
        try:
            message["hasEnded"] = any(one.wake() for one in ready if one.name == name)
        except Exception as error:
            message["error"] = repr(error)
        connection.sendall(json.dumps(message).encode())
