// @module-tag toxiproxy
/** Runs each example of docs/start/scorecard.md as a separate test. So each column has a broken and a correct case. */
import { expect, test } from "vitest";
import type { Report } from "../../report/report.ts";
import { readPage, SCORECARD, shownIn, stepsOf } from "./manual.ts";
import { runPage } from "./manual-run.ts";
import { missingLines } from "./shown-lines.ts";

const page = readPage(SCORECARD);
const copyCommand = /^cp .*\n/m.exec(page.markdown)?.[0] ?? "";
const examples = shownIn(page).map(({ text, step }) => {
  const block = stepsOf(page)[step] ?? expect.fail("an output stands before the first command");
  return [/^BUG=(\S+)/.exec(block.text)?.[1] ?? "none", block, text] as const;
});

test.each(examples)(
  "the bug %s gives the output and the cell of its section",
  { timeout: 400_000 },
  async (bug, block, shown) => {
    const commands = [copyCommand + block.text, "cat reports/latest/report.json\n"];
    const [output = "", json = ""] = await runPage({ ...page, blocks: commands.map((text) => ({ ...block, text })) });
    const advice = `If this output is right, run \`npm run docs:outputs -- ${SCORECARD}\``;
    expect(missingLines(shown, output), `${output}\n${advice}`).toEqual([]);
    const { verdict, routes }: Report = JSON.parse(json);
    const states = new Set(routes?.[0]?.cells?.map(({ state }) => state));
    if (bug === "none") expect([verdict, ...states], output).toEqual(["pass", "pass"]);
    else expect(routes?.[0]?.cells?.find(({ situation }) => situation === bug)?.state, output).toBe("fail");
  },
);

test("a crash that --quick leaves out for a failed error trial earns no tick", { timeout: 400_000 }, async () => {
  const [, block] = examples[0] ?? expect.fail("the page has no example");
  const commands = [
    `${copyCommand}BUG=crash npx idemproof run rides --quick || true\n`,
    "cat reports/latest/report.json\n",
  ];
  const [output, json = ""] = await runPage({ ...page, blocks: commands.map((text) => ({ ...block, text })) });
  const { routes }: Report = JSON.parse(json);
  const states = Object.fromEntries(routes?.[0]?.cells?.map(({ situation, state }) => [situation, state]) ?? []);
  expect(states, output).toMatchObject({ errors: "fail", crash: "limit" });
});
