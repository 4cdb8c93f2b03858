/** The `sitecustomize.py` that reports the requests of the test clients of Django, Flask, and Starlette. */
import { PATCH_ON_IMPORT } from "../../../../environment/lines/python/hook.ts";
import { DJANGO } from "./python-django.ts";
import { FLASK } from "./python-flask.ts";
import { STARLETTE } from "./python-starlette.ts";

const MESSAGES = `
import base64, contextlib, functools, importlib.machinery, importlib.util, io, itertools, json, os, posix, sys
from time import sleep
from urllib.parse import quote

HERE = os.path.dirname(os.path.abspath(__file__))
SETTINGS = {"loaded": HERE + "/loaded"}
PATCHES = {}
# The test goes on after about ten seconds without an answer.
WAIT_SECONDS, WAIT_TIMES = 0.00025, 30000
ids = itertools.count(1)
mocks = []


def name_process():
    global PROCESS
    PROCESS = os.environ["PGAPPNAME"] = "idemproof-%d" % os.getpid()


name_process()
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=name_process)


def tell(message, dumps=json.dumps):
    # Tests mock os and open, but not posix.
    path = "%s/messages/%s-%d" % (HERE, PROCESS, message["id"])
    with io.FileIO(path, "w") as file:
        file.write(dumps(message).encode())
    posix.rename(path, path + ".json")
    for _ in range(WAIT_TIMES):
        if not posix.access(path + ".json", posix.F_OK):
            break
        sleep(WAIT_SECONDS)


class Request:
    """No error of the hook may reach the test."""

    def __init__(self, method, path, query, headers, body=b""):
        self.origin = dict(process=PROCESS, id=next(ids))
        self.line = dict(method=method, path=path + ("?" + query if query else ""))
        self.headers, self.body, self.params, self.rows = headers, body, [], {}
        self.replaced = ["mocks %s.%s" % (name_of(one.target), one.attribute) for one in mocks
                         if hasattr(one, "target") and one.attribute != "ensure_connection"]  # Django mocks that in each test.
        with contextlib.suppress(Exception):
            tell(dict(self.origin, step="before", **self.line))

    def add_cookie(self, name, value):
        others = [one.strip() for one in self.headers.get("cookie", "").split(";")]
        self.headers["cookie"] = "; ".join([one for one in others if one and not one.startswith(name + "=")] + [name + "=" + value])

    def end(self, status, *completions):
        for complete in completions:
            with contextlib.suppress(Exception):
                complete(self)
        with contextlib.suppress(Exception):
            body, params = base64.b64encode(self.body).decode(), [str(one) for one in self.params]
            sent = dict(self.line, headers=list(self.headers.items()), body=body, status=status, replaced=self.replaced, addedRows=self.rows)
            tell(dict(self.origin, step="after", sent=sent, params=params))


def wsgi_request(environ, body):
    headers = {name[5:].replace("_", "-").lower(): value.decode("latin-1") if isinstance(value, bytes) else str(value)
               for name, value in environ.items() if name.startswith("HTTP_")}
    if environ.get("CONTENT_TYPE"):
        headers["content-type"] = str(environ["CONTENT_TYPE"])
    path = quote((environ.get("SCRIPT_NAME", "") + environ["PATH_INFO"]).encode("latin-1", "replace"), safe="/:@+,;=~")
    return Request(environ["REQUEST_METHOD"], path, str(environ.get("QUERY_STRING", "")), headers, body)


def name_of(thing):
    is_named = isinstance(thing, (type, type(os), type(name_of)))
    return thing.__name__ if is_named else type(thing).__name__


def patch_mock(module):
    enter, leave = module._patch.__enter__, module._patch.__exit__

    def entered(patch):
        result = enter(patch)
        mocks.append(patch)
        return result

    def left(patch, *error):
        if patch in mocks:
            mocks.remove(patch)
        return leave(patch, *error)

    module._patch.__enter__, module._patch.__exit__ = entered, left


def patch_asyncpg(module):
    original = module.connect

    @functools.wraps(original)
    async def connect(*args, **options):
        # It does not read PGAPPNAME.
        options["server_settings"] = dict({"application_name": PROCESS}, **(options.get("server_settings") or {}))
        return await original(*args, **options)

    module.connect = connect


PATCHES["asyncpg.connection"] = patch_asyncpg
PATCHES["unittest.mock"] = PATCHES["mock.mock"] = patch_mock
`;

export const PYTHON_HOOK = `${MESSAGES}${DJANGO}${FLASK}${STARLETTE}${PATCH_ON_IMPORT}`;
