/** The part of the Python hook that knows where drivers send a statement or a call. */
export const DRIVERS = `

# A trace shows only the start of a key, and no long value.
WORD_CHARACTERS_MAX = 1000


def before(owner, method, kind, read):
    import inspect

    original = getattr(owner, method)

    def noted(*args, **kwargs):
        note(kind, lambda: read(*args, **kwargs))
        return original(*args, **kwargs)

    async def noted_async(*args, **kwargs):
        return await noted(*args, **kwargs)

    setattr(owner, method, functools.wraps(original)(noted_async if inspect.iscoroutinefunction(original) else noted))


def first(self, text, *_, **__):
    return text


def call(self, method, url, *_, **__):
    return f"{method.upper()} {url}"


def psycopg(module):
    owner = next(one for one in module.Cursor.__mro__ if "_convert_query" in vars(one))
    convert = owner._convert_query

    def noted(*args, **kwargs):
        converted = convert(*args, **kwargs)
        note("postgres", lambda: converted.query)
        return converted

    owner._convert_query = noted


def psycopg2(module):
    # Its classes are written in C, so only subclasses can be patched.
    @functools.lru_cache(None)
    def cursor_class(base):
        cursor = type(base.__name__, (base,), {})
        before(cursor, "execute", "postgres", lambda self, *args, **kwargs: self.mogrify(*args, **kwargs))
        return cursor

    def connect(dsn, connection_factory=None, _connect=module._connect, **options):
        base = connection_factory or module.extensions.connection
        if base is not module.extensions.connection:
            return _connect(dsn, connection_factory=base, **options)

        class Connection(base):
            def cursor(self, name=None, cursor_factory=None, *args, **kwargs):
                given = cursor_factory or self.cursor_factory or module.extensions.cursor
                return super().cursor(name, cursor_class(given) if isinstance(given, type) else given, *args, **kwargs)

        return _connect(dsn, connection_factory=Connection, **options)

    module._connect = connect


def asyncpg(module):
    for method in ("fetch", "fetchrow", "fetchval"):
        before(module.prepared_stmt.PreparedStatement, method, "postgres", lambda self, *_, **__: self.get_query())
    for method in ("fetch", "fetchrow", "fetchval", "execute", "executemany"):
        before(module.Connection, method, "postgres", first)


def mysql(module):
    before(module.Connection, "query", "mysql", first)


def redis(module):
    def words(self, name, *args, **_):
        return text_of(name).split() + [text_of(word)[:WORD_CHARACTERS_MAX] for word in args]

    owner = getattr(module, "AbstractConnection", module.Connection)
    before(owner, "send_command", "redis", words)
    pack = owner.pack_commands

    def pack_commands(self, commands):
        for command in commands if isinstance(commands, (list, tuple)) else ():
            note("redis", lambda: words(self, *command))
        return pack(self, commands)

    owner.pack_commands = pack_commands


def httpx(module):
    for client in (module.Client, module.AsyncClient):
        before(client, "send", "call", lambda self, request, **_: call(self, request.method, request.url))


PATCHES = {
    "psycopg": psycopg,
    "psycopg2": psycopg2,
    "asyncpg": asyncpg,
    "pymysql.connections": mysql,
    "MySQLdb.connections": mysql,
    "aiomysql.connection": mysql,
    "redis.connection": redis,
    "redis.asyncio.connection": redis,
    "http.client": lambda module: before(module.HTTPConnection, "putrequest", "call", call),
    "httpx": httpx,
    "aiohttp.client": lambda module: before(module.ClientSession, "_request", "call", call),
}
`;
