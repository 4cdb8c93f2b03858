"""Notes each statement or call where its driver sends it."""

from __future__ import annotations

import functools
from typing import Any, Callable, Iterable

from .notes import note, text_of

# A trace shows only the start of a key, and no long value.
WORD_CHARACTERS_MAX = 1000


def note_before(owner: type, method: str, kind: str, read: Callable[..., object]) -> None:
    """Write a note before each call of a method. `read` gets the same arguments, and returns the text."""
    # This import is slow, and a process without a driver does not need it.
    import inspect

    original = getattr(owner, method)

    def noted(*args: Any, **kwargs: Any) -> Any:
        note(kind, lambda: read(*args, **kwargs))
        return original(*args, **kwargs)

    async def noted_async(*args: Any, **kwargs: Any) -> Any:
        return await noted(*args, **kwargs)

    setattr(owner, method, functools.wraps(original)(noted_async if inspect.iscoroutinefunction(original) else noted))


def first_argument(self: object, text: object, *_: object, **__: object) -> object:
    """Read the statement from the arguments of a method such as `execute`."""
    return text


def request_line(self: object, method: str, url: object, *_: object, **__: object) -> str:
    """Read a text such as `POST /charges` from the arguments of an HTTP client."""
    return f"{method.upper()} {url}"


def peer_line(address: Any, method: object, path: object, headers: Iterable[Any]) -> str:
    """Describe a call by the port of its server, its method, its path, and its idempotency key."""
    key = next((value for name, value in headers if "idempoten" in text_of(name).lower()), "")
    return " ".join(map(text_of, (address[1], method, path, key)))


def patch_psycopg(module: Any) -> None:
    """Note a statement of psycopg 3 after its conversion, which gives the text that the server gets."""
    owner = next(one for one in module.Cursor.__mro__ if "_convert_query" in vars(one))
    convert = owner._convert_query

    def noted(*args: Any, **kwargs: Any) -> Any:
        converted = convert(*args, **kwargs)
        note("postgres", lambda: converted.query)
        return converted

    owner._convert_query = noted


def patch_psycopg2(module: Any) -> None:
    """Give the service subclasses that note statements. The classes of psycopg2 are written in C."""
    original = module._connect

    @functools.lru_cache(None)
    def cursor_class(base: type) -> type:
        cursor = type(base.__name__, (base,), {})
        note_before(cursor, "execute", "postgres", lambda self, *args, **kwargs: self.mogrify(*args, **kwargs))
        return cursor

    def connect(dsn: str, connection_factory: Any = None, **options: Any) -> Any:
        base = connection_factory or module.extensions.connection
        if base is not module.extensions.connection:
            return original(dsn, connection_factory=base, **options)

        class Connection(module.extensions.connection):  # type: ignore[misc]
            def cursor(self, name: str | None = None, cursor_factory: Any = None, *args: Any, **kwargs: Any) -> Any:
                given = cursor_factory or self.cursor_factory or module.extensions.cursor
                return super().cursor(name, cursor_class(given) if isinstance(given, type) else given, *args, **kwargs)

        return original(dsn, connection_factory=Connection, **options)

    module._connect = connect


def patch_asyncpg(module: Any) -> None:
    """Note the statements of connections, and prepared statements."""
    for method in ("fetch", "fetchrow", "fetchval"):
        note_before(module.prepared_stmt.PreparedStatement, method, "postgres", lambda self, *_, **__: self.get_query())
    for method in ("fetch", "fetchrow", "fetchval", "execute", "executemany"):
        note_before(module.Connection, method, "postgres", first_argument)


def patch_mysql(module: Any) -> None:
    """Note the statements of PyMySQL, mysqlclient, or aiomysql."""
    note_before(module.Connection, "query", "mysql", first_argument)


def patch_redis(module: Any) -> None:
    """Note single commands, and each command of a pipeline."""

    def words(self: object, name: object, *args: object, **_: object) -> list[str]:
        return text_of(name).split() + [text_of(word)[:WORD_CHARACTERS_MAX] for word in args]

    owner = getattr(module, "AbstractConnection", module.Connection)
    note_before(owner, "send_command", "redis", words)
    pack = owner.pack_commands

    def pack_commands(self: Any, commands: Any) -> Any:
        for command in commands if isinstance(commands, (list, tuple)) else ():
            note("redis", lambda: words(self, *command))  # noqa: B023 (`note` calls it at once.)
        return pack(self, commands)

    owner.pack_commands = pack_commands


def patch_httpx(module: Any) -> None:
    """Note the calls of both clients of HTTPX."""
    for client in (module.Client, module.AsyncClient):
        note_before(client, "send", "call", lambda self, request, **_: request_line(self, request.method, request.url))


def patch_httpcore(module: Any) -> None:
    """Note the servers that HTTPX reaches."""

    def peer(self: Any, request: Any) -> str:
        address = self._network_stream.get_extra_info("server_addr")
        return peer_line(address, request.method, request.url.target, request.headers)

    senders = {module.HTTP11Connection: "handle_request", module.AsyncHTTP11Connection: "handle_async_request"}
    for owner, method in senders.items():
        note_before(owner, method, "peer", peer)


def patch_http_client(module: Any) -> None:
    """Note the calls of the standard library, on which urllib3 and Requests build."""

    def keep_head(self: Any, *args: Any, **kwargs: Any) -> Any:
        self._idemproof_head = list(getattr(self, "_buffer", ()))
        return end_headers(self, *args, **kwargs)

    def peer(self: Any) -> str:
        first, *headers = self._idemproof_head
        method, path, _ = first.split()
        return peer_line(self.sock.getpeername(), method, path, (one.split(b": ", 1) for one in headers))

    end_headers = module.HTTPConnection.endheaders
    module.HTTPConnection.endheaders = functools.wraps(end_headers)(keep_head)
    note_before(module.HTTPConnection, "putrequest", "call", request_line)
    note_before(module.HTTPConnection, "getresponse", "peer", peer)


def patch_aiohttp(module: Any) -> None:
    """Note the calls of aiohttp."""

    def peer(self: Any, link: Any) -> str:
        address = link.transport.get_extra_info("peername")
        return peer_line(address, self.method, self.url.raw_path, self.request_info.headers.items())

    note_before(module.ClientSession, "_request", "call", request_line)
    note_before(module.ClientResponse, "start", "peer", peer)
