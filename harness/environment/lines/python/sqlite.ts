/**
 * The part of the Python hook for SQLite, which no proxy hears: a note also has the values, the connection, and the result.
 * The classes of `sqlite3` are written in C, so the service gets subclasses.
 */
export const SQLITE = `

# A request's names are near the start of its values.
VALUE_CHARACTERS_MAX = 16 * 1024


def noted_sqlite(connection, text, values, work, cursor=None):
    at, frames, outcome = micros_now(), origin(), {}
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
            write(kind="sqlite", text=text, frames=frames, at=at, endedAt=micros_now(), connection=id(connection), **outcome)


def sqlite_cursor(base):
    def executing(method):
        original = getattr(base, method)

        def execute(self, *args, **kwargs):
            self._noted_at = None
            if not args or not is_on():
                return original(self, *args, **kwargs)
            return noted_sqlite(self.connection, args[0], args[1:], lambda: original(self, *args, **kwargs), self)

        return execute

    # SQLite finds the rows of a query while they are fetched.
    def fetching(method, count):
        original = getattr(base, method)

        def fetch(self, *args, **kwargs):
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
    methods.update(fetchone=fetching("fetchone", lambda row: int(row is not None)), __next__=fetching("__next__", lambda _: 1))
    return type(base.__name__, (base,), dict(methods, _noted_at=None, __module__=base.__module__))


def sqlite(module):
    cursor_class = functools.lru_cache(None)(sqlite_cursor)
    plain, connect = module.Connection, module.connect

    def shortcut(method):
        def execute(self, *args, **kwargs):
            if not is_on():
                return getattr(plain, method)(self, *args, **kwargs)
            return getattr(Connection.cursor(self), method)(*args, **kwargs)

        return execute

    def ending(method, read):
        def end(self, *args):
            work = functools.partial(getattr(plain, method), self, *args)
            return noted_sqlite(self, read(*args), (), work) if is_on() and self.in_transaction else work()

        return end

    class Connection(plain):
        execute, executemany, executescript = map(shortcut, ("execute", "executemany", "executescript"))
        commit = ending("commit", lambda: "commit")
        rollback = ending("rollback", lambda: "rollback")
        __exit__ = ending("__exit__", lambda error, *_: "rollback" if error else "commit")

        def cursor(self, factory=module.Cursor):
            return plain.cursor(self, cursor_class(factory) if isinstance(factory, type) else factory)

    # The methods of the service's own class run first.
    @functools.lru_cache(None)
    def connection_class(given):
        is_own = isinstance(given, type) and issubclass(given, plain) and not issubclass(given, Connection)
        return Connection if given is plain else type(given.__name__, (given, Connection), {}) if is_own else given

    @functools.wraps(connect)
    def noted_connect(*args, **kwargs):
        # The sixth argument is the factory.
        if len(args) < 6:
            with contextlib.suppress(Exception):
                kwargs["factory"] = connection_class(kwargs.get("factory", plain))
        return connect(*args, **kwargs)

    module.connect = noted_connect


def aiosqlite(module):
    execute = module.Connection._execute

    async def _execute(self, work, *args, **kwargs):
        if is_on():
            context = contextvars.copy_context()
            context.run(carried.set, origin())
            work = functools.partial(context.run, work)
        return await execute(self, work, *args, **kwargs)

    module.Connection._execute = _execute


PATCHES.update({"sqlite3.dbapi2": sqlite, "aiosqlite.core": aiosqlite})
`;
