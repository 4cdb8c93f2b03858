"""Prepares the PostgreSQL connections of a test process.

They get the name of the process, by which Idemproof finds the connections of a request. And they go to the server of
the run, even if the tests have a fixed address.
"""

import functools
import os
from typing import Any

_name = ""
_port = os.environ.get("IDEMPROOF_POSTGRES_PORT")
ADDRESS = {"host": "127.0.0.1", "port": int(_port)} if _port else {}


def process_name() -> str:
    """Return the name of this process, even after a test has cleared the environment."""
    return _name


def name_connections() -> None:
    """Set the `application_name` for drivers that use libpq, in this process and in its forks."""

    def set_name() -> None:
        global _name
        _name = os.environ["PGAPPNAME"] = "idemproof-%d" % os.getpid()

    set_name()
    if hasattr(os, "register_at_fork"):
        os.register_at_fork(after_in_child=set_name)


def patch_asyncpg(module: Any) -> None:
    """Set the `application_name` for asyncpg, which does not read `PGAPPNAME`."""
    original = module.connect

    @functools.wraps(original)
    async def connect(*args: Any, **options: Any) -> Any:
        options["server_settings"] = {"application_name": process_name(), **(options.get("server_settings") or {})}
        return await original(*args, **{**options, **ADDRESS})

    module.connect = connect


def with_address(connect: Any) -> Any:
    """Wrap a function of psycopg whose keyword arguments win over its connection string."""

    @functools.wraps(connect)
    def redirected(*args: Any, **options: Any) -> Any:
        return connect(*args, **{**options, **ADDRESS})

    return redirected


def patch_psycopg2(module: Any) -> None:
    """Lead the connections of psycopg2 to the server of the run."""
    # Versions without `make_dsn` refuse keyword arguments beside a connection string.
    if hasattr(module.extensions, "make_dsn"):
        module.connect = with_address(module.connect)


def patch_psycopg(module: Any) -> None:
    """Lead the connections of psycopg 3 to the server of the run."""
    for kind in (module.Connection, module.AsyncConnection):
        kind.connect = classmethod(with_address(kind.connect.__func__))
    module.connect = module.Connection.connect
