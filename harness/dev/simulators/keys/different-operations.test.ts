import { expect, test } from "vitest";
import type { Probe } from "../../../journeys/record/identity/probe.ts";
import { tryDifferentOperations } from "../../../journeys/trials/columns/payload/different-operations.ts";
import { probes } from "../../../journeys/trials/experiments/identity/route-identity.ts";
import type { Phase } from "../../../journeys/trials/journey-route.ts";
import { type Call, serve } from "./shop.ts";
import { type Case, candidatesOf, PAY, type Setting } from "./shop-route.ts";

const withProbe =
  (setting: Setting): Phase =>
  (route, ...rest) => {
    const probe: Pick<Probe, "send" | "hasRun"> = {
      send: async (copy, from = route.request.settled) => {
        const { response, changes, after } = serve(setting, copy, from);
        return { isSuccess: response.status < 400, status: response.status, changes, end: after };
      },
      hasRun: ({ changes }) => changes.length > 0,
    };
    probes(route.run).found = probe as Probe;
    return tryDifferentOperations(route, ...rest);
  };

const body = { amount: 5, tip: 1, fee: 1 };
const [KEYED, KEYLESS] = [{ test: [{ ...PAY, body }] }, { test: [{ path: "/pay", body }] }];
const byAmount = { identify: ({ key, body }: Call) => key ?? body["amount"] };
const ONE_RECORD = { ...KEYED, identify: ({ key }: Call) => key ?? "missing" };
const ignored = (fields: string) => `a request without a key is ignored if only ${fields} differs`;
const asked = (fields: string) => `payload undecided: ${ignored(fields)}: answer the question`;

test.for<Case>([
  ["requests without a key that all run need no trial", KEYED, []],
  ["one record for all missing keys gets a trial", ONE_RECORD, ["variation key=none, key=none amount=6 → 1|2"]],
  ["a refusal of the second request loses nothing", { ...ONE_RECORD, onMismatch: 409 }, []],
  ["a required key needs no trial", { ...KEYED, pay: ({ key, body }) => (key ? body : 400) }, []],
  ["a key that is derived from some fields raises a question", { ...KEYED, ...byAmount }, [asked("tip or fee")]],
  ["a route without a key is asked about each ignored field", { ...KEYLESS, ...byAmount }, [asked("tip or fee")]],
  ["a route that refuses a different request is not asked", { ...KEYLESS, ...byAmount, onMismatch: 409 }, []],
  [
    "an ignored field of the answer gets a trial",
    { ...KEYLESS, ...byAmount, request: { scope: { parts: ["amount", "fee"] } } },
    ["variation A, fee=2 → 1|2"],
  ],
  [
    "fields that the answer ignores earn no tick",
    { ...KEYLESS, ...byAmount, request: { scope: { parts: ["amount"] } } },
    [`payload open: ${ignored("tip or fee")}`],
  ],
  [
    "a new request id means a new operation even with an equal effect",
    {
      test: [{ path: "/pay", body: { amount: 5, request_id: "r1" } }],
      ...byAmount,
      pay: ({ body }) => ({ amount: body["amount"] }),
    },
    [asked("request_id")],
  ],
  ["an event is no operation of a client", { ...KEYLESS, ...byAmount, request: { onceBy: "event" } }, []],
])("%s", async ([, setting, lines]) => expect(await candidatesOf(withProbe(setting), setting)).toEqual(lines));
