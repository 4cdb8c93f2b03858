"""django-payments is a library: this is the smallest Django project around it. One receiver ships each confirmed order."""
import json
import os

import dj_database_url
import stripe
from django.conf import settings

stripe.enable_telemetry = False
stripe.api_base = os.environ["STRIPE_API_BASE"]
settings.configure(
    SECRET_KEY="test",
    ALLOWED_HOSTS=["*"],
    ROOT_URLCONF=__name__,
    INSTALLED_APPS=["payments", __name__],
    DATABASES={"default": dj_database_url.config()},
    DEFAULT_AUTO_FIELD="django.db.models.AutoField",
    PAYMENT_HOST="shop.invalid",
    PAYMENT_MODEL="shop.Order",
    PAYMENT_VARIANTS={
        "stripe": ("payments.stripe.StripeProviderV3", {"api_key": "sk_test_shop", "endpoint_secret": "whsec_test_secret"})
    },
    LOGGING={"version": 1, "handlers": {"err": {"class": "logging.StreamHandler"}}, "root": {"handlers": ["err"]}},
)
from django.core.wsgi import get_wsgi_application

application = get_wsgi_application()
from django.db import connection, models
from django.dispatch import receiver
from django.http import HttpResponse, JsonResponse
from django.urls import include, path
from payments import PaymentStatus, RedirectNeeded
from payments.models import BasePayment
from payments.signals import status_changed


class Order(BasePayment):
    def get_success_url(self):
        return f"https://shop.invalid/orders/{self.token}"

    get_failure_url = get_success_url


class Shipment(models.Model):
    order = models.ForeignKey(Order, models.PROTECT)


@receiver(status_changed)
def ship(instance, **_):
    if instance.status == PaymentStatus.CONFIRMED:
        Shipment.objects.create(order=instance)


def create(request):
    order = Order.objects.create(variant="stripe", currency="USD", total=20, description=json.loads(request.body)["note"])
    return JsonResponse({"token": order.token}, status=201)


def show(_, token):
    return JsonResponse({"status": Order.objects.get(token=token).status})


def pay(_, token):
    try:
        Order.objects.get(token=token).get_form()
    except RedirectNeeded as checkout:
        return JsonResponse({"url": str(checkout)})


def refund(_, token):
    order = Order.objects.get(token=token)
    try:
        order.refund()
    except ValueError as refusal:
        return JsonResponse({"error": str(refusal)}, status=400)
    return JsonResponse({"status": order.status})


urlpatterns = [
    path("payments/", include("payments.urls")),
    path("health", lambda _: HttpResponse()),
    path("orders", create),
    path("orders/<token>", show),
    path("orders/<token>/pay", pay),
    path("orders/<token>/refund", refund),
]


def migrate():
    with connection.schema_editor() as editor:
        editor.create_model(Order)
        editor.create_model(Shipment)
