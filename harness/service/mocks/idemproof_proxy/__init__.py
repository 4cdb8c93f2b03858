"""Trusts the test authority of Idemproof, and sends clients that ignore `HTTPS_PROXY` to its proxy.

`proxy-settings.ts` writes the files and sets the variables. The hook runs on Python 3.5 and later.
"""

import json
import os
import socket
import ssl
from typing import Any, Union

Host = Union[bytes, str, None]
Port = Union[bytes, str, int, None]

FOLDER = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
# It is empty if the run needs only the authority, as for STARTTLS.
PROXY = os.environ.get("IDEMPROOF_PROXY", "")
DIRECT_HOSTS = [one.strip().lstrip("*.") for one in os.environ.get("NO_PROXY", "").split(",")]
with open(os.path.join(FOLDER, "hosts.json")) as _file:
    DECLARED_HOSTS = json.load(_file)
# Some launchers build the `PYTHONPATH` of a child from `sys.path`. That child must use the proxy too.
STAYS_ON_PATH = True

_load_authorities = ssl.SSLContext.load_verify_locations
_resolve = socket.getaddrinfo


def start() -> None:
    """Patch the standard library."""
    ssl.SSLContext.load_verify_locations = load_with_test_authority  # type: ignore[method-assign]
    if PROXY:
        socket.getaddrinfo = resolve_to_proxy


def load_with_test_authority(self: Any, *args: Any, **kwargs: Any) -> None:
    """Add the test authority wherever a library loads authorities of its own."""
    _load_authorities(self, *args, **kwargs)
    _load_authorities(self, os.path.join(FOLDER, "authority.pem"))


def resolve_to_proxy(host: Host, port: Port, *args: Any, **kwargs: Any) -> Any:
    """Act as `socket.getaddrinfo`, but give a proxied host the address of the proxy."""
    if is_proxied(host, port):
        host, port = PROXY.split("//")[1].split(":")
    return _resolve(host, port, *args, **kwargs)


def is_proxied(host: Host, port: Port) -> bool:
    """Tell whether the proxy takes a connection. It takes declared hosts and all of HTTPS, except for `NO_PROXY`."""
    name = (host.decode() if isinstance(host, bytes) else host or "localhost").lower().rstrip(".")
    is_direct = any(name == one or name.endswith("." + one) for one in DIRECT_HOSTS)
    return (name in DECLARED_HOSTS or str(port) == "443") and not is_direct


def patch_aiohttp(module: Any) -> None:
    """Redirect aiohttp, which does not resolve names through `socket` when it has uvloop or aiodns."""
    original = module.TCPConnector._resolve_host

    async def resolve_host(self: object, host: str, port: int, *args: Any, **kwargs: Any) -> Any:
        if not is_proxied(host, port):
            return await original(self, host, port, *args, **kwargs)
        family, _, proto, _, address = resolve_to_proxy(host, port, type=socket.SOCK_STREAM)[0]
        return [
            {"hostname": host, "host": address[0], "port": address[1], "family": family, "proto": proto, "flags": 0}
        ]

    module.TCPConnector._resolve_host = resolve_host


PATCHES = {"aiohttp.connector": patch_aiohttp} if PROXY else {}
