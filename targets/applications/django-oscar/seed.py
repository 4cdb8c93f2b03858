"""The tables, one country, three mugs, and a voucher for one order."""
import django
from django.core.management import call_command

django.setup()
call_command("migrate", verbosity=0, skip_checks=True)

from oscar.core.loading import get_model


def create(model, **fields):
    return get_model(*model.split(".")).objects.create(**fields)


create("address.Country", iso_3166_1_a2="GB", printable_name="United Kingdom", is_shipping_country=True)
mug = create("catalogue.Product", title="Mug", product_class=create("catalogue.ProductClass", name="Goods"))
depot = create("partner.Partner", name="Depot")
create("partner.StockRecord", product=mug, partner=depot, partner_sku="mug", price=10, num_in_stock=3)

everything = create("offer.Range", name="Everything", includes_all_products=True)
offer = create(
    "offer.ConditionalOffer",
    name="Welcome",
    offer_type="Voucher",
    condition=create("offer.Condition", range=everything, type="Count", value=1),
    benefit=create("offer.Benefit", range=everything, type="Percentage", value=10),
)
create(
    "voucher.Voucher",
    name="Welcome",
    code="WELCOME",
    usage="Single use",
    start_datetime="2020-01-01T00:00Z",
    end_datetime="2100-01-01T00:00Z",
).offers.add(offer)
