"""Shows the timers of this process, so that a trial can await its retries. `scheduled-timers.ts` has the protocol."""

from __future__ import annotations

import _socket
import contextlib
import functools
import itertools
import json
import os
import re
import sys
import time
from _thread import start_new_thread
from types import FrameType, FunctionType, MethodType
from typing import Any, Callable, Iterator

from .frames import HOOK_FOLDER, STANDARD_LIBRARY, path_in_project
from .settings import SETTINGS

# A trial waits for longer than this after a fault, so it need not know a shorter timer.
SHORT_SECONDS = 0.02
# The timers of servers and drivers keep connections and processes.
NO_RETRIES = re.compile(
    r"-packages/(psycopg\w*|asyncpg|pymysql|aiomysql|redis|sqlalchemy|aiohttp|websockets|gunicorn|uvicorn|hypercorn"
    r"|waitress|werkzeug|django|schedule|sentry_sdk|opentelemetry)[/.]"
)
# A `sleep` helper may take up two lines. The others tell its callers apart.
SLEEP_LINES = 4
# Limits the memory for a service that Idemproof never asks, as in a load test.
TIMERS_MAX = 1000


class Scheduled:
    """A sleep, a wait with a timeout, or a callback of an event loop."""

    def __init__(self, site: str, line: str, seconds: float) -> None:
        self.site = site
        self.line = line
        self.seconds = seconds
        self.end = time.monotonic() + seconds
        self.is_new = True
        self.is_over = False
        self.is_cancelled: Callable[[], bool] = lambda: False
        self.fire: Callable[[], object] | None = None

    def finish(self) -> None:
        """End this timer. A sleeper notices that after its nap."""
        self.is_over = True


class Schedule:
    """The timers of one process."""

    def __init__(self) -> None:
        self.is_shown = False
        self.ids = itertools.count()
        self.timers: dict[int, Scheduled] = {}
        self.sites: dict[str, float] = {}

    def show(self) -> None:
        """Begin with an empty list, at the start of the process and after a fork."""
        self.is_shown, self.ids, self.timers, self.sites = True, itertools.count(), {}, {}
        with contextlib.suppress(OSError):
            open(marker(), "w").close()

    def add(self, timer: Scheduled) -> Scheduled:
        """List a timer. The first one opens the socket."""
        number = next(self.ids)
        self.timers[number] = timer
        if len(self.sites) < TIMERS_MAX:
            self.sites[timer.site] = max(timer.seconds * 1000, self.sites.get(timer.site, 0))
        if number == 0:
            listen()
        elif number % TIMERS_MAX == 0:
            self.pending()
        return timer

    def pending(self) -> dict[int, Scheduled]:
        """Forget the timers that have ended, and return the others."""
        for number, timer in self.timers.copy().items():
            if timer.is_over or timer.is_cancelled():
                self.timers.pop(number, None)
        return self.timers.copy()

    def answer(self, question: dict[str, object]) -> dict[str, object]:
        """List the timers, and do what the question asks."""
        pending, sites = self.pending(), self.sites.copy()
        shown = [
            {
                "id": number,
                "site": one.site,
                "line": one.line,
                "ms": one.seconds * 1000,
                "leftMs": max(0, one.end - time.monotonic()) * 1000,
                "isNew": one.is_new,
                "canFire": one.fire is not None,
            }
            for number, one in pending.items()
        ]
        if question.get("endsRound"):
            self.sites = {}
        for number, timer in pending.items():
            timer.is_new = timer.is_new and not question.get("endsRound")
            if number == question.get("fires") and timer.fire:
                timer.fire()
        return {"pending": shown, "sites": list(sites.items())}


schedule = Schedule()


def start() -> None:
    """Show the timers of this process, and of its forks."""
    schedule.show()
    os.register_at_fork(after_in_child=lambda: schedule.show() if schedule.is_shown else None)


def hide(_module: object) -> None:
    """Stop showing timers, because gevent and Eventlet have their own."""
    schedule.is_shown = False
    os.remove(marker())


def marker() -> str:
    """Return the path of the file which says that this process shows its timers."""
    return os.path.join(SETTINGS["timers"], f"{os.getpid()}.shown")


@contextlib.contextmanager
def waiting(seconds: Any, caller: FrameType | None) -> Iterator[Scheduled | None]:
    """List a wait while it lasts. Yield None if it cannot be the delay of a retry."""
    timer = timer_of(seconds, caller)
    try:
        yield timer
    finally:
        if timer:
            timer.finish()


def timer_of(seconds: Any, caller: FrameType | None, callback: object = None) -> Scheduled | None:
    """List a new timer. Return None if it cannot be the delay of a retry."""
    with contextlib.suppress(Exception):
        if not schedule.is_shown or caller is None or not SHORT_SECONDS <= seconds < float("inf"):
            return None
        if caller.f_code.co_name == "run" and is_standard(caller.f_code.co_filename):
            thread = caller.f_locals["self"]  # A `threading.Timer`.
            callback = functools.partial(thread.function, *thread.args)
        lines = lines_of_work(callback) or lines_of(caller)
        lines = lines or ([type(callback).__name__] if callback else [])
        if lines and not NO_RETRIES.search(lines[0]):
            return schedule.add(Scheduled("".join(f"{line}\n" for line in lines), lines[0], seconds))
    return None


def lines_of_work(callback: Any) -> list[str]:
    """Return the first line of a callback, and those of the functions that it wraps."""
    function = getattr(callback, "func", callback)
    parts = [function, *getattr(callback, "args", ())]
    with contextlib.suppress(ValueError):
        parts += [cell.cell_contents for cell in getattr(function, "__closure__", None) or ()]
    codes = [one.__code__ for one in parts if isinstance(one, (FunctionType, MethodType)) and hasattr(one, "__code__")]
    return [line_of(code.co_filename, code.co_firstlineno) for code in codes]


def lines_of(frame: FrameType | None) -> list[str]:
    """Return the first line outside the standard library, and then the lines of the project that have called it."""
    lines: list[str] = []
    # Below an event loop lies only the line that started the program.
    while frame and len(lines) < SLEEP_LINES and not frame.f_code.co_filename.endswith("/asyncio/events.py"):
        file = frame.f_code.co_filename
        if path_in_project(file) if lines else not is_standard(file):
            lines.append(line_of(file, frame.f_lineno))
        frame = frame.f_back
    return lines


def line_of(file: str, number: int) -> str:
    """Return a name for a line that is equal in all copies of the project."""
    return f"{path_in_project(file) or re.sub(r'.*/(?=(site|dist)-packages/)', '', file)}:{number}"


def is_standard(file: str) -> bool:
    """Return whether a file belongs to Python or to this hook."""
    return file.startswith(("<", STANDARD_LIBRARY, HOOK_FOLDER)) and "-packages/" not in file


def patch_condition(module: Any) -> None:
    """List each wait for a condition or a queue. Only real time can end it, because its caller reads the clock."""
    original = module.Condition.wait

    @functools.wraps(original)
    def wait(self: object, timeout: Any = None) -> Any:
        caller = sys._getframe(1)
        # `Event.wait` lists its own timer.
        is_of_event = caller.f_code.co_name == "wait" and caller.f_globals is vars(module)
        with waiting(timeout, None if is_of_event else caller):
            return original(self, timeout)

    module.Condition.wait = wait


def patch_loop(owner: Any) -> None:
    """List the delayed callbacks of an event loop. Its own ones are timeouts, or belong to `asyncio.sleep`."""

    def patch(method: str, delay_of: Callable[[Any, float], float]) -> None:
        original = getattr(owner, method)

        def call(loop: Any, when: float, callback: Any, *args: Any, **options: Any) -> Any:
            caller = sys._getframe(1)
            is_own = path_in_project(caller.f_code.co_filename)
            timer = timer_of(delay_of(loop, when), caller, functools.partial(callback, *args)) if is_own else None
            if timer is None:
                return original(loop, when, callback, *args, **options)

            def run() -> None:
                if not (timer.is_over or handle.cancelled()):
                    timer.finish()
                    callback(*args)

            handle = original(loop, when, run, **options)
            timer.is_cancelled = lambda: handle.cancelled() or loop.is_closed()
            timer.fire = lambda: loop.call_soon_threadsafe(run, **options)
            return handle

        setattr(owner, method, call)

    patch("call_later", lambda _, delay: delay)
    patch("call_at", lambda loop, when: when - loop.time())


def patch_uvloop(module: Any) -> None:
    """List the delayed callbacks of uvloop."""
    patch_loop(module.Loop)


def listen() -> None:
    """Open the socket at once, so that no question misses the first timer."""
    from urllib.parse import quote

    server = _socket.socket(_socket.AF_UNIX)
    server.settimeout(None)
    server.bind(os.path.join(SETTINGS["timers"], f"{quote(SETTINGS['sender'], safe='')}.{os.getpid()}.schedule"))
    server.listen()
    start_new_thread(serve, (server,))
    # A fork must not keep the socket open after this process has ended.
    os.register_at_fork(after_in_child=server.close)


def serve(server: Any) -> None:
    """Answer one question on each connection."""
    with contextlib.suppress(OSError):
        while True:
            connection = _socket.socket(fileno=server._accept()[0])
            with contextlib.suppress(Exception), contextlib.closing(connection):
                connection.sendall(json.dumps(schedule.answer(json.loads(connection.recv(1024)))).encode())
