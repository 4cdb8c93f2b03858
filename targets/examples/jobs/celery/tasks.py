"""A Celery task charges each order at Stripe. The zoo replaces `settle` by a wrong one."""

import logging
import os
import threading
import time
from urllib.error import HTTPError
from urllib.parse import urlencode
from urllib.request import Request, urlopen

import psycopg
from celery import Celery
from celery.signals import worker_ready

SCHEMA = """
  create table orders (
    id uuid primary key default gen_random_uuid(), caller text, reference text, amount int,
    state text default 'open', created_at timestamptz default now());
  create table idempotency_keys (caller text, key text, fingerprint text, body text, primary key (caller, key))"""

app = Celery("orders", broker=os.environ["REDIS_URL"])
app.conf.update(
    task_acks_late=True,  # without these two, the task of a killed worker never comes back
    task_reject_on_worker_lost=True,
    broker_transport_options={"visibility_timeout": 2, "unacked_restore_interval": 1, "unacked_restore_throttle": 1},
)


def connect():
    # If this process is paused, the database ends its transaction, and another process can continue.
    options = "-c idle_in_transaction_session_timeout=2000"
    return psycopg.connect(os.environ["DATABASE_URL"], autocommit=True, options=options)


@app.task(autoretry_for=[Exception], max_retries=100, default_retry_delay=0.2)
def charge(order_id):
    """Safe to run again, also at the same time: the provider key comes from the order."""
    with connect() as db:
        order = db.execute("select amount, reference from orders where id = %s and state = 'open'", [order_id]).fetchone()
        if order is not None:
            settle(lambda: call_stripe(order_id, *order), lambda state: set_state(db, order_id, state))


def settle(pay, record):
    """The order stays open until Stripe has decided."""
    record("paid" if pay() else "declined")


def set_state(db, order_id, state):
    db.execute("update orders set state = %s where id = %s and state = 'open'", [state, order_id])


def call_stripe(order_id, amount, reference):
    fields = dict(amount=amount, currency="usd", payment_method="pm_card_visa", confirm="true", description=reference)
    headers = {"authorization": "Bearer sk_test_example", "idempotency-key": order_id}
    url = f"{os.environ['STRIPE_API_BASE']}/v1/payment_intents"
    try:
        with urlopen(Request(url, urlencode(fields).encode(), headers), timeout=1):
            return True
    except HTTPError as error:
        if error.code == 402:
            return False
        raise


@worker_ready.connect
def start_sweep(**_):
    threading.Thread(target=sweep, daemon=True).start()


def sweep():
    """Redis is not part of the order's transaction, and can lose a task. The database knows what is left to do."""
    overdue = "select id::text from orders where state = 'open' and created_at < now() - interval '2 s'"
    while True:
        time.sleep(1)
        try:
            with connect() as db:
                for (order_id,) in db.execute(overdue).fetchall():
                    charge.delay(order_id)
        except Exception:
            logging.exception("the sweep failed")


if __name__ == "__main__":
    with connect() as db:
        db.execute(SCHEMA)
