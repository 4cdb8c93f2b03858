/**
 * Interrupts every command at many moments. Prints how long it took to exit, and what it left behind. Exits with 1 if a
 * command mishandled Ctrl-C. `--main` names the `main.js` of another build. `--only` selects cases by a pattern.
 */
import { chmod, mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { type Interrupted, interrupted, MAIN, STOP_MS_MAX } from "../testing/interrupted-command.ts";
import { casesIn } from "./interrupt-cases.ts";

const { values } = parseArgs({
  options: {
    main: { type: "string", default: MAIN },
    only: { type: "string", default: "" },
    verbose: { type: "boolean", default: false },
  },
});
const main = resolve(values.main);
const folder = await mkdtemp(join(tmpdir(), "idemproof-interrupt-"));
try {
  await chmod(folder, 0o755);
  const cases = (await casesIn(folder, main)).filter(({ name }) => new RegExp(values.only).test(name));
  const prepared = new Set<unknown>();
  for (const { name, args, moments, prepare } of cases) {
    if (!prepared.has(prepare)) await prepare?.();
    prepared.add(prepare);
    for (const moment of moments) {
      await rm(join(folder, "reports"), { recursive: true, force: true });
      const ended = await interrupted([main, ...args], folder, moment);
      const problems = problemsOf(name, ended);
      if (problems.length > 0) process.exitCode = 1;
      const when = `${moment.signal ?? "SIGINT"} ${moment.afterMs} ms after ${moment.words?.trim() || "the start"}`;
      const seconds = `${(ended.ms / 1000).toFixed(1)} s`.padStart(7);
      print(`${name.padEnd(20)} ${when.padEnd(50)} ${seconds}  ${[...(await written()), ...problems].join("; ")}`);
      if (values.verbose || problems.length > 0) print(lastLines(ended.output));
    }
  }
} finally {
  await rm(folder, { recursive: true, force: true });
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

function problemsOf(name: string, { wasSignalled, ending, ms, output, left }: Interrupted): readonly string[] {
  if (!wasSignalled) return ["ENDED BEFORE THE SIGNAL"];
  return [
    ...(ms > STOP_MS_MAX ? ["TOO SLOW"] : []),
    // Ctrl-C is the normal way to stop `serve`, so it must exit with 0.
    ...(ending === (name === "serve" ? 0 : 130) ? [] : [`ENDED WITH ${ending}`]),
    ...(/^PASS /m.test(output) ? ["PRINTED PASS"] : []),
    ...left.map((one) => `LEFT ${one.slice(0, 60)}`),
  ];
}

async function written(): Promise<ReadonlySet<string>> {
  const paths = await readdir(join(folder, "reports"), { recursive: true }).catch(() => []);
  return new Set(paths.map((path) => basename(path)).filter((name) => /\.html$|^writing$/.test(name)));
}

function lastLines(output: string): string {
  const lines = output.trimEnd().split("\n").slice(-3);
  return lines.map((line) => `    | ${line.slice(0, 200)}`).join("\n");
}
