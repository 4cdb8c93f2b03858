"""Webhooks of a billing provider. The id of an event and its effect commit together, and an old revision changes nothing."""

from email.message import Message

from psycopg import Connection
from web import Refusal, serve

TABLES = """
select pg_advisory_xact_lock(1);
create table if not exists customers (id serial primary key, credit int, plan text, revision int);
create table if not exists receipts (id serial primary key, customer_id int, amount int);
create table if not exists inbox (event_id text primary key, received_at timestamptz default now());
insert into customers (id, credit, plan, revision) values (1, 0, 'free', 1) on conflict do nothing
"""


def handle(db: Connection, path: str, headers: Message, body: dict) -> tuple[int, dict]:
    apply = {"invoice.paid": add_credit, "plan.changed": change_plan}.get(body.get("type"))
    if path != "/webhooks/billing" or apply is None or not body.get("id"):
        raise Refusal(400, "expected a known event")
    with db.transaction():
        claim = db.execute("insert into inbox (event_id) values (%s) on conflict do nothing", (body["id"],))
        if claim.rowcount == 0:
            return 200, {}
        apply(db, body["data"])
    return 200, {}


def add_credit(db: Connection, data: dict) -> None:
    customer, amount = data["customer"], data["amount"]
    (credit,) = db.execute("select credit from customers where id = %s for update", (customer,)).fetchone()
    db.execute("update customers set credit = %s where id = %s", (credit + amount, customer))
    db.execute("insert into receipts (customer_id, amount) values (%s, %s)", (customer, amount))


def change_plan(db: Connection, data: dict) -> None:
    db.execute(
        "update customers set plan = %s, revision = %s where id = %s and revision < %s",
        (data["plan"], data["revision"], data["customer"], data["revision"]),
    )


serve(TABLES, handle)
