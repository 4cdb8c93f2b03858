import fc from "fast-check";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { reportOnRecord } from "../../dev/testing/reports-on-record.ts";
import { routeListLine } from "../../model/run/outbound.ts";
import { choicesFor } from "../../model/run/writes.ts";
import { withDottedKeys } from "../../target-file/schema/dotted-keys.ts";
import { joinedReport } from "../parts/join-reports.ts";
import { reportSchema } from "../report.ts";
import { singleQuestions, type Warning } from "../reporters/questions.ts";
import { withFewQuestions } from "./few-questions.ts";

const RULES = { count: ["fees"], ignore: ['"Log, old"'], sometimes: ["bonuses"], queried: [], records: [] };
const WATCHED = { tables: ["users", "billing.invoices", "billing.lines"], dependencies: [], queries: [], omitted: [] };

function about(name: string, harm: "twice" | "lost" = "twice"): Warning {
  return { name, harms: [harm], message: `${name} is open`, choices: [...choicesFor([name], RULES, harm === "lost")] };
}

function aboutCall(route: string): Warning {
  const line = routeListLine("optional", { dependency: "mail", route });
  return { name: `${route} at mail`, harms: ["lost"], message: "", choices: [{ when: "if it is rare", line }] };
}

const namesIn = (question: Warning) => singleQuestions([question]).map(({ name }) => name);

test("a table and its columns get one question, and each of its lines keeps what the file lists", () => {
  const warning = { message: "no question", choices: [] };
  const given = [warning, about("users.points"), about("users", "lost"), about("users.data/a.b")];
  const [question, ...others] = withFewQuestions(given, WATCHED);
  expect(others).toEqual([warning]);
  expect(question).toMatchObject({ harms: ["twice", "lost"], message: expect.stringContaining("users, users.data") });
  expect(question?.choices.map(({ line }) => line)).toEqual([
    'tables.count: [fees, users.points, users, "users.data/a.b"]',
    'tables.sometimes: [users.points, bonuses, users, "users.data/a.b"]',
    'tables.ignore: ["\\"Log, old\\"", users.points, users, "users.data/a.b"]',
  ]);
});

test("two tables of one schema stay apart", () => {
  const given = ["billing.invoices", "billing.lines", "billing.invoices.total"].map((name) => about(name));
  expect(withFewQuestions(given, WATCHED).map(namesIn)).toEqual([
    ["billing.invoices", "billing.invoices.total"],
    ["billing.lines"],
  ]);
});

test("the writes of background jobs are joined first, and a call is not joined to a table", () => {
  const footprints = [{ operation: "pay", name: "cursor", role: "background", seen: "" }];
  const given = [...["cursor", "a", "b", "c", "d", "e"].map((name) => about(name)), aboutCall("POST /send")];
  expect(withFewQuestions(given, { ...WATCHED, footprints }).map(namesIn)).toEqual([
    ["a"],
    ["b"],
    ["c"],
    ["POST /send at mail"],
    ["d", "e", "cursor"],
  ]);
});

test("any questions become five at most, and each pasted line answers for all names of its question", () => {
  const name = fc.stringMatching(/^[a-h](\.[x-z](\/[ ,\]"a]{1,3})?)?$/);
  const question = fc.oneof(
    fc.tuple(name, fc.constantFrom("twice", "lost")).map(([one, harm]) => about(one, harm)),
    name.map((path) => aboutCall(`POST /${path}`)),
  );
  fc.assert(
    fc.property(fc.array(question, { maxLength: 30, size: "max" }), (given) => {
      const joined = withFewQuestions(given, WATCHED);
      expect(joined.length).toBeLessThanOrEqual(5);
      expect(joined.flatMap(namesIn).sort()).toEqual(given.map((one) => one.name).sort());
      for (const one of joined)
        for (const { line } of one.choices) {
          const { tables, dependencies } = withDottedKeys(parse(line)) as Record<string, Record<string, object>>;
          const [[list, names] = []] = Object.entries(tables ?? dependencies?.["mail"] ?? {});
          const wanted = namesIn(one).map((place) => place?.replace(/ at mail$/, ""));
          expect(names).toEqual(expect.arrayContaining([...wanted, ...(tables ? RULES[list as "count"] : [])]));
        }
    }),
  );
});

test("the parts of a file share the five questions", () => {
  const partWith = (names: string) => ({
    ...reportOnRecord("pass"),
    weakEvidence: withFewQuestions(
      [...names].map((name) => about(name)),
      WATCHED,
    ),
  });
  const [first, second] = [partWith("abcdef"), partWith("ag")];
  expect(reportSchema.safeParse(first).error).toBeUndefined();
  const { weakEvidence = [] } = joinedReport(
    [
      { name: "operations", folder: "", report: first },
      { name: "deliveries", folder: "deliveries", report: second },
    ],
    "",
  );
  expect(weakEvidence.map((one) => namesIn(one).join(""))).toEqual(["aa", "b", "c", "d", "efg"]);
});
