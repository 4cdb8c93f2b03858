import { expect, test } from "vitest";
import { Failure } from "../../core/fail.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { ProjectFiles } from "../../service/source/project-files.ts";
import { valueIn } from "../../target-file/file-value.ts";
import { standInFor } from "../project/dependencies.ts";
import type { Given } from "../proposal/proposal.ts";
import { callLeads, withAnsweredCalls } from "./unanswered.ts";

const place = { dependencies: { carrier: standInFor("carrier") } };
const GIVEN: Given = { name: "shop", place, caller: {}, directory: "." };
const READ = { dependency: "carrier", route: "GET /rates", result: "undeclared", noun: null } as const;
const WRITE = { dependency: "carrier", route: "POST /labels", result: "executed", noun: "call" } as const;
const FACTS = { refusal: { status: 502, shown: "502 down" }, guess: ": a table" };
const refused = () =>
  Promise.reject(new Failure("not-ready", (guess) => `POST /a: it got 502 down, expected a 2xx${guess}`, FACTS));

async function outcome(given: Given, log: Parameters<typeof withAnsweredCalls>[1], trial: Promise<unknown>) {
  const failure = await withAnsweredCalls(given, log, trial, () => true).catch((error: unknown) => error);
  if (!(failure instanceof Failure)) return null;
  const leads = callLeads(failure, given, new ProjectFiles(await temporaryFiles()));
  return { message: failure.message, tries: leads.flatMap(({ changes }) => changes.map((one) => one.given)) };
}

test("a failure names the call without a response, and then the guess that did not help", async () => {
  const first = await outcome(GIVEN, [READ], refused());
  expect(first?.message).toMatch(/2xx: the service calls GET \/rates at carrier, and the mock has no such route/);
  const [answered = GIVEN] = first?.tries ?? [];
  expect(valueIn(answered.place, ["dependencies", "carrier", "respond", "GET /rates"])).toBeDefined();
  const second = await outcome(answered, [{ ...READ, result: "read" }], refused());
  expect(second).toEqual({ message: expect.stringContaining("whose response is a guess"), tries: [] });
});

test("a service that worked gets the route too, and can do without it", async () => {
  const [answered, left = GIVEN] = (await outcome(GIVEN, [READ], Promise.resolve()))?.tries ?? [];
  expect([answered?.place === place, left.place === place]).toEqual([false, true]);
  expect(await outcome(left, [READ], Promise.resolve())).toBeNull();
});

test("a look before a write, and a dependency of the user, get no guessed response", async () => {
  expect(await outcome(GIVEN, [READ, WRITE], Promise.resolve())).toBeNull();
  expect((await outcome({ ...GIVEN, own: place }, [READ], refused()))?.tries).toEqual([]);
});
