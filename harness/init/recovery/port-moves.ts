/**
 * Changes to `start` that may move a service from the port where it was seen listening to its assigned port. Each must
 * be tried.
 */

import { distinct, type Written } from "../../http/samples/sample.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { mapIn } from "../../target-file/file-value.ts";
import { withPortInCopy } from "../project/settings/edited-copy.ts";
import { NODE_PORT, PYTHON_PORT } from "../project/settings/hooks.ts";
import { withPortInBuild } from "../project/stacks/go-overlay.ts";

export interface Move {
  /** The name shown to the user, such as `HTTP_ADDR`. */
  readonly title: string;
  /** The complete `start` section with this change applied. */
  readonly start: Written;
}

/** The port variables of common frameworks, for a service whose code shows none. */
const USUAL = {
  ...Object.fromEntries(["SERVER", "HTTP", "APP", "API", "QUARKUS_HTTP", "ROCKET"].map((one) => [`${one}_PORT`, ""])),
  ...Object.fromEntries(["ADDR", "HTTP_ADDR", "LISTEN_ADDR"].map((one) => [one, "127.0.0.1:"])),
  ASPNETCORE_URLS: "http://127.0.0.1:",
};
const VARIABLE = /(?<=["'`{.])[A-Z][A-Z\d_]+\b|^[A-Z][A-Z\d_]+(?==)/g;
const FLAG = /(?<=["'])--[a-z][\w-]*|(?<=flag\.\w+\((?:&[\w.]+, *)?")[\w-]+/g;
const FROM_CODE_MAX = 3;

/** The changes to try, most likely first. `port` is written as in a target file. */
export function portMoves(start: Written, port: string, files: ProjectFiles): readonly Move[] {
  const command = String(start["command"]);
  if (port === "${port}") return [withEnv(start, "HOST", { HOST: "127.0.0.1" }), ...hooked(start, "free", files)];
  if (!/^\d+$/.test(port)) return replaced(start, port);
  const lines = [...files.sources.map(({ text }) => text), files.text(".env.example"), files.text(".env")]
    .flatMap((text) => text.split("\n"))
    .filter((line) => new RegExp(`\\b${port}\\b`).test(line));
  const named = (pattern: RegExp) =>
    lines.flatMap((line) => {
      const [, scheme = ""] = new RegExp(`(http://)[\\w.]+:${port}`).exec(line) ?? [];
      const value = new RegExp(`["'\`=/][\\w.]*:${port}`).test(line) ? `${scheme}127.0.0.1:\${port}` : "${port}";
      return (line.match(pattern) ?? []).map((name) => ({ name, value }));
    });
  const withFlag = ({ name, value }: { name: string; value: string }): Move => {
    const flag = name.replace(/^(?!-)/, "-");
    const separator = /\b(npm|pnpm) (run|start)(?!.* -- )/.test(command) ? " --" : "";
    return { title: flag, start: { ...start, command: `${command}${separator} ${flag} ${value}` } };
  };
  const variables = named(VARIABLE).filter(({ name }) => !String(mapIn(start, ["env"])[name]).includes("${port}"));
  const usual = Object.entries(USUAL).filter(([name]) => !(name in mapIn(start, ["env"])));
  const moves = [
    ...replaced(start, port),
    ...variables.slice(0, FROM_CODE_MAX).map(({ name, value }) => withEnv(start, name, { [name]: value })),
    ...named(FLAG).slice(0, FROM_CODE_MAX).map(withFlag),
    ...hooked(start, port, files),
    // Each variable gets a different port, so that one start shows which of them the service reads.
    withEnv(start, "the usual variables", Object.fromEntries(usual.map(([name, at]) => [name, at + probeOf(name)]))),
    ...moveTo("a copy of the config with ${port}", withPortInCopy(start, port, files)),
    ...moveTo("a build with ${port}", withPortInBuild(start, port, files)),
    withFlag({ name: "--port", value: "${port}" }),
  ];
  return distinct(moves, ({ title }) => title);
}

/** The change that sets only the variable from `USUAL` whose probe port the service used. */
export function provenMove(start: Written, port: string): Move | undefined {
  const [name, at] = Object.entries(USUAL).find(([one]) => probeOf(one) === port) ?? [];
  return name === undefined ? undefined : withEnv(start, name, { [name]: `${at}\${port}` });
}

function moveTo(title: string, start: Written | null): readonly Move[] {
  return start === null ? [] : [{ title, start }];
}

function probeOf(name: string): string {
  return `\${port.try_${name.toLowerCase()}}`;
}

function withEnv(start: Written, title: string, env: Written): Move {
  return { title, start: { ...start, env: { ...mapIn(start, ["env"]), ...env } } };
}

/** Replaces the port where the command or a variable contains it. */
function replaced(start: Written, port: string): readonly Move[] {
  const pattern = new RegExp(`(?<![\\w.])${port.replaceAll(/\W/g, "\\$&")}(?![\\w.])`, "g");
  const moved = (text: unknown) =>
    typeof text === "string" || text === Number(port) ? `${text}`.replace(pattern, () => "${port}") : text;
  const env = Object.entries(mapIn(start, ["env"])).filter(([, value]) => moved(value) !== value);
  const command = moved(start["command"]);
  if (env.length === 0 && command === start["command"]) return [];
  const changed = Object.fromEntries(env.map(([name, value]) => [name, moved(value)]));
  return [withEnv({ ...start, command }, `\${port} instead of ${port}`, changed)];
}

/** Moves the port with a hook that Node.js or Python loads before the service's code. */
function hooked(start: Written, port: string, files: ProjectFiles): readonly Move[] {
  const [env, own] = [mapIn(start, ["env"]), mapIn(start, ["files"])];
  const command = String(start["command"]);
  const withHook = (file: string, text: string, more: Written): readonly Move[] => [
    withEnv({ ...start, files: { ...own, [file]: text.replaceAll("FIXED", port) } }, file, {
      PORT: "${port}",
      ...more,
    }),
  ];
  if (/python|\.py\b|\.venv\//.test(command)) {
    const paths = new Set(["${files}", ...String(env["PYTHONPATH"] ?? "").split(":")].filter(Boolean));
    const text = `${own["sitecustomize.py"] ?? ""}${PYTHON_PORT}`;
    return withHook("sitecustomize.py", text, { PYTHONPATH: [...paths].join(":") });
  }
  if (!/\b(node|np[mx]|pnpm|yarn|tsx)\b/.test(command) && !files.has("package.json")) return [];
  return withHook("port.cjs", NODE_PORT, {
    NODE_OPTIONS: `--require \${files}/port.cjs ${env["NODE_OPTIONS"] ?? ""}`.trim(),
  });
}
