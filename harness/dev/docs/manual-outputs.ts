/**
 * `npm run docs:outputs -- [guides/jobs…]` runs the commands on the given pages of the manual, or on all pages. It
 * prints their output, and updates the sample output in each page. Review the diff, because the text around a changed
 * sample may be outdated too.
 */
import { writeFileSync } from "node:fs";
import { pageNames, readPage, shownIn } from "./manual.ts";
import { runPage } from "./manual-run.ts";
import { refreshed } from "./shown-lines.ts";

const chosen = process.argv.slice(2);

for (const name of chosen.length > 0 ? chosen : pageNames()) {
  const outputs = await runPage(readPage(name));
  process.stdout.write(`== ${name}\n${outputs.join("\n")}`);
  // Read the page again: the run may take minutes, and an edit made meanwhile must not be overwritten.
  const page = readPage(name);
  // Replace the blocks from last to first, so that the offsets of the remaining blocks stay valid.
  const markdown = shownIn(page).reduceRight(
    (before, { text, start, step }) =>
      before.slice(0, start) + refreshed(text, outputs[step] ?? "") + before.slice(start + text.length),
    page.markdown,
  );
  writeFileSync(page.path, markdown);
}
