import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { givenCandidate } from "../../operations/detect/given-request.ts";
import { ProjectFiles } from "../../service/source/project-files.ts";
import { chosenKeyless } from "../keyless/chosen.ts";
import { NoKeySeen } from "../proposal/left-out.ts";
import { withKeyless } from "./keyless-candidates.ts";

const PAY = `app.post("/invoices/:id/pay", async (req, res) => {
  // No Idempotency-Key here.
  await stripe.charges.create({ id: req.params.id }, { idempotencyKey: \`pay-\${req.params.id}\` });
});
`;
const ORDERS = `app.post("/orders", async (req, res) => {
  res.json(await order(req.get("X-Idempotency-Key"), req.body));
});
`;
const CRON = 'app.post("/cron/bill", async (req, res) => res.json(await bill(req.get("x-cron-token"))));\n';

const candidateAt = (path: string) => givenCandidate({ method: "POST", path, headers: {}, body: "" }, null);

async function marked(
  files: Record<string, string>,
  path: string,
  place: object = { start: { env: { CRON_TOKEN: "t" } } },
) {
  const candidate = { ...candidateAt(path), keyless: { setups: [] } };
  const given = { name: "shop", place: { ...place }, caller: {} };
  return withKeyless([candidate], new ProjectFiles(await temporaryFiles(files)), given)[0]?.keyless;
}

test("a route may be without a key unless its own code or a middleware names one", async () => {
  const files = { "server.js": `${PAY}${ORDERS}` };
  expect(await marked(files, "/v1/invoices/${id}/pay")).toEqual({ ignoresBody: true, keyHeader: "x-idempotency-key" });
  expect(await marked(files, "/orders")).toBeUndefined();
  expect(await marked({ "server.js": `${PAY}app.use(idempotency());\n` }, "/invoices/1/pay")).toBeUndefined();
});

test("the function below a decorator is the code of its route", async () => {
  const files = {
    "main.py": `@app.post("/orders")
def order(body: Order, idempotency_key: str = Header()):
    return save(body)

@app.post("/orders/{id}/ship")
@limited
async def ship(id):
    """Idempotent, and without an idempotency key."""
    return carrier.post(id, idempotency_key=f"ship-{id}")
`,
  };
  expect(await marked(files, "/orders")).toBeUndefined();
  expect(await marked(files, "/orders/1/ship")).toEqual({ ignoresBody: true });
});

test("a scheduled route gets the header of the README, or else the one in its code", async () => {
  const readme = 'curl -X POST localhost:3000/cron/bill -H "authorization: Bearer $CRON_TOKEN"';
  const headersWith = async (more: object) => (await marked({ "server.js": CRON, ...more }, "/cron/bill"))?.headers;
  expect(await headersWith({ "README.md": readme })).toEqual({ authorization: "Bearer t" });
  expect(await headersWith({})).toEqual({ "x-cron-token": "t" });
});

test("no scheduled run is tried at a service that runs already", async () => {
  expect(await marked({ "server.js": CRON }, "/cron/bill", { urls: [] })).not.toHaveProperty("setups");
});

test("an operation that counts once does not hide a key that does not work", () => {
  const [pay, orders] = [candidateAt("/pay"), candidateAt("/orders")];
  const found = [{ name: "pay", line: pay.line, sample: pay.samples[0], lines: {} }];
  const problems = [{ line: orders.line, why: "it has no key", cause: new NoKeySeen() }];
  expect(chosenKeyless(found, [pay, orders], [], problems).obstacles).toEqual(problems);
  expect(chosenKeyless(found, [pay, { ...orders, keyless: {} }], [], problems)).toEqual({
    keyless: found,
    problems: [{ line: orders.line, why: expect.not.stringContaining("key") }],
    obstacles: [],
  });
});
