import { beforeEach, expect, test } from "vitest";
import { exactRequest } from "../../http/actions/request/exact-request.ts";
import { tableOf } from "../../model/run/table-state.ts";
import { forgetSecrets, redacted } from "../../model/target/secrets.ts";
import type { Checkpoint } from "../play/state/checkpoint.ts";
import { PathTokens } from "./path-tokens.ts";
import { keyWordsOf, routeOf } from "./route-names.ts";

beforeEach(forgetSecrets);

const tables = new Map([["links", tableOf([{ id: "4821", token: "mailedletters" }], ["id"])]]);
const STATE: Checkpoint = { atMs: 0, states: [{ tables, counters: new Map(), hidden: null }] };

test.each([
  ["/teams/givenletters/join", "/teams/:id/join", "/teams/[redacted]/join"],
  ["/open/mailedletters", "/open/:id", "/open/[redacted]"],
  ["/reset/qwhzkrmvtb", "/reset/:id", "/reset/[redacted]"],
  ["/devices/604817", "/devices/:id", "/devices/[redacted]"],
  ["/links/4821", "/links/:id", "/links/4821"],
  ["/shelves/4821", "/shelves/:id", "/shelves/4821"],
  ["/welcome/plokmijnuhbygvtfc", "/welcome/:id", "/welcome/[redacted]"],
  ["/admin/settings", "/admin/settings", "/admin/settings"],
])("%s has the route %s, and is recorded as %s", (path, route, recorded) => {
  const tokens = new PathTokens([]);
  tokens.learnFrom({ body: '{"password":"admin","pin":"4821"}' });
  tokens.learnFrom({ status: 200, body: '{"invite_token":"givenletters","pairing_code":604817,"key":"settings"}' });
  const request = exactRequest("POST", path, [], new Uint8Array());
  expect(routeOf(request, keyWordsOf(STATE), tokens.hideIn(path, STATE))).toBe(`POST ${route}`);
  expect(redacted(path, [])).toBe(recorded);
});
