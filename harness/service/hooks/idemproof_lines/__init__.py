"""Notes which lines of a service send its statements and calls, as `node/hook.cts` does. It needs Python 3.7."""

import contextlib

from . import django_routes, drivers, orms, routers, scheduled_work, schedulers, sqlite, timers
from .events import Events
from .settings import SETTINGS

PATCHES = {
    "aiohttp.client": drivers.patch_aiohttp,
    "aiomysql.connection": drivers.patch_mysql,
    "aiosqlite.core": sqlite.patch_aiosqlite,
    "apscheduler.schedulers.base": schedulers.patch_apscheduler,
    "asgiref.sync": orms.patch_asgiref,
    "asyncio": timers.patch_asyncio,
    "asyncpg": drivers.patch_asyncpg,
    "django.urls.resolvers": django_routes.patch_django,
    "eventlet": scheduled_work.hide,
    "flask.app": routers.patch_flask,
    "gevent.monkey": scheduled_work.hide,
    "http.client": drivers.patch_http_client,
    "httpcore": drivers.patch_httpcore,
    "httpx": drivers.patch_httpx,
    "MySQLdb.connections": drivers.patch_mysql,
    "psycopg": drivers.patch_psycopg,
    "psycopg2": drivers.patch_psycopg2,
    "pymysql.connections": drivers.patch_mysql,
    "redis.asyncio.connection": drivers.patch_redis,
    "redis.connection": drivers.patch_redis,
    "schedule": schedulers.patch_schedule,
    "sqlalchemy.ext.asyncio.session": orms.patch_sqlalchemy_async,
    "sqlalchemy.orm.persistence": orms.patch_sqlalchemy_flush,
    "sqlalchemy.orm.state": orms.patch_sqlalchemy_state,
    "sqlite3.dbapi2": sqlite.patch_sqlite,
    "starlette.routing": routers.patch_starlette,
    "threading": timers.patch_threading,
    "uvloop": scheduled_work.patch_uvloop,
}


def start() -> None:
    """Tell Idemproof that this process has loaded the hook, and start coverage if it is requested."""
    with contextlib.suppress(Exception):
        open(SETTINGS["loaded"], "w").close()
        if "timers" in SETTINGS:
            timers.start()
            if SETTINGS.get("hasClock"):
                scheduled_work.start()
        Events().start()
