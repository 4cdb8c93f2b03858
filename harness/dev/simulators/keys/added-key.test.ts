import { expect, test } from "vitest";
import { tryOtherForms } from "../../../journeys/trials/columns/retry/other-forms.ts";
import { type Case, candidatesOf } from "./shop-route.ts";

const KEYLESS = { path: "/pay", body: { amount: 5 } };
const MIXED = [KEYLESS, { path: "/carts", key: "key-of-a-cart" }];
const withKey = (status: number) => ({ pay: ({ key }: { key: string | undefined }) => (key ? status : {}) });

test.for<Case>([
  [
    "a route that fails on a key that the test sends only elsewhere gets a trial",
    { test: MIXED, ...withKey(500) },
    [expect.stringMatching(/^repeat key=key-of-a-\S+99, key=\S+ → 2$/)],
  ],
  ["a route may accept that key", { test: MIXED }, []],
  ["a route may refuse that key", { test: MIXED, ...withKey(400) }, []],
  ["a test without keys adds none", { test: [KEYLESS], ...withKey(500) }, []],
  ["the sender of an event adds none", { test: MIXED, request: { onceBy: "event" }, ...withKey(500) }, []],
])("%s", async ([, setting, lines]) => expect(await candidatesOf(tryOtherForms, setting)).toEqual(lines));
