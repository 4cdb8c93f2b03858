"""Tracks what a test has mocked. That may explain why the real service refuses the test's request."""

from types import FunctionType, ModuleType
from typing import Any, List

MOCK_LIBRARIES = ("unittest.mock", "mock.mock")

_active = []  # type: List[Any]


def patch_mock(module: Any) -> None:
    """Track each `mock.patch` from its start to its end."""
    enter, leave = module._patch.__enter__, module._patch.__exit__

    def entered(patch: Any) -> Any:
        result = enter(patch)
        _active.append(patch)
        return result

    def left(patch: Any, *error: object) -> Any:
        if patch in _active:
            _active.remove(patch)
        return leave(patch, *error)

    module._patch.__enter__, module._patch.__exit__ = entered, left


def active_mocks() -> List[str]:
    """Describe the mocks of the running test, such as `mocks shop.billing.charge`."""
    return [
        "mocks %s.%s" % (name_of(patch.target), patch.attribute)
        for patch in _active
        if hasattr(patch, "target") and not is_of_test_tool(patch)
    ]


def is_of_test_tool(patch: Any) -> bool:
    """Tell whether a tool makes this patch for every test.

    pytest-mock wraps the assertions of the mock library itself, and Django guards its connections.
    """
    is_mock_class = isinstance(patch.target, type) and patch.target.__module__ in MOCK_LIBRARIES
    return is_mock_class or patch.attribute == "ensure_connection"


def name_of(thing: object) -> str:
    """Return the name of a class, a module, or a function. Any other object gets the name of its class."""
    return thing.__name__ if isinstance(thing, (type, ModuleType, FunctionType)) else type(thing).__name__
