import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { emptyOf, ReportDirectory, RUN_FILES } from "./report-directory.ts";

let folder = "";
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-claim-"));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

const place = (name: string): string => join(folder, name);

/** Starts a child process that claims the directory and holds it. */
async function holderOf(path: string): Promise<{ pid: number; kill: () => Promise<void> }> {
  const module = JSON.stringify(join(import.meta.dirname, "report-directory.js"));
  const script = `const { ReportDirectory } = await import(${module});
    await ReportDirectory.claim(${JSON.stringify(path)});
    console.log("claimed"); setInterval(() => {}, 1000);`;
  const child = spawn(process.execPath, ["--input-type=module", "-e", script], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  await once(child.stdout, "data");
  return {
    pid: child.pid ?? 0,
    kill: async () => {
      child.kill("SIGKILL");
      await once(child, "close");
    },
  };
}

test("a directory has one writer at a time, and a claim leaves nothing behind", async () => {
  const path = place("in-turn/below");
  {
    await using first = await ReportDirectory.claim(path);
    await expect(ReportDirectory.claim(first.path)).rejects.toMatchObject({
      code: "usage",
      message: expect.stringMatching(
        new RegExp(
          `in-turn/below is being written by process ${process.pid} \\(since .*Z\\); wait for it or give another`,
        ),
      ),
    });
  }
  expect(await readdir(path)).toEqual([]);
  await using again = await ReportDirectory.claim(path);
  expect(await readdir(again.path)).toHaveLength(1);
});

test("a claim holds for as long as its process lives", async () => {
  const path = place("killed");
  const holder = await holderOf(path);
  await expect(ReportDirectory.claim(path)).rejects.toThrow(`is being written by process ${holder.pid} `);
  await holder.kill();
  await using next = await ReportDirectory.claim(path);
  await expect(ReportDirectory.claim(next.path)).rejects.toThrow(`process ${process.pid} `);
});

test("exactly one of many claims gets the directory of a killed process", async () => {
  const path = place("rush");
  await (await holderOf(path)).kill();
  const claims = await Promise.allSettled(Array.from({ length: 20 }, () => ReportDirectory.claim(path)));
  expect(claims.filter(({ status }) => status === "fulfilled")).toHaveLength(1);
});

test("a later process with the same number does not keep an old claim alive", { tags: "linux" }, async () => {
  const path = place("same-number");
  await using _ = await ReportDirectory.claim(path);
  await writeFile(join(path, "writing"), `${process.pid} 1 2026-12-01T00:00:00.000Z id\n`);
  await expect(ReportDirectory.claim(path)).resolves.toBeDefined();
});

test("a claim file with other content does not block a claim", async () => {
  const path = place("odd");
  {
    await using _ = await ReportDirectory.claim(path);
    await writeFile(join(path, "writing"), "0 - now id\n-1 - now id\nnonsense\n12");
  }
  await using _ = await ReportDirectory.claim(path);
});

test("a path that is not a directory is a usage failure that names it", async () => {
  await writeFile(place("file"), "");
  await expect(ReportDirectory.claim(place("file"))).rejects.toMatchObject({
    code: "usage",
    message: expect.stringContaining("file cannot be used"),
  });
});

test.each(["junit.xml", "report.md", "report.html", "summary.json", "report.json", "progress.ndjson", "logs"])(
  "the user's own %s in a report folder is not removed",
  async (name) => {
    const path = place(`with-${name}`);
    await mkdir(path);
    await writeFile(join(path, name), "precious");
    await writeFile(join(path, "history.ndjson"), '{"type":"run","format":1}\n');
    await expect(emptyOf(path, RUN_FILES)).rejects.toThrow(`Idemproof did not write its ${name},`);
    expect((await readdir(path)).sort()).toEqual(["history.ndjson", name]);
  },
);

test.each(["selected", "ended"])("the history of a run that began with `%s` is replaced", async (type) => {
  const path = place(type);
  await mkdir(path);
  await writeFile(join(path, "history.ndjson"), `${JSON.stringify({ type, at: 0 })}\n`);
  await emptyOf(path, RUN_FILES);
  expect(await readdir(path)).toEqual([]);
});

test("the user's own file with the name of the claim file stays as it is", async () => {
  await mkdir(place("novel"));
  await writeFile(join(place("novel"), "writing"), "Chapter 1\n");
  await expect(ReportDirectory.claim(place("novel"))).rejects.toThrow("did not write its writing");
  expect(await readFile(join(place("novel"), "writing"), "utf8")).toBe("Chapter 1\n");
});

test("a folder of logs that no run wrote is not removed", async () => {
  const path = place("project");
  const logs = join(path, "logs");
  await mkdir(logs, { recursive: true });
  await writeFile(join(logs, "app.log"), "precious");
  await expect(emptyOf(path, ["report.json", "logs"])).rejects.toMatchObject({
    code: "usage",
    message: expect.stringContaining('contains a folder "logs" that no run wrote'),
  });
  expect(await readFile(join(logs, "app.log"), "utf8")).toBe("precious");
  await writeFile(join(logs, ".idemproof"), "");
  await emptyOf(path, ["report.json", "logs"]);
  expect(await readdir(path)).toEqual([]);
});
