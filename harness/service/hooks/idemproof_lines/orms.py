"""Finds the lines for ORMs that send a statement in another thread or task, or long after the line that caused it."""

from __future__ import annotations

import contextlib
import functools
import weakref
from typing import Any, Iterable

from .frames import Frames, carried, flushed, origin
from .notes import is_on

# By the state of an object of SQLAlchemy: the lines that created it, or first changed it since its last flush.
changes: weakref.WeakKeyDictionary[object, Frames] = weakref.WeakKeyDictionary()


def carry_through(owner: type, method: str) -> None:
    """Pass the lines that await a method on to the thread or task that does its work."""
    original = getattr(owner, method)

    @functools.wraps(original)
    async def carrying(*args: Any, **kwargs: Any) -> Any:
        if not is_on():
            return await original(*args, **kwargs)
        outer = carried.get()
        carried.set(origin())
        try:
            return await original(*args, **kwargs)
        finally:
            carried.set(outer)

    setattr(owner, method, carrying)


def patch_sqlalchemy_state(module: Any) -> None:
    """Remember the lines that create or first change an object. The lines of its constructor serve every caller."""
    for method in ("_initialize_instance", "_modified_event"):
        remember_change(module.InstanceState, method)


def remember_change(owner: type, method: str) -> None:
    """Remember the callers of this method of an object's state, unless the object has changed since its last flush."""
    original = getattr(owner, method)

    # A constructor may have a keyword argument of any name, so the state has no name here.
    def remembering(*args: Any, **kwargs: Any) -> Any:
        with contextlib.suppress(Exception):
            if is_on() and args[0] not in changes:
                changes[args[0]] = origin()
        return original(*args, **kwargs)

    setattr(owner, method, remembering)


def patch_sqlalchemy_flush(module: Any) -> None:
    """Give the statements of a flush the lines that changed its objects."""
    name = "_save_obj" if hasattr(module, "_save_obj") else "save_obj"
    save = getattr(module, name)

    def save_obj(mapper: object, states: Iterable[object], *args: Any, **kwargs: Any) -> Any:
        if not changes:
            return save(mapper, states, *args, **kwargs)
        states, outer = list(states), flushed.get()
        found = [changes.pop(state, None) for state in states]
        # Objects from several lines keep the line of the flush.
        if found and found[0] and all(one == found[0] for one in found):
            flushed.set((origin(), found[0]))
        try:
            return save(mapper, states, *args, **kwargs)
        finally:
            flushed.set(outer)

    setattr(module, name, save_obj)


def patch_sqlalchemy_async(module: Any) -> None:
    """Carry the lines to the task that commits at the end of an `async with`."""
    carry_through(module._AsyncSessionContextManager, "__aexit__")


def patch_asgiref(module: Any) -> None:
    """Carry the lines to the thread in which Django's async ORM runs a query."""
    carry_through(module.SyncToAsync, "__call__")
