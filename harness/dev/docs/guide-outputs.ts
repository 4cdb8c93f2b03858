/**
 * `npm run docs:outputs -- [guide…]` runs the commands of these guides, or of all, and prints their whole output.
 * It rewrites each shown line that is no longer true. Read the difference: the text around the line may be wrong too.
 */
import { writeFileSync } from "node:fs";
import { guideNames, readGuide, SCORECARD, shownIn } from "./guide.ts";
import { runGuide } from "./guide-run.ts";
import { refreshed } from "./shown-lines.ts";

const chosen = process.argv.slice(2);

for (const name of chosen.length > 0 ? chosen : [...guideNames(), SCORECARD]) {
  const outputs = await runGuide(readGuide(name));
  process.stdout.write(`== ${name}\n${outputs.join("\n")}`);
  const guide = readGuide(name);
  // The last block comes first, so that the others keep their places.
  const page = shownIn(guide).reduceRight(
    (page, { text, start, step }) =>
      page.slice(0, start) + refreshed(text, outputs[step] ?? "") + page.slice(start + text.length),
    guide.page,
  );
  writeFileSync(guide.path, page);
}
