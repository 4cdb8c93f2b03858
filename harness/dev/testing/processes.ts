/** Finds what a run has left behind: processes, directories, and open ports. Needs Linux. */
import { readdir, readFile, readlink } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { accepts } from "../../service/network/port.ts";

/** The environment variable that marks all processes of a run that a test has started. */
export const TEST_RUN = "IDEMPROOF_TEST_RUN";

export interface LivingProcess {
  readonly pid: number;
  readonly command: string;
}

/** Finds a test's processes. They have `mark` in the `TEST_RUN` variable, or a working directory inside `directory`. */
export async function livingOf(mark: string, directory: string): Promise<readonly LivingProcess[]> {
  const pids = (await readdir("/proc")).filter((name) => /^\d+$/.test(name) && Number(name) !== process.pid);
  const found = await Promise.all(
    pids.map(async (pid): Promise<LivingProcess[]> => {
      const environment = await readFile(`/proc/${pid}/environ`, "utf8").catch(() => "");
      const workingDirectory = await readlink(`/proc/${pid}/cwd`).catch(() => "");
      if (!environment.includes(`${TEST_RUN}=${mark}`) && !workingDirectory.startsWith(directory)) return [];
      const command = await readFile(`/proc/${pid}/cmdline`, "utf8").catch(() => "");
      return [{ pid: Number(pid), command: command.replaceAll("\0", " ").trim() }];
    }),
  );
  return found.flat();
}

/** The ports that these processes were started with. */
export async function portsOf(living: readonly LivingProcess[]): Promise<readonly number[]> {
  const environments = await Promise.all(
    living.map(({ pid }) => readFile(`/proc/${pid}/environ`, "utf8").catch(() => "")),
  );
  const fromEnvironment = environments.flatMap((text) =>
    [...text.matchAll(/\0(?:HTTP2_)?PORT=(\d+)/g)].map(([, port]) => port),
  );
  const fromCommand = living.map(({ command }) => / -p(?:ort)? (\d+)/.exec(command)?.[1]);
  return [
    ...new Set([...fromEnvironment, ...fromCommand].flatMap((port) => (port === undefined ? [] : [Number(port)]))),
  ];
}

/**
 * Waits until a run's processes, directories, and open ports are gone. Returns one line for each that remains after
 * `withinMs`.
 */
export async function leftAfter(
  withinMs: number,
  { mark, directory, ports = [] }: { mark: string; directory: string; ports?: readonly number[] },
): Promise<readonly string[]> {
  const end = performance.now() + withinMs;
  for (;;) {
    const living = (await livingOf(mark, directory)).map(({ pid, command }) => `process ${pid} ${command}`);
    const files = (await readdir(directory)).map((name) => `directory ${name}`);
    const open = (await Promise.all(ports.map((port) => accepts(port)))).flatMap((isOpen, index) =>
      isOpen ? [`port ${ports[index]}`] : [],
    );
    const left = [...living, ...files, ...open];
    if (left.length === 0 || performance.now() > end) return left;
    await sleep(50);
  }
}
