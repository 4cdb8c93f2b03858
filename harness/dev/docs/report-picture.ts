/**
 * `node dist/harness/dev/docs/report-picture.js` generates docs/report.png for the README. It tests the wallet example,
 * and takes a screenshot of the scorecard in the HTML report. It needs Chromium.
 */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { chromium } from "playwright-core";
import { exitCodes } from "../../core/exit.ts";
import { chromiumPath } from "../testing/browser.ts";
import { idemproof, PROJECT } from "../testing/command.ts";

const VIEWPORT = { width: 960, height: 900 };
const MARGIN_PIXELS = 8;

const executablePath = chromiumPath();
if (executablePath === null) throw new Error("found no Chromium on PATH. Install it to make the picture");
const directory = await mkdtemp(join(tmpdir(), "idemproof-picture-"));
try {
  const args = ["run", "targets/examples/wallet", "--quick", "--seed", "7", "--report-dir", directory];
  const { code, stdout, stderr } = await idemproof(args, { env: { BUGS: "refund" } });
  if (code !== exitCodes.violated) throw new Error(`expected the wallet to fail, but it printed:\n${stdout}${stderr}`);
  await using browser = await chromium.launch({ executablePath });
  const page = await browser.newPage({ viewport: VIEWPORT });
  await page.goto(pathToFileURL(join(directory, "report.html")).href);
  const box = await page.locator(".scorecard").boundingBox();
  if (box === null) throw new Error("the report shows no scorecard");
  const clip = { x: 0, y: box.y - MARGIN_PIXELS, width: VIEWPORT.width, height: box.height + 2 * MARGIN_PIXELS };
  await page.screenshot({ path: join(PROJECT, "docs", "report.png"), fullPage: true, clip });
} finally {
  await rm(directory, { recursive: true, force: true });
}
