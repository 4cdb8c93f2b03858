"""A service with five unrelated routes. Their guards are in the schema, in constants, and in code that tests skip."""

import os
import re
import time
from collections.abc import Callable
from email.message import Message
from pathlib import Path
from threading import Thread
from urllib.request import Request, urlopen

import settings
from psycopg import Connection, connect
from settings import KEY_HEADER, LOCK
from web import Refusal, serve


def refuse(message: str) -> None:
    raise Refusal(409, message)


def status_of(error: Exception) -> int:
    return error.args[0] if isinstance(error, Refusal) else 500


def undo(db: Connection) -> None:
    db.execute("rollback")


def atomic(work: Callable) -> Callable:
    def run(db: Connection, id: int) -> None:
        try:
            db.execute("begin")
            work(db, id)
            db.execute("commit")
        except Exception:
            undo(db)
            raise

    return run


def bank(path: str, key: str) -> None:
    headers = {"content-type": "application/json", KEY_HEADER: key}
    urlopen(Request(os.environ["BANK_URL"] + path, b'{"amount":700}', headers), timeout=10).close()


def key_of(kind: str, id: int) -> str:
    return f"{kind}-{id}"


@atomic
def redeem(db: Connection, id: int) -> None:
    db.execute("update wallets set balance = balance + 500 where id = 1")
    if db.execute("insert into redemptions (voucher_id) values (%s) on conflict do nothing", (id,)).rowcount == 0:
        refuse("this voucher is used")


@atomic
def cancel(db: Connection, id: int) -> None:
    order = db.execute(f"select status from orders where id = %s {LOCK}", (id,)).fetchone()
    if order is None or order[0] not in settings.CANCELLABLE:
        refuse("this order is not open")
    db.execute("update orders set status = 'cancelled' where id = %s", (id,))
    db.execute("update products set stock = stock + 2 where id = 1")


@atomic
def pay(db: Connection, id: int) -> None:
    if db.execute("update invoices set status = 'paid' where id = %s and status = 'open'", (id,)).rowcount == 0:
        refuse("this invoice is not open")
    try:
        bank("/charges", f"invoice-{id}")
    except OSError:
        charge_again(id)


def charge_again(id: int) -> None:
    bank("/charges", key_of("invoice", id))


def pay_out(db: Connection, id: int) -> None:
    if db.execute("insert into payouts (id) values (%s) on conflict do nothing", (id,)).rowcount == 1:
        transfer(db, id, key_of("payout", id))


def transfer(db: Connection, id: int, key: str) -> None:
    bank("/transfers", key)
    db.execute("update payouts set status = 'sent' where id = %s", (id,))


def recover(db: Connection, stuck: int) -> None:
    transfer(db, stuck, key_of("payout", stuck))


def sweep(db: Connection) -> None:
    for (id,) in db.execute("select id from payouts where status = 'sending' and made_at < now() - interval '1 minute'"):
        recover(db, id)


def poll() -> None:
    db = None
    while True:
        time.sleep(0.2)
        try:
            if db is None or db.closed:
                db = connect(os.environ["DATABASE_URL"], autocommit=True)
            sweep(db)
        except Exception as error:
            print(repr(error))


@atomic
def ship(db: Connection, id: int) -> None:
    if db.execute("select ship(%s)", (id,)).fetchone() != (True,):
        refuse("this parcel is not packed")
    db.execute("update postage set balance = balance - 400 where id = 1")


ROUTES = {
    "/vouchers/:id/redeem": redeem,
    "/orders/:id/cancel": cancel,
    "/invoices/:id/pay": pay,
    "/payouts/:id/send": pay_out,
    "/parcels/:id/ship": ship,
}


def handle(db: Connection, path: str, headers: Message, body: dict) -> tuple[int, dict]:
    route = ROUTES.get(re.sub(r"\d+", ":id", path))
    if route is None:
        return 404, {}
    try:
        route(db, int(path.split("/")[2]))
    except Exception as error:
        return status_of(error), {}
    return 200, {}


Thread(target=poll, daemon=True).start()
serve(Path("schema.sql").read_text(), handle)
