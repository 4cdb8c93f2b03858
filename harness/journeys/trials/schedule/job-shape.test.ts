import { randomUUID } from "node:crypto";
import { expect, test } from "vitest";
import type { Row } from "../../../model/run/store-state.ts";
import { faultTrial, type ObservedStep } from "../../plans/route-plans.ts";
import { withoutTriedJobs } from "../columns/try-plans.ts";
import { type JobRun, shapeOf } from "./job-shape.ts";

const step = (name: string, tables = ["jobs"]): ObservedStep => ({
  at: { kind: "write", place: "jobs", isLate: true, statement: { name, nth: 1 } },
  tables,
  isDurable: true,
});

function shape(cells: Row = {}, more: () => Partial<JobRun> = () => ({})) {
  const token = randomUUID();
  const after = { id: "7", token, amount: "500", kind: "wage", tries: "25", data: '{"to":"a@b"}', ...cells };
  const row = { place: "jobs", id: "7", table: { rows: new Map(), key: ["id"] }, before: undefined, after };
  return shapeOf({
    steps: [step("update jobs")],
    written: [row, { ...row, place: `other_${token}` }],
    sent: [after.amount, after.kind, "a@b", "x1"],
    keys: [`pay-${token}`],
    isOld: () => false,
    ...more(),
  });
}

test("shared-job holds for other ids, other amounts, and another document that is sent whole", () => {
  expect(shape()).toBeDefined();
  expect(shape({ id: "8", amount: "900", data: '{"order":"x1"}' })).toBe(shape());
});

test.each([{ amount: null }, { kind: "gift" }, { tries: "2" }, { data: '{"to":"a@b","retries":false}' }])(
  "shared-job does not hold for an input with %j",
  (cells) => expect(shape(cells)).not.toBe(shape()),
);

test.each([
  ["no key", { keys: [null] }],
  ["a key from another column", { keys: ["pay-500"] }],
  ["a key from an older id", { isOld: () => true }],
  ["other steps", { steps: [step("delete from jobs")] }],
])("shared-job does not hold for a job with %s", (_, more) => expect(shape({}, () => more)).not.toBe(shape()));

test("shared-job does not hold if no store shows the input, or the source of the key", () => {
  expect(shape({}, () => ({ steps: [step("call", [])] }))).toBeUndefined();
  const withRandomKey = () => shape({}, () => ({ keys: [randomUUID()] }));
  expect(withRandomKey()).not.toBe(withRandomKey());
});

test("shared-job settles only the trials inside a job that another route tests", () => {
  const plans = [{ kind: "write", place: "jobs" } as const, step("a").at].map((at) =>
    faultTrial("a", { id: "kill", at }),
  );
  const rules = (triesJob: boolean) => withoutTriedJobs(plans, { triesJob }).map(({ settledBy }) => settledBy?.id);
  expect(rules(false)).toEqual([undefined, "shared-job"]);
  expect(rules(true)).toEqual([undefined, undefined]);
});

const input = (after: Row, more = {}) => ({
  place: "jobs",
  id: "7",
  table: { rows: new Map(), key: ["id"] },
  before: undefined,
  after,
  ...more,
});
const second = (more: Partial<ObservedStep>) => ({ steps: [step("a"), { ...step("b"), ...more }] });
const inMails = (to: string) => ({ written: [input({}), input({ to }, { place: "public.mails" })] });

test.for<[string, (bit: string) => Partial<JobRun>]>([
  ["the path of a call", (bit) => second({ path: `/v${bit}` })],
  ["the kind of a step", (bit) => second({ at: { ...step("b").at, kind: bit === "0" ? "read" : "write" } })],
  ["the key of a second call", (bit) => ({ keys: [null, `key${bit}`] })],
  ["a row of a claimed table", (bit) => ({ ...second({ claimed: ["mails"] }), ...inMails(bit) })],
  ["a row that a script may read", (bit) => ({ ...second({ tables: ["*"] }), ...inMails(bit) })],
  ["the table of a row", (bit) => ({ ...second({ tables: ["*"] }), written: [input({}, { place: bit })] })],
  ["whether their row is new", (bit) => ({ written: [input({}, bit === "0" ? { before: {} } : {})] })],
  ["a flag that they send", (bit) => ({ written: [input({ urgent: bit })], sent: [bit] })],
  ["a word in the primary key", (bit) => ({ written: [input({ id: `mail${bit}` })] })],
])("shared-job does not hold for jobs that differ only in %s", ([, jobWith]) => {
  const [one, same, other] = ["0", "0", "1"].map((bit) => shape({}, () => ({ keys: [], ...jobWith(bit) })));
  expect([one === same, one === other]).toEqual([true, false]);
});
