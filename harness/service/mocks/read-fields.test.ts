import { expect, test } from "vitest";
import { readFields } from "./read-fields.ts";

function fieldsIn(path: string, text: string, route = "GET /v2/payments/*") {
  return Object.fromEntries(readFields([{ path, text }], route).map(({ path, value }) => [path.join("."), value]));
}

const SHOP = `
app.post('/checkout', async (req, res) => {
  cart.url = (await provider('POST', '/v2/payments', body)).checkout_url;
});
app.post('/v2/payments/:id', async (req, res) => {
  const payment = await provider('GET', \`/v2/payments/\${cart.payment_id}\`);
  if (payment.status === 'failed') return res.end();
  if (payment.status === 'paid') await order(cart, payment.amount.total);
});
app.post('/refund', async (req, res) => {
  const payment = await provider('POST', \`/v2/payments/\${id}/refunds\`);
  save(payment.refund_id);
});`;

test.each([
  ["GET /v2/payments/*", { status: "paid", "amount.total": 100 }],
  ["POST /v2/payments", { checkout_url: "https://provider.example/${id}" }],
  ["POST /v2/payments/*/refunds", { refund_id: "${id}" }],
  ["GET /v2/customers", {}],
])("%s gets only the fields that are read after its own call", (route, fields) => {
  expect(fieldsIn("shop.js", SHOP, route)).toEqual(fields);
});

test("a result is followed through the function that returns it, and the members of a response do not count", () => {
  const text = `
async function paymentOf(id) {
  const response = await fetch(BASE + "/payments/" + id);
  if (!response.ok) throw new Error(response.status);
  return response.json();
}
async function settle(id) {
  const { state, paid_at: at } = await paymentOf(id);
}`;
  expect(fieldsIn("shop.ts", text)).toEqual({ state: "succeeded", paid_at: "${id}" });
});

test("the body of a response of axios is in its data", () => {
  const text =
    "const got = await axios.get(`${BASE}/v2/payments/${id}`);\nif (got.status === 200 && got.data.captured === true) ship();";
  expect(fieldsIn("shop.ts", text)).toEqual({ captured: true });
});

test("Python reads fields by their names", () => {
  const text = `
def settle(cart):
    response = requests.get(
        f"{BASE}/v2/payments/{cart.payment_id}", timeout=5
    )
    if response.status_code != 200:
        return
    payment = response.json()
    if payment["status"] not in ("settled", "open"):
        log(payment.get("reason"))
    payment = load(cart)
    log(payment["stored"])

def other(payment):
    return payment["other"]`;
  expect(fieldsIn("shop.py", text)).toEqual({ status: "settled", reason: "${id}" });
});

test("Go names its fields in tags", () => {
  const text = `
type Payment struct {
	State string \`json:"payment_state"\`
}
func settle(id string) error {
	resp, err := http.Get(fmt.Sprintf("%s/v2/payments/%s", base, id))
	if resp.StatusCode != 200 {
		return err
	}
	var payment Payment
	json.NewDecoder(resp.Body).Decode(&payment)
	if payment.State == "PAID" {
	}
}`;
  expect(fieldsIn("shop.go", text)).toEqual({ payment_state: "PAID" });
});

test("Java reads fields by getters", () => {
  const text = `
  void settle(String id) {
    Payment payment = rest.getForObject(base + "/v2/payments/{id}", Payment.class, id);
    if (payment.getStatus().equals("PAID")) ship();
  }`;
  expect(fieldsIn("Shop.java", text)).toEqual({ status: "PAID" });
});
