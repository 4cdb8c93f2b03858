/** Runs wrk with one thread. Each request gets a new idempotency key and a new `reference` in its body. */
import { execFile, execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { promisify } from "node:util";
import { Failure } from "../../core/fail.ts";
import { SPREAD } from "../../load/traffic/spread-digits.ts";
import type { HttpRequest } from "../../model/target/operation.ts";

export interface WrkOptions {
  readonly connections: number;
  readonly seconds: number;
  /** The path to which this module writes wrk's Lua script. */
  readonly script: string;
}

/** A request template. wrk changes the strings `key` and `reference` in each request that it sends. */
export interface Pattern {
  readonly request: HttpRequest;
  readonly key: string;
  readonly reference: string;
}

export function checkWrk(): void {
  try {
    // Ask the shell, because wrk has no option that makes it exit with 0.
    execFileSync("sh", ["-c", "command -v wrk"], { stdio: "ignore" });
  } catch (error) {
    throw new Failure("usage", "wrk was not found: install it, for example by `apt-get install wrk`", { cause: error });
  }
}

/** Returns the responses per second. Throws if any response was not 2xx. */
export async function wrk(base: URL, pattern: Pattern, options: WrkOptions): Promise<number> {
  const { connections, seconds, script } = options;
  writeFileSync(script, scriptOf(pattern));
  const url = new URL(pattern.request.path, base).href;
  const size = ["-t1", `-c${connections}`, `-d${seconds}s`, "--timeout", "10s"];
  const { stdout } = await promisify(execFile)("wrk", [...size, "-s", script, url]);
  const [, requests, micros, errors] = /^counted (\d+) (\d+) (\d+)$/m.exec(stdout) ?? [];
  if (requests === undefined || errors !== "0") throw new Error(`wrk got responses that are not successes:\n${stdout}`);
  return Number(requests) / (Number(micros) / 1_000_000);
}

/**
 * A number per request replaces this many hex digits of the key and the reference. All requests thus have the same
 * length.
 */
const NUMBER_DIGITS = 8;

/**
 * Returns wrk's Lua script. It spreads the keys over the whole index, as traffic.ts does, because ascending keys are
 * cheaper for a database.
 */
function scriptOf({ request, key, reference }: Pattern): string {
  const withNumber = (text: string): string =>
    literal(text)
      .replaceAll(key, `@${key.slice(NUMBER_DIGITS)}`)
      .replaceAll(reference, `${reference.slice(0, -NUMBER_DIGITS)}@`);
  const headers = Object.entries(request.headers).map(([name, value]) => `["${name}"] = ${joined(withNumber(value))}`);
  return `local count = 0
request = function()
  count = count + 1
  local number = string.format("%0${NUMBER_DIGITS}x", count * ${SPREAD} % 2 ^ 32)
  return wrk.format("${request.method}", nil, { ${headers.join(", ")} }, ${joined(withNumber(request.body))})
end
done = function(summary)
  local e = summary.errors
  io.write(string.format("counted %d %d %d\\n", summary.requests, summary.duration, e.connect + e.read + e.write + e.status + e.timeout))
end
`;
}

/** Quotes text as a Lua string. For keys and simple bodies, JSON escaping is also valid in Lua. */
function literal(text: string): string {
  return JSON.stringify(text);
}

function joined(text: string): string {
  return text.replaceAll("@", '" .. number .. "');
}
