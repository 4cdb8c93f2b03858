import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { AxeBuilder } from "@axe-core/playwright";
import { type Browser, type BrowserContextOptions, chromium, type Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { reportOf } from "../../../api/reports/run-report.ts";
import { chromiumPath } from "../../../dev/testing/browser.ts";
import { answer, effect, HistorySketch } from "../../../dev/testing/history-builder.ts";
import { orderStates, reportOfObjects } from "../../../dev/testing/object-sketch.ts";
import { historyOf } from "../../../history/history-builder.ts";
import { invariants } from "../../../operations/judge/invariants/list.ts";
import { judge } from "../../../operations/judge/judge.ts";
import { excerptsOf } from "../../../operations/report/failures/make-excerpt.ts";
import { htmlReport } from "./report-page.tsx";

const executablePath = chromiumPath();
const FIRST_SCREEN = { width: 1280, height: 720 };

describe("report.html in Chromium", { tags: "chromium" }, () => {
  const directory = mkdtempSync(join(tmpdir(), "idemproof-page-"));
  const file = join(directory, "report.html");
  let browser: Browser;

  beforeAll(async () => {
    const hostile = '</script><img src="http://127.0.0.1:9/x" onerror="document.title=1">';
    const sketch = new HistorySketch()
      .attempt({ body: hostile }, 0, 20, answer(201, { id: "1", note: hostile }))
      .attempt({ body: hostile }, 1, 21, answer(201, { id: "2" }))
      .books([effect("op", { id: "1" }), effect("op", { id: "2" })]);
    const judgement = judge(historyOf(sketch.events()), invariants);
    const { objects } = reportOfObjects(orderStates({ mark: "failed", was: "refused" }));
    const report = { ...reportOf(judgement), objects };
    writeFileSync(file, htmlReport(report, excerptsOf(judgement, report)));
    browser = await chromium.launch({ ...(executablePath !== null && { executablePath }) });
  });

  afterAll(async () => {
    await browser?.close();
    rmSync(directory, { recursive: true, force: true });
  });

  async function opened(options: BrowserContextOptions = {}): Promise<{ page: Page; requests: readonly string[] }> {
    const context = await browser.newContext({ viewport: FIRST_SCREEN, ...options });
    const page = await context.newPage();
    const requests: string[] = [];
    page.on("request", (request) => requests.push(request.url()));
    await page.goto(pathToFileURL(file).href);
    return { page, requests };
  }

  test("the first screen has the harm, the trace, the repair, and the replay, without scripts", async () => {
    const { page } = await opened({ javaScriptEnabled: false });
    for (const part of ["h1", "ol.trace", "text=Repair: let only one", "text=See it fail again"]) {
      const box = await page.locator(part).first().boundingBox();
      expect((box?.y ?? Infinity) + (box?.height ?? 0), part).toBeLessThan(FIRST_SCREEN.height);
    }
  });

  test("the failure stands above the scorecard, whose cell opens its trials without scripts", async () => {
    const { page } = await opened({ javaScriptEnabled: false, reducedMotion: "reduce" });
    expect(await page.locator("main > :first-child").getAttribute("class")).toBe("cause first");
    const shown = page.locator(".trials:visible");
    expect(await shown.count()).toBe(0);
    await page.getByRole("link", { name: "retry: failed" }).click();
    expect(await shown.textContent()).toContain("failed tested");
    await shown.getByRole("link", { name: "Close" }).click();
    expect(await shown.count()).toBe(0);
  });

  test("nothing is requested, and no script of a response runs", async () => {
    const { page, requests } = await opened();
    expect(requests).toEqual([pathToFileURL(file).href]);
    expect(await page.title()).toContain("One order was created twice");
  });

  test.each([
    ["light", 1280],
    ["dark", 390],
  ] as const)("axe finds nothing in the %s page of %d pixels", async (colorScheme, width) => {
    const { page } = await opened({ colorScheme, viewport: { width, height: 720 } });
    await page.evaluate("for (const fold of document.querySelectorAll('details')) fold.open = true");
    await page.evaluate("location.hash = 'route-1-1'");
    const { violations } = await new AxeBuilder({ page }).analyze();
    expect(violations.map(({ id, nodes }) => [id, nodes[0]?.html])).toEqual([]);
    expect(await page.evaluate("document.documentElement.scrollWidth <= innerWidth")).toBe(true);
  });
});
