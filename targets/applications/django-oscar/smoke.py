"""Ann buys two mugs with the voucher. Then Ben buys the last one. An argument chooses one of them."""
import os
import re
import sys

import requests

URL = os.environ["IDEMPROOF_URL"]
PASSWORD = "only-for-tests"
BASKETS = {"ann": (2, "WELCOME"), "ben": (1, None)}
ADDRESS = {"last_name": "Test", "line1": "1 High St", "line4": "London", "postcode": "N1 9GU", "country": "GB"}


class Browser(requests.Session):
    def submit(self, page, fields, to=None):
        """Opens a page and sends its form. Oscar redirects after a valid one."""
        token = re.search(r'"csrfmiddlewaretoken" value="(\w+)"', self.get(URL + page).text)[1]
        path = to or page
        response = self.post(URL + path, {"csrfmiddlewaretoken": token, **fields}, headers={"Referer": URL + page})
        assert response.ok and response.history, f"POST {path} got {response.status_code}, expected a redirect"
        return response


for name in sys.argv[1:] or BASKETS:
    mugs, voucher = BASKETS[name]
    browser = Browser()
    browser.submit("/accounts/register/", {"email": f"{name}@shop.example", "password1": PASSWORD, "password2": PASSWORD})
    browser.submit("/catalogue/mug_1/", {"quantity": mugs}, to="/basket/add/1/")
    if voucher:
        basket = browser.submit("/basket/", {"code": voucher}, to="/basket/vouchers/add/")
        assert voucher in basket.text, "the basket does not show the voucher"
    browser.submit("/checkout/shipping-address/", {"first_name": name, **ADDRESS})
    end = browser.submit("/checkout/preview/", {"action": "place_order"})
    assert end.url.endswith("/thank-you/"), f"the checkout ended at {end.url}"
