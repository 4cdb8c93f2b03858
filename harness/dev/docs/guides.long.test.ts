// @module-tag toxiproxy
import { expect, test } from "vitest";
import { guideNames, readGuide, shownIn } from "./guide.ts";
import { runGuide } from "./guide-run.ts";
import { missingLines } from "./shown-lines.ts";

test.each(guideNames())("the commands of guides/%s.md print what it shows", { timeout: 400_000 }, async (name) => {
  const guide = readGuide(name);
  const outputs = await runGuide(guide);
  const missing = shownIn(guide).flatMap(({ text, step }) => missingLines(text, outputs[step] ?? ""));
  const advice = `If this output is right, run \`npm run docs:outputs -- ${name}\``;
  expect(missing, `${outputs.join("\n")}\n${advice}`).toEqual([]);
});
