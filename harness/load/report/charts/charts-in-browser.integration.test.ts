import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { AxeBuilder } from "@axe-core/playwright";
import { type Browser, type BrowserContextOptions, chromium } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { chromiumPath } from "../../../dev/testing/browser.ts";
import { failedLoad, loadSketches } from "../../../dev/testing/load-sketch.ts";
import { benchesOnRecord } from "../../../dev/testing/reports-on-record.ts";
import { benchPage } from "../../bench/report/html/bench-page.tsx";
import { reviewPage } from "../../bench/report/html/review-page.tsx";
import { loadPage } from "../html/load-page.tsx";

const executablePath = chromiumPath();
const FIRST_SCREEN = { width: 1280, height: 720 };
const HOSTILE = `</script><img src="http://127.0.0.1:9/x" onerror="document.title=1">\u202e${"x".repeat(200)}`;

const { pass, fail } = benchesOnRecord;
const PAGES = {
  load: loadPage(loadSketches.failed),
  bench: benchPage(pass),
  "hostile load": loadPage(failedLoad(HOSTILE)),
  "hostile review": reviewPage({
    loads: [loadSketches.search, failedLoad(HOSTILE)],
    bench: pass,
    result: "fail",
    command: HOSTILE,
  }),
  "hostile bench": benchPage({
    ...fail,
    reasons: [HOSTILE],
    targets: fail.targets.map((one, index) => ({ ...one, target: HOSTILE + index, check: HOSTILE })),
  }),
};

describe("load.html and bench.html in Chromium", { tags: "chromium" }, () => {
  const directory = mkdtempSync(join(tmpdir(), "idemproof-charts-"));
  let browser: Browser;

  beforeAll(async () => {
    browser = await chromium.launch({ ...(executablePath !== null && { executablePath }) });
  });

  afterAll(async () => {
    await browser?.close();
    rmSync(directory, { recursive: true, force: true });
  });

  async function opened(name: keyof typeof PAGES, options: BrowserContextOptions) {
    const file = join(directory, `${name}.html`);
    writeFileSync(file, PAGES[name]);
    const page = await (await browser.newContext({ viewport: FIRST_SCREEN, ...options })).newPage();
    const [requests, complaints]: [string[], string[]] = [[], []];
    page.on("request", (request) => requests.push(request.url()));
    page.on("console", (message) => complaints.push(message.text()));
    await page.goto(pathToFileURL(file).href);
    return { page, requests, complaints };
  }

  test.each([
    ["load", ["h1", "text=It broke at", "text=12 duplicates", "text=broke at 900/s", "svg.wide-pic >> nth=1"]],
    ["bench", ["h1", "svg.wide-pic", "svg.small", "text=No operation took effect twice"]],
  ] as const)("the first screen of %s.html has the result and its charts, without scripts", async (name, parts) => {
    const { page } = await opened(name, { javaScriptEnabled: false });
    for (const part of parts) {
      const box = await page.locator(part).first().boundingBox();
      expect((box?.y ?? Infinity) + (box?.height ?? 0), part).toBeLessThan(FIRST_SCREEN.height);
    }
  });

  test.each([
    ["load", "light", 1280],
    ["hostile load", "dark", 390],
    ["hostile review", "light", 390],
    ["bench", "dark", 1280],
    ["hostile bench", "light", 390],
  ] as const)(
    "the %s page (%s, %d pixels) requests nothing, fits, and passes axe",
    async (name, colorScheme, width) => {
      const { page, requests, complaints } = await opened(name, { colorScheme, viewport: { width, height: 720 } });
      expect(requests).toEqual([page.url()]);
      // The browser complains about a style that the policy forbids, and about an invalid path.
      expect(complaints).toEqual([]);
      expect(await page.locator("img").count()).toBe(0);
      expect(await page.content()).not.toContain("\u202e");
      expect(await page.evaluate("document.documentElement.scrollWidth <= innerWidth")).toBe(true);
      const { violations } = await new AxeBuilder({ page }).analyze();
      expect(violations.map(({ id, nodes }) => [id, nodes[0]?.html])).toEqual([]);
    },
  );
});
