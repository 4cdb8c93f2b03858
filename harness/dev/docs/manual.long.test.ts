// @module-tag toxiproxy
import { expect, test } from "vitest";
import { pageNames, readPage, SCORECARD, shownIn } from "./manual.ts";
import { runPage } from "./manual-run.ts";
import { missingLines } from "./shown-lines.ts";

const names = pageNames().filter((name) => name !== SCORECARD);

test.each(names)("the commands of %s.md print what it shows", { timeout: 400_000 }, async (name) => {
  const page = readPage(name);
  const outputs = await runPage(page);
  const missing = shownIn(page).flatMap(({ text, step }) => missingLines(text, outputs[step] ?? ""));
  const advice = `If this output is right, run \`npm run docs:outputs -- ${name}\``;
  expect(missing, `${outputs.join("\n")}\n${advice}`).toEqual([]);
});
