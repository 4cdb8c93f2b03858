/** The `sitecustomize.py` that does for Python what node-hook.cts does. It notes each statement as the driver sends it. */
export const PYTHON_HOOK = String.raw`
import contextlib, functools, importlib.machinery, importlib.util, inspect, json, os, sys

FRAMES_MAX = 10
HERE = os.path.dirname(os.path.abspath(__file__))
STANDARD = os.path.dirname(os.__file__) + os.sep
SETTINGS = json.loads(os.environ.get("IDEMPROOF_LINES", "{}"))


def stack():
    frame = sys._getframe()
    # Async SQLAlchemy splits one stack over greenlets. The parent of any other greenlet is no caller.
    greenlet = sys.modules["greenlet"].getcurrent() if "greenlet" in sys.modules else None
    while frame:
        yield frame
        frame = frame.f_back
        if frame is None and type(greenlet).__module__.startswith("sqlalchemy"):
            greenlet = greenlet.parent
            frame = greenlet.gr_frame


def origin():
    frames = []
    for frame in stack():
        name = frame.f_code.co_filename
        if name.startswith("<"):
            continue
        name = os.path.abspath(name)
        # Below an event loop or a server lies only the line that started the program.
        if name.endswith(("/asyncio/events.py", "/asyncio/runners.py", "/socketserver.py", "/current_thread_executor.py")):
            break
        if frame.f_code.co_name == "<module>" and frame.f_back is None:
            break
        if name.startswith((STANDARD, HERE)) or "-packages/" in name:
            continue
        root = next((one for one in SETTINGS["roots"] if name.startswith(one)), None)
        if root and not os.path.exists(os.path.join(os.path.dirname(name), "..", "pyvenv.cfg")):
            frames.append({"file": name[len(root):], "line": frame.f_lineno})
    return frames[:FRAMES_MAX]


def note(kind, read):
    # An unknown release of a driver gives no lines, and must still work.
    with contextlib.suppress(Exception):
        with open(os.open(SETTINGS["notes"], os.O_WRONLY | os.O_APPEND), "ab", buffering=0) as file:
            text = read()
            text = text if isinstance(text, str) else bytes(text).decode(errors="replace")
            file.write((json.dumps({"kind": kind, "text": text, "frames": origin()}) + "\n").encode())


def before(owner, method, kind, read):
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


def httpx(module):
    for client in (module.Client, module.AsyncClient):
        before(client, "send", "call", lambda self, request, **_: call(self, request.method, request.url))


PATCHES = {
    "psycopg": psycopg,
    "psycopg2": psycopg2,
    "asyncpg": asyncpg,
    "pymysql.connections": lambda module: before(module.Connection, "query", "mysql", first),
    "http.client": lambda module: before(module.HTTPConnection, "putrequest", "call", call),
    "httpx": httpx,
    "aiohttp.client": lambda module: before(module.ClientSession, "_request", "call", call),
}


class PatchOnImport:
    @staticmethod
    def find_spec(name, path=None, target=None):
        spec = importlib.machinery.PathFinder.find_spec(name, path) if name in PATCHES else None
        if spec is None or not isinstance(spec.loader, importlib.machinery.SourceFileLoader):
            return None
        execute = spec.loader.exec_module

        def execute_and_patch(module):
            execute(module)
            with contextlib.suppress(Exception):
                PATCHES[name](module)

        spec.loader.exec_module = execute_and_patch
        return spec


sys.meta_path.insert(0, PatchOnImport)
note("start", lambda: "")

# This file hides any other sitecustomize, so it runs the next one, which must not find this one again.
sys.path[:] = [entry for entry in sys.path if os.path.abspath(entry) != HERE]
hidden = importlib.machinery.PathFinder.find_spec("sitecustomize")
if hidden and hidden.loader:
    hidden.loader.exec_module(importlib.util.module_from_spec(hidden))
`;
