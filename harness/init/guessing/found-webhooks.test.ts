import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { ProjectFiles } from "../../service/source/project-files.ts";
import { ownCandidates } from "../partial.ts";
import { withWebhooksApart } from "./found-webhooks.ts";

test("a redelivery that needs the setup of its group is not tried alone when init gets its own file again", async () => {
  const operations = {
    orders: { request: { path: "/orders", body: { reference: "${operation}" } } },
    plain: { request: { path: "/webhooks/carrier", body: { parcel: "${operation}" } } },
    "bank-again": { request: { path: "/webhooks/bank", form: { id: "${order}" } } },
  };
  const candidates = ownCandidates({ path: "target.yaml", text: "", value: { operations } }, null);
  const source = { candidates, caller: {}, origin: null, notes: [] };
  const kept = withWebhooksApart(source, new ProjectFiles(await temporaryFiles())).candidates;
  expect(kept.map(({ name }) => name)).toEqual(["orders", "plain"]);
});
