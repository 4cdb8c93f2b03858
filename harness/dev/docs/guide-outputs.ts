/**
 * `npm run docs:outputs -- [guide…]` runs the commands of the given guides, or of all guides, and prints their output.
 * It rewrites each outdated output line in a guide. Review the diff, because the text around a line may be outdated
 * too.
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
  // Replace the blocks from last to first, so that the offsets of the remaining blocks stay valid.
  const page = shownIn(guide).reduceRight(
    (page, { text, start, step }) =>
      page.slice(0, start) + refreshed(text, outputs[step] ?? "") + page.slice(start + text.length),
    guide.page,
  );
  writeFileSync(guide.path, page);
}
