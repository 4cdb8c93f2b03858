"""Subscriptions through Stripe Checkout, with the official SDK. An event only says which object to fetch."""
import hashlib
import json
import os
import sqlite3
from contextlib import closing, contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs, urlsplit

import stripe

stripe.api_key = "sk_test_example"
stripe.api_base = os.environ["STRIPE_API_BASE"]
stripe.enable_telemetry = False


@contextmanager
def transaction():
    with closing(sqlite3.connect(os.environ["DATABASE"], timeout=30, isolation_level=None)) as db:
        db.execute("begin immediate")
        yield db
        db.execute("commit")


def subscribe(key, name):
    account = hashlib.sha256(key.encode()).hexdigest()
    session = stripe.checkout.Session.create(
        mode="subscription",
        line_items=[{"price": "price_pro", "quantity": 1}],
        subscription_data={"metadata": {"account": account}, "description": name},
        success_url="https://shop.example/welcome?session={CHECKOUT_SESSION_ID}",
        idempotency_key=account,
    )
    with transaction() as db:
        db.execute("insert or ignore into accounts (id, name) values (?, ?)", [account, name])
    return 201, {"account": account, "url": session.url}


def cancel(account):
    with transaction() as db:
        [subscription] = db.execute("select subscription from accounts where id = ?", [account]).fetchone() or [None]
        if subscription is None:
            return 404, {}
        if stripe.Subscription.retrieve(subscription).status != "canceled":
            stripe.Subscription.cancel(subscription)
    return synchronise(subscription)


def synchronise(subscription_id):
    # The lock comes first. Otherwise a slow request could overwrite a newer state with the one that it fetched.
    with transaction() as db:
        subscription = stripe.Subscription.retrieve(subscription_id, expand=["latest_invoice"])
        account, invoice = subscription.metadata["account"], subscription.latest_invoice
        db.execute(
            "update accounts set subscription = ?, status = ? where id = ?", [subscription.id, subscription.status, account]
        )
        if invoice.status == "paid":
            db.execute("insert or ignore into credits values (?, ?, ?)", [invoice.id, account, invoice.amount_paid])
    return 200, {"status": subscription.status}


def receive(body, signature):
    event = stripe.Webhook.construct_event(body, signature, os.environ["STRIPE_WEBHOOK_SECRET"])
    if event.type.startswith("customer.subscription."):
        return synchronise(event.data.object.id)
    if event.type == "invoice.paid":
        return synchronise(event.data.object.parent.subscription_details.subscription)
    return 200, {}


class Shop(BaseHTTPRequestHandler):
    def route(self, body):
        url = urlsplit(self.path)
        match self.command, url.path.split("/")[1:]:
            case "GET", ["health"]:
                return 200, {}
            case "GET", ["welcome"]:
                return synchronise(stripe.checkout.Session.retrieve(parse_qs(url.query)["session"][0]).subscription)
            case "POST", ["webhooks", "stripe"]:
                return receive(body, self.headers["stripe-signature"])
            case "POST", ["accounts"] if self.headers["idempotency-key"]:
                return subscribe(self.headers["idempotency-key"], json.loads(body)["name"])
            case "DELETE", ["accounts", account, "subscription"]:
                return cancel(account)
        return 400, {}

    def serve(self):
        try:
            status, result = self.route(self.rfile.read(int(self.headers["content-length"] or 0)))
        except (stripe.SignatureVerificationError, stripe.InvalidRequestError, stripe.IdempotencyError, ValueError, KeyError):
            status, result = 400, {}
        except (stripe.StripeError, sqlite3.Error):
            status, result = 503, {}
        body = json.dumps(result).encode()
        self.send_response(status)
        self.send_header("content-type", "application/json")
        self.send_header("content-length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_POST = do_DELETE = serve


with transaction() as db:
    db.execute("create table if not exists accounts (id text primary key, name text, subscription text, status text)")
    db.execute("create table if not exists credits (invoice text primary key, account text, amount int)")
ThreadingHTTPServer.request_queue_size = 128
ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Shop).serve_forever()
