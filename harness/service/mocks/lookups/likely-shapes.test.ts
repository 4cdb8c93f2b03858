import { expect, test } from "vitest";
import { foundBodies, missingReplies, wordsNear } from "./likely-shapes.ts";

const id = "${id}";

test.each<[string, string, unknown, unknown?]>([
  ["GET /charges", 'r = get(f"{URL}/charges")\nfound = r.json()["data"]', { data: [] }],
  ["GET /charges", "const [one] = await get(`/charges?ref=${ref}`);", []],
  ["GET /charges", "const { earlier } = await get(`/charges?ref=${ref}`);", { earlier: [{ id }] }],
  ["GET /charges", "b = get('/charges')\nb.dig('_embedded', 'charges').first", { _embedded: { charges: [{ id }] } }],
  [
    "GET /wires/*",
    'w = get("/wires/" + ref)\nif w["state"] == "NO_RECORD"\nif w["state"] == "POSTED"',
    { id, state: "POSTED" },
    { state: "NO_RECORD" },
  ],
  [
    "POST /lookup",
    "$r = post('/lookup');\nif ($r['found']) return $r['debit'];",
    { found: true, debit: { id, found: true } },
    { found: false, debit: null },
  ],
  [
    "GET /status",
    'var r = get("/status?ref=" + ref);\nif (r.path("exists").asBoolean()) return r.path("charge_id").asText();',
    { id, exists: true, charge_id: id },
    { exists: false },
  ],
])("the candidates for %s have the shape that this code reads: %s", (route, text, body, missing) => {
  const words = wordsNear([{ path: "app", text }], route);
  expect(foundBodies(route, words).slice(0, 40)).toContainEqual(body);
  expect(missingReplies(body, words).map((one) => one?.body)).toContainEqual(missing);
});
