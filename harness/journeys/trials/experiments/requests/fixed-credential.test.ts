import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import { exactRequest } from "../../../../http/actions/request/exact-request.ts";
import type { Row } from "../../../../model/run/store-state.ts";
import { tableOf } from "../../../../model/run/table-state.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { mayScopeByCredential } from "./fixed-credential.ts";

const [KEY, TOKEN] = ["3f2b8c1e-7d4a-4e9b-a6c5-0d1e2f3a4b5c", "sk_test_fixed_token"];
const USER = "64f1c2d3e4a5b6c7d8e9f0a1";
const hash = (text: string, encoding: "hex" | "base64url" = "hex") =>
  createHash("sha256").update(text).digest(encoding);
const jwt = [{ alg: "HS256" }, { sub: USER }, "signature"]
  .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
  .join(".");

interface Stored {
  readonly row?: Row;
  readonly identity?: readonly string[];
  readonly seed?: Row;
  readonly header?: readonly [string, string];
}

function requestThatStores({ row, identity = ["scope", "key"], seed, header }: Stored): JourneyRequest {
  const seeded = ["seeded", tableOf(seed ? [seed] : [], ["id"])] as const;
  const keys = ["keys", tableOf(row ? [{ id: "9", ...row }] : [], ["id"], undefined, undefined, identity)] as const;
  const stateOf = (tables: Iterable<readonly [string, unknown]>) => ({ states: [{ tables: new Map(tables) }] });
  const request = exactRequest("POST", "/pay", [header ?? ["authorization", `Bearer ${TOKEN}`]], Buffer.from(""));
  return {
    request,
    key: KEY,
    before: stateOf([seeded]),
    settled: stateOf([seeded, keys]),
  } as unknown as JourneyRequest;
}

test.for<[string, Stored]>([
  ["the token", { row: { scope: TOKEN, key: KEY } }],
  ["the hash of the header", { row: { scope: hash(`Bearer ${TOKEN}`), key: KEY }, identity: [] }],
  ["a salted hash", { row: { scope: hash(`salt${TOKEN}`).slice(0, 16), key: KEY } }],
  ["a hash in base64, inside a name", { row: { key: `idem:${hash(TOKEN, "base64url")}:${KEY}` } }],
  ["one hash of everything", { row: { key: hash(TOKEN + KEY) } }],
  [
    "the id of the token's row",
    { seed: { id: "7", token: hash(TOKEN), of: "ann" }, row: { scope: "7", key: KEY, by: "ann" } },
  ],
  ["nothing", {}],
])("a key that is stored with %s may belong to a fixed token", ([, stored]) => {
  expect(mayScopeByCredential(requestThatStores(stored))).toBe(true);
});

test.for<[string, Stored]>([
  ["a user's name, beside the hash of the payload", { row: { scope: "ann", key: KEY, payload: hash("{}") } }],
  ["a user's name, and as a hash", { row: { key: `idem:ann:${hash(KEY)}` } }],
  ["a stored id that looks like a hash", { seed: { id: USER }, row: { scope: USER, key: KEY } }],
  ["the subject of the token", { header: ["authorization", `Bearer ${jwt}`], row: { scope: USER, key: KEY } }],
  ["the id of the user whose row holds the token", { seed: { id: "7", token: TOKEN }, row: { scope: "7", key: KEY } }],
  ["the token outside its constraint", { row: { scope: "ann", key: KEY, sent_with: TOKEN } }],
  ["nothing, for a header that is no secret", { header: ["x-tenant-id", "tenant-one"] }],
])("a key that is stored with %s does not belong to a fixed token", ([, stored]) => {
  expect(mayScopeByCredential(requestThatStores(stored))).toBe(false);
});
