import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, readFile, symlink } from "node:fs/promises";
import { join } from "node:path";
import { chromium } from "playwright-core";
import { expect, onTestFinished, test, vi } from "vitest";
import { parse } from "yaml";
import { chromiumPath } from "../../dev/testing/browser.ts";
import { idemproof, MAIN, PROJECT, runProcess } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { TICKET_SHOP } from "../../dev/testing/ticket-shop.ts";

const PASSWORD = "hunter2-Secret";
const executablePath = chromiumPath();

const PLAYWRIGHT = `import { chromium } from "playwright-core";

const browser = await chromium.launch({ executablePath: process.env.CHROMIUM });
const page = await browser.newPage({ baseURL: process.env.IDEMPROOF_URL });
await page.goto("/signup");
for (const name of ["Sign up", "Log in"]) {
  await page.getByLabel("Email").fill("mia@shop.example");
  await page.getByLabel("Password").fill("only-for-tests");
  await page.getByRole("button", { name }).click();
}
await page.getByLabel("Seat").fill("A1");
await page.getByRole("button", { name: "Order" }).click();
await page.getByRole("button", { name: "Pay A1" }).click();
await page.getByRole("button", { name: "Upload" }).waitFor();
await browser.close();
`;

const PYTEST = String.raw`import html, os, re, requests

def test_order():
    base, client = os.environ["BASE_URL"], requests.Session()
    csrf = html.unescape(re.search(r'"_csrf" value="(.*?)"', client.get(base + "/signup").text)[1])
    def post(path, **fields):
        return client.post(base + path, {"_csrf": csrf, **fields}).text
    for path in ["/signup", "/login"]:
        post(path, email="mia@shop.example", password="only-for-tests")
    pay = re.search(r"/orders/[\w-]+/pay", post("/orders", seat="A1"))[0]
    assert "Upload" in post(pay)
`;

async function clickThrough(baseURL: string): Promise<void> {
  await using browser = await chromium.launch({ ...(executablePath !== null && { executablePath }) });
  const page = await browser.newPage({ baseURL });
  const submit = async (name: string, fields: Record<string, string> = {}) => {
    for (const [label, value] of Object.entries(fields)) await page.getByLabel(label).fill(value);
    await Promise.all([page.waitForEvent("load"), page.getByRole("button", { name }).click()]);
  };
  await page.goto("/signup");
  await submit("Sign up", { Email: "mia@shop.example", Password: PASSWORD });
  await submit("Log in", { Email: "mia@shop.example", Password: `${PASSWORD}-mistyped` });
  await submit("Log in", { Email: "mia@shop.example", Password: PASSWORD });
  await submit("Order", { Seat: "A1" });
  await submit("Order", { Seat: "B2" });
  await submit("Pay B2");
  await page.setInputFiles("[name=photo]", { name: "me.jpg", mimeType: "image/jpeg", buffer: Buffer.of(255, 216, 0) });
  await submit("Upload");
  await submit("Log out");
}

test("clicks in a browser become a journey without secrets that plays on a fresh database", {
  tags: "chromium",
}, async () => {
  const directory = await temporaryFiles(TICKET_SHOP);
  const init = spawn(process.execPath, [MAIN, "init", "--yes", "--record"], { cwd: directory });
  onTestFinished(() => void init.kill());
  let output = "";
  for (const stream of [init.stdout, init.stderr]) stream.on("data", (chunk) => (output += chunk));
  await vi.waitFor(() => expect(output).toContain("press Enter"), 60_000);
  await clickThrough(/records at (\S+)\./.exec(output)?.[1] ?? "");
  init.stdin.end("\n");
  expect((await once(init, "close"))[0], output).toBe(0);
  const saved = await readFile(join(directory, "recorded.journey.yaml"), "utf8");
  const posts = parse(saved).steps.flatMap(({ request }: { request: { method: string; path: string } }) =>
    request.method === "POST" ? request.path.replace(/.*\//, "") : [],
  );
  expect(posts, output).toEqual(["signup", "login", "orders", "orders", "pay", "photo", "logout"]);
  expect(saved + output).not.toMatch(new RegExp(`${PASSWORD}|[\\da-f-]{36}|[\\w+/]{22}==|env:IDEM`));
});

test("a Playwright script becomes a journey", { tags: "chromium" }, async () => {
  const directory = await temporaryFiles({ ...TICKET_SHOP, "order.mjs": PLAYWRIGHT });
  const words = ["init", "--yes", "--record-command", "node order.mjs"];
  await mkdir(join(directory, "node_modules"));
  await symlink(join(PROJECT, "node_modules", "playwright-core"), join(directory, "node_modules", "playwright-core"));
  const { stdout, stderr } = await idemproof(words, {
    directory,
    env: executablePath ? { CHROMIUM: executablePath } : {},
  });
  expect(stdout, stderr).toContain("with 1 journey");
});

test("a pytest file becomes a journey", { tags: "python" }, async () => {
  const directory = await temporaryFiles({ ...TICKET_SHOP, "test_order.py": PYTEST });
  const tools = await temporaryFiles({});
  const words = ["init", "--yes", "--record-command", "pytest -q test_order.py", "--record-variable", "BASE_URL"];
  const installed = await runProcess("sh", ["-c", "python3 -m venv . && bin/pip install -q pytest requests"], {
    directory: tools,
  });
  expect(installed.code, installed.stderr).toBe(0);
  const { stdout, stderr } = await idemproof(words, {
    directory,
    env: { PATH: `${tools}/bin:${process.env["PATH"]}` },
  });
  expect(stdout, stderr).toContain("with 1 journey after 9 requests");
});
