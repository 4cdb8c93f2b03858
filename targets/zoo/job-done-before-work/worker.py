"""The task marks its order as paid before the charge, so a task that runs again finds nothing to do."""

import tasks

app = tasks.app


def settle(pay, record):
    record("paid")
    pay()


tasks.settle = settle
