import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { givenCandidate } from "../../operations/detect/given-request.ts";
import { ProjectFiles } from "../../service/source/project-files.ts";
import { payloadIn } from "../webhooks/payload.ts";
import { withReadme } from "./readme.ts";

const README = `
    curl localhost:8000/orders -d '{"amount":1}'
    curl -X POST localhost:8000/orders/1/cancel
    curl -X POST localhost:8000/orders/2/cancel
    curl localhost:8000/orders/1
    curl -X DELETE localhost:8000/orders/1
    curl -X POST localhost:8000/admin/reset
    curl localhost:9000/other -d a=1
    curl localhost:8000/files -d @.env.example
    curl localhost:8000/notes -d "text=$HOME"
    curl localhost:8000/webhooks/refunds -H 'X-Webhook-Token: change-me' \\
      -d '{"refund_id":"rf_1",
           "order_id":"o_1"}'
`;

async function sourceAt(place: Record<string, unknown>) {
  const files = new ProjectFiles(await temporaryFiles({ "README.md": README, ".env.example": "HOOK_TOKEN=change-me" }));
  const candidates = [givenCandidate({ method: "POST", path: "/orders", headers: {}, body: "{}" }, null)];
  const source = { candidates, caller: {}, origin: "http://localhost:8000", notes: [] };
  return withReadme(source, { name: "shop", place, caller: {} }, files);
}

test("the README adds each harmless route that writes, and its webhook has the token of the test", async () => {
  const { candidates, webhooks } = await sourceAt({ start: { env: { HOOK_TOKEN: "made-up" } } });
  expect(candidates.map(({ line }) => line)).toEqual([
    "POST /orders",
    "POST /orders/1/cancel",
    "POST /webhooks/refunds",
  ]);
  expect(webhooks).toMatchObject([{ samples: [{ headers: { "x-webhook-token": "made-up" } }] }]);
});

test("a service that runs already gets only the request of the user", async () => {
  expect((await sourceAt({ urls: ["http://localhost:8000"] })).candidates).toHaveLength(1);
});

test("a payload may be a form, and its id the one that the route names", async () => {
  const files = new ProjectFiles(await temporaryFiles({}));
  const payload = (route: string) => payloadIn("event", "refund_id=rf_1&order_id=o_1\n", files, route);
  expect(payload("/hooks/refunds")).toMatchObject({ id: "/refund_id", isForm: true, body: { order_id: "o_1" } });
  expect(() => payload("/hooks")).toThrow("found no id");
});
