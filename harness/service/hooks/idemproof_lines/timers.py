"""Lets a trial end the project's long sleeps early. `timer-sockets.ts` describes the protocol."""

from __future__ import annotations

import _thread
import contextlib
import functools
import itertools
import json
import os
import sys
import time
from types import FrameType
from typing import Any, Callable, Iterable, Iterator

from .frames import path_in_project
from .scheduled_work import patch_condition, patch_loop, waiting
from .settings import SETTINGS

# Sleeps of at least this length can be ended early. Trials wait for shorter ones in real time.
LONG_SECONDS = 3.001
# A long sleep is split into naps of this length, so that another thread can end it without a lock.
NAP_SECONDS = 0.025
# How many naps `wake` waits for a job to end. After that, the job counts as ended when its process is idle.
RUN_NAPS = 40

real_sleep = time.sleep


class Timer:
    """A timed job that a trial can start early."""

    def __init__(self, name: str) -> None:
        self.name = name
        self.since_ms = time.time() * 1000
        self.every_ms: float | None = None

    def is_held(self) -> bool:
        """Return whether this timer is held, so that only a trial may wake it."""
        with contextlib.suppress(OSError), open(os.path.join(SETTINGS["timers"], "held"), encoding="utf-8") as file:
            return self.name in file.read().split("\n")
        return False

    def is_set(self) -> bool:
        """Return whether this timer can be woken now."""
        raise NotImplementedError

    def wake(self) -> bool:
        """Start one run of the job, and return True if that run has certainly ended."""
        raise NotImplementedError


class Loop(Timer):
    """A loop of the project that sleeps between its runs. It is identified by the line of its sleep."""

    def __init__(self, name: str) -> None:
        super().__init__(name)
        self.sleepers = 0
        self.sleeps = 0
        self.is_woken = False

    def naps(self, seconds: float) -> Iterator[float]:
        """Yield the durations of the short naps that make up one sleep."""
        end = time.monotonic() + seconds
        self.every_ms = seconds * 1000
        self.sleepers += 1
        self.sleeps += 1
        try:
            while not self.is_woken and (time.monotonic() < end or self.is_held()):
                yield NAP_SECONDS
        finally:
            self.sleepers -= 1
            self.is_woken = False

    def is_set(self) -> bool:
        """Return whether the loop is sleeping now."""
        return self.sleepers > 0

    def wake(self) -> bool:
        """End the current sleep, and return whether the loop has reached its next sleep."""
        before = self.sleeps
        self.is_woken = True
        for _ in range(RUN_NAPS):
            if self.sleeps == before:
                real_sleep(NAP_SECONDS)
        return self.sleeps > before


timers: dict[object, Timer] = {}


class Sleep:
    """Replaces `time.sleep`. It is an object, because a function stored in a class would become a method."""

    def __call__(self, seconds: Any) -> None:
        """Sleep as usual, unless a trial wakes the caller."""
        with naps_of(seconds, sys._getframe(1)) as naps:
            for nap in naps:
                real_sleep(nap)


def start() -> None:
    """Patch the modules that are loaded before the hook."""
    time.sleep = functools.wraps(real_sleep)(Sleep())
    os.register_at_fork(after_in_child=timers.clear)
    if "threading" in sys.modules:
        patch_threading(sys.modules["threading"])


def patch_threading(module: Any) -> None:
    """Patch `Event.wait` so that a trial can make it time out early."""
    original = module.Event.wait

    @functools.wraps(original)
    def wait(self: object, timeout: Any = None) -> bool:
        with naps_of(timeout, sys._getframe(1)) as naps:
            return any(original(self, nap) for nap in naps)

    module.Event.wait = wait
    patch_condition(module)


def patch_asyncio(module: Any) -> None:
    """Patch `asyncio.sleep` so that a trial can end it early."""
    original = module.sleep

    @functools.wraps(original)
    async def sleep(delay: float, result: object = None, **options: object) -> object:
        with naps_of(delay, sys._getframe(1)) as naps:
            for nap in naps:
                await original(nap, **options)
        return result

    module.sleep = sleep
    patch_loop(module.BaseEventLoop)


@contextlib.contextmanager
def naps_of(seconds: Any, caller: FrameType) -> Iterator[Iterable[Any]]:
    """Split a sleep into naps if a trial may end it early."""
    loop = loop_of_caller(seconds, caller)
    with waiting(seconds, caller) as timer:
        if timer is None:
            yield loop.naps(seconds) if loop else [seconds]
            return
        timer.fire = timer.finish
        naps = loop.naps(seconds) if loop else naps_until(timer.end)
        yield itertools.takewhile(lambda _: not timer.is_over, naps)


def naps_until(end: float) -> Iterator[float]:
    """Yield at least one nap, and then further ones up to this value of `time.monotonic`."""
    while True:
        yield max(0, min(NAP_SECONDS, end - time.monotonic()))
        if time.monotonic() >= end:
            return


def loop_of_caller(seconds: float, frame: FrameType) -> Loop | None:
    """Return the loop that calls sleep, or None if the sleep is short or comes from a library."""
    with contextlib.suppress(Exception):
        path = "timers" in SETTINGS and seconds >= LONG_SECONDS and path_in_project(frame.f_code.co_filename)
        if path:
            name = f"{frame.f_code.co_name.replace('<module>', 'timer')} in {path}"
            loop = add_timer((path, frame.f_lineno), name, Loop)
            return loop if isinstance(loop, Loop) else None
    return None


def add_timer(key: object, name: str, make: Callable[[str], Timer]) -> Timer:
    """Return the timer for this key, and create it if needed. The first timer also opens this process's socket."""
    same = sum(one.name.startswith(name) for one in list(timers.values()))
    new = make(f"{name} ({same + 1})" if same else name)
    timer = timers.setdefault(key, new)
    if next(iter(timers.values())) is new:
        _thread.start_new_thread(listen, ())
    return timer


def listen() -> None:
    """Listen on this process's socket for requests to list or wake timers."""
    # Import these modules late, because gevent must patch them before their first use.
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
    """Handle one request on the socket: list the active timers, or wake one."""
    with contextlib.suppress(Exception), connection, connection.makefile("rb") as file:
        name = json.load(file).get("wake")
        ready = [one for one in list(timers.values()) if one.is_set()]
        jobs = [{"name": one.name, "sinceMs": one.since_ms, "everyMs": one.every_ms or 0} for one in ready]
        message: dict[str, object] = {"jobs": jobs}
        try:
            message["hasEnded"] = any(one.wake() for one in ready if one.name == name)
        except Exception as error:
            message["error"] = repr(error)
        connection.sendall(json.dumps(message).encode())
