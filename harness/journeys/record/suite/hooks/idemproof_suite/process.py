"""Gives a process and its PostgreSQL connections one name, by which Idemproof finds the connections of a request."""

import functools
import os
from typing import Any

_name = ""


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
        return await original(*args, **options)

    module.connect = connect
