"""Notes the statements of SQLite. No proxy sees them, so a note also has the values, the connection, and the result.

The classes of `sqlite3` are written in C, so the service gets subclasses.
"""

from __future__ import annotations

import contextlib
import contextvars
import functools
from typing import TYPE_CHECKING, Any, Callable

from .frames import carried, origin
from .notes import is_on, micros_now, write

if TYPE_CHECKING:
    import sqlite3

Method = Callable[..., Any]


# A request's names are near the start of its values.
VALUE_CHARACTERS_MAX = 16 * 1024


def run_and_note(
    connection: sqlite3.Connection, text: str, values: object, work: Callable[[], object], cursor: Any = None
) -> object:
    """Run the statement with `work`, and note how it ended. The cursor of a query keeps the time of that note."""
    at, frames = micros_now(), origin()
    outcome: dict[str, object] = {}
    try:
        result = work()
        if cursor is not None:
            cursor._noted_at = at if cursor.description else None
            if not cursor.description and cursor.rowcount >= 0:
                outcome["rows"] = cursor.rowcount
        return result
    except Exception as error:
        outcome["error"] = str(error)
        raise
    finally:
        with contextlib.suppress(Exception):
            outcome.update(values=repr(values)[:VALUE_CHARACTERS_MAX], staysOpen=connection.in_transaction)
            write(
                kind="sqlite",
                text=text,
                frames=frames,
                at=at,
                endedAt=micros_now(),
                connection=id(connection),
                **outcome,
            )


def noting_cursor(base: type) -> type:
    """Return a subclass that notes its statements, and how many rows the service fetches."""

    def executing(method: str) -> Method:
        original = getattr(base, method)

        def execute(self: Any, *args: Any, **kwargs: Any) -> Any:
            self._noted_at = None
            if not args or not is_on():
                return original(self, *args, **kwargs)
            return run_and_note(self.connection, args[0], args[1:], lambda: original(self, *args, **kwargs), self)

        return execute

    # SQLite finds the rows of a query while they are fetched.
    def fetching(method: str, count: Callable[[Any], int]) -> Method:
        original = getattr(base, method)

        def fetch(self: Any, *args: Any, **kwargs: Any) -> Any:
            if self._noted_at is None:
                return original(self, *args, **kwargs)
            rows = 0
            try:
                result = original(self, *args, **kwargs)
                rows = count(result)
                return result
            finally:
                write(kind="rows", at=self._noted_at, rows=rows)

        return fetch

    methods = {method: executing(method) for method in ("execute", "executemany", "executescript")}
    methods.update(fetchall=fetching("fetchall", len), fetchmany=fetching("fetchmany", len))
    methods.update(
        fetchone=fetching("fetchone", lambda row: int(row is not None)), __next__=fetching("__next__", lambda _: 1)
    )
    return type(base.__name__, (base,), dict(methods, _noted_at=None, __module__=base.__module__))


def noting_connection(module: Any) -> type:
    """Return a subclass of `Connection` that notes commits and rollbacks, and whose cursors note statements."""
    cursor_class = functools.lru_cache(None)(noting_cursor)
    plain = module.Connection

    def shortcut(method: str) -> Method:
        def execute(self: Any, *args: Any, **kwargs: Any) -> Any:
            if not is_on():
                return getattr(plain, method)(self, *args, **kwargs)
            return getattr(Connection.cursor(self), method)(*args, **kwargs)

        return execute

    def ending(method: str, read: Callable[..., str]) -> Method:
        def end(self: Any, *args: Any) -> Any:
            work = functools.partial(getattr(plain, method), self, *args)
            return run_and_note(self, read(*args), (), work) if is_on() and self.in_transaction else work()

        return end

    class Connection(plain):  # type: ignore[misc, valid-type]
        execute, executemany, executescript = map(shortcut, ("execute", "executemany", "executescript"))
        commit = ending("commit", lambda: "commit")
        rollback = ending("rollback", lambda: "rollback")
        __exit__ = ending("__exit__", lambda error, *_: "rollback" if error else "commit")

        def cursor(self, factory: Any = module.Cursor) -> Any:
            return plain.cursor(self, cursor_class(factory) if isinstance(factory, type) else factory)

    return Connection


def patch_sqlite(module: Any) -> None:
    """Make `connect` return connections that write notes."""
    plain, noting, connect = module.Connection, noting_connection(module), module.connect

    # The methods of the service's own class run first.
    @functools.lru_cache(None)
    def connection_class(given: object) -> object:
        if given is plain:
            return noting
        if isinstance(given, type) and issubclass(given, plain) and not issubclass(given, noting):
            return type(given.__name__, (given, noting), {})
        return given

    @functools.wraps(connect)
    def noted_connect(*args: Any, **kwargs: Any) -> Any:
        # The sixth argument is the factory.
        if len(args) < 6:
            with contextlib.suppress(Exception):
                kwargs["factory"] = connection_class(kwargs.get("factory", plain))
        return connect(*args, **kwargs)

    module.connect = noted_connect


def patch_aiosqlite(module: Any) -> None:
    """Carry the lines to the thread of the connection."""
    execute = module.Connection._execute

    async def _execute(self: Any, work: Any, *args: Any, **kwargs: Any) -> Any:
        if is_on():
            context = contextvars.copy_context()
            context.run(carried.set, origin())
            work = functools.partial(context.run, work)
        return await execute(self, work, *args, **kwargs)

    module.Connection._execute = _execute
