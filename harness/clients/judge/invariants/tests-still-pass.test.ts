import { expect, test } from "vitest";
import { clientSketch, type Sent } from "../../../dev/testing/client-sketch.ts";
import { conductOf } from "../operations.ts";
import { testsStillPass } from "./tests-still-pass.ts";

const created = (id: string) => ({ status: 201, kind: "success" as const, digest: id, id });

test.each<[string, Sent, string[]]>([
  ["the request whose duplicate got another result", { apiAnswers: [created("1"), created("2")] }, ["2.1"]],
  ["the request with a status that it lacks without duplicates", { status: 402, answer: "refusal" }, ["2.1"]],
  ["each route, if no response differs", { apiAnswers: [created("1"), created("1")] }, ["2.0", "2.1", "2.2"]],
])("failed tests cite %s", (_, payment, attempts) => {
  const usual = ["POST /carts", "POST /payments", "POST /logouts"].map((route) => ({ route, key: route }));
  const sent = usual.map((one, index): Sent => ({ ...one, disturbance: "copy-later", ...(index === 1 && payment) }));
  const verdict = testsStillPass.check(conductOf(clientSketch([{ sent, told: "error" }, { sent: usual }])));
  expect(verdict).toMatchObject({ result: "fail", violations: [{ attempts }] });
});

test("tests that also fail without duplicates prove nothing", () => {
  const history = clientSketch([
    { sent: [{ disturbance: "copy-later" }], told: "error" },
    { sent: [{}], told: "error" },
  ]);
  expect(testsStillPass.check(conductOf(history)).result).toBe("inconclusive");
});
