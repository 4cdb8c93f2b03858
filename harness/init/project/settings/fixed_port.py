"""Makes the service listen on the port of its replica."""

import os
import socket

free = int(os.environ.get("PORT", 0))


def _move_port(fixed):  # type: (int) -> None
    original = socket.socket.bind

    def bind(self, at):  # type: (socket.socket, tuple[str, int]) -> None
        original(self, ("127.0.0.1", free) if self.family == socket.AF_INET and at[1] == fixed else at)

    socket.socket.bind = bind


_move_port(fixed=free)
