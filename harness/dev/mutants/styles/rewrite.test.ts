import { expect, test } from "vitest";
import { CELL_STATES, type CellState } from "../../../model/run/scorecard.ts";
import { mutantOf } from "../mutant.ts";
import { resultOf } from "../score.ts";
import { readService, SCALES, SERVICE_NAMES } from "../service.ts";
import { CHECKED } from "./checked.ts";
import { cellsIn, falseTicks } from "./false-ticks.ts";
import { OTHER_SQL } from "./other-sql.ts";
import { rewritten, rewrittenNames } from "./rewrite.ts";

const services = SERVICE_NAMES.map(readService);

function made(name: string) {
  const [owner = "", choice = "", style = ""] = name.split(/[/@]/);
  const service = services.find((one) => one.name === owner) ?? readService(owner);
  return rewritten(mutantOf(service, choice), service, style);
}

test.each(services)("$name keeps no name of a table or a path, and no English refusal", ({ name, mutate }) => {
  const { files } = made(`${name}/none@1+names+language`);
  const code = mutate.map((path) => files[path]).join();
  const names = [code.match(/(?<=if not exists )\w+/g), files["smoke.mjs"]?.match(/(?<=["`]\/)\w+/g)].flatMap(
    (all) => all ?? [],
  );
  expect(names.join(" ")).toMatch(/^([bgjvzaou]{7} ?)+$/);
  expect(code).not.toMatch(/(refusal|refuse|http\.Error|HTTPException|Refusal)\([^"\n]*"[a-z]+ /);
});

test("a published header stays, a negated variable changes, and an answer follows its route", () => {
  const { files, service } = made("wallet/none@1+names+numbers");
  expect(files["server.mjs"]).toContain('"idempotency-key"');
  expect(files["server.mjs"]).not.toMatch(/amount|balance|default '/);
  expect(files["smoke.mjs"]).toContain(/POST (\S+?)"/.exec(JSON.stringify(service.answers))?.[1]);
});

test("a seed repeats its list, which begins with each service and has each rewrite", () => {
  const names = rewrittenNames(services, 1).slice(0, 60);
  expect(rewrittenNames(services, 1).slice(0, 60)).toEqual(names);
  expect(new Set(names.slice(0, services.length).map((one) => one.split("/")[0])).size).toBe(services.length);
  expect(new Set(names.flatMap((one) => one.split("+").slice(1))).size).toBe(11);
  expect(made("lease/none@2+names").files).not.toEqual(made("lease/none@1+names").files);
  expect(() => made("redis/none@1+numbers")).toThrow("expected a seed and some of: +names");
});

test("each mutant that CI may draw exists", () => {
  expect(CHECKED.map((name) => made(name).name)).toEqual(CHECKED);
});

test("a rewrite that breaks a valid mutant is a mistake", () => {
  expect(resultOf({ harmless: undefined }, "invalid", "fail")).toBe("no verdict");
  expect(resultOf({ harmless: undefined }, "invalid", "invalid")).toBe("invalid");
});

test.each([...SCALES, "other-sql"])("%s changes each mutant of the wallet and the market", (rewrite) => {
  for (const { name, mutations } of services.filter((one) => ["wallet", "market"].includes(one.name)))
    for (const { id } of mutations) {
      const { files, original } = made(`${name}/${id}@1+${rewrite}`);
      expect(files, id).not.toEqual(original?.files);
    }
});

test("a view and a CTE keep the condition and the lock of a read, and leave writes alone", () => {
  const schema = "`select pg_advisory_xact_lock(1); create table if not exists a (id int)`";
  const write = '"insert into a select id from a where id = $1"';
  const [view, cte] = OTHER_SQL.map((rewrite) =>
    rewrite(`${schema} "select id from a where id = $1 for update" ${write}`),
  );
  expect(view).toContain("create view a_view as select * from a;");
  expect(view).toContain(`"select id from a_view where id = $1 for update" ${write}`);
  expect(cte).toBe(
    `${schema} "with found as (select id from a where id = $1 for update) select * from found" ${write}`,
  );
});

test("a harmful mutant is compared with itself under the same names, without what may hide its defect", () => {
  const plain = made("market/own-lock-stock@1+names");
  expect(made("market/own-lock-stock@1+more-routes+names+other-sql").unhidden?.files).toEqual(plain.files);
  expect([plain.unhidden, made("market/none@1+more-routes").unhidden]).toEqual([undefined, undefined]);
});

test("a failed cell may become a dash, but neither a tick nor impossible", () => {
  const cells = (state: CellState) =>
    cellsIn({
      routes: [
        { route: "POST /a", result: "fail", operations: [], cells: [{ situation: "races", state, trials: [] }] },
      ],
    });
  expect(CELL_STATES.filter((one) => falseTicks(cells("fail"), cells(one)).length > 0)).toEqual(["pass", "impossible"]);
  expect(falseTicks(cells("limit"), cells("pass"))).toEqual([]);
});
