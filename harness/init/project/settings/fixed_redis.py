"""Connects the service to the Redis of the run."""

import functools
from typing import Callable

import redis.asyncio


def _redirected(init: Callable[..., None]) -> Callable[..., None]:
    run = {"host": "${redis.host}", "port": int("${redis.port}"), "password": None}
    return functools.wraps(init)(lambda self, **options: init(self, **{**options, **run}))


for kind in redis.Connection, redis.asyncio.Connection:
    kind.__init__ = _redirected(kind.__init__)
