/** Writes a script that needs only Node.js. All recorded text goes into one JSON value, and never into code or comments. */
import { responseFields } from "../../model/run/script-plan.ts";
import { type ReportedScript, SCRIPT_MARK } from "../reported-script.ts";
import { COUNT, DATABASE } from "./database-client.ts";
import type { ScriptDraft } from "./draft.ts";
import { player, reproduce } from "./runtime.ts";

const HEADER = `${SCRIPT_MARK} It needs only Node.js 20.
// Run it with the URL of a test service, or one URL for each replica. Its requests really take effect.
// With --clean it sends them without the disturbance, and must pass. --rounds=N lowers the number of rounds.
// Exit codes: 1 the harm shows, 0 it does not, 2 the script could not run, 3 the responses cannot tell.`;

const SIGN = `import { createHmac } from "node:crypto";
function sign({ hash, encoding, isKeyEncoded, variable = "SIGNING_SECRET" }, text) {
  const secret = process.env[variable];
  return createHmac(hash, isKeyEncoded ? Buffer.from(secret.replace(/^whsec_/, ""), "base64") : secret).update(text).digest(encoding);
}`;

/** `fetch` has no option for certificates, so they are added to each connection that it opens. */
const CERTIFICATES = `import { readFileSync } from "node:fs";
import tls from "node:tls";
function useCertificates({ SCRIPT_CACERT, SCRIPT_CERT, SCRIPT_KEY, SCRIPT_PASS: passphrase }) {
  const [ca, cert, key = cert] = [SCRIPT_CACERT, SCRIPT_CERT, SCRIPT_KEY].map((file) => (file ? readFileSync(file) : undefined));
  const [{ connect }, own] = [tls, cert?.includes("-----BEGIN") ? { cert, key } : { pfx: cert }];
  if (ca || cert) tls.connect = (options) => connect({ ...options, ...own, ca, passphrase });
}`;

const MAIN = String.raw`const urls = process.argv.slice(2).filter((word) => !/^--(clean|burst|rounds=[1-9]\d*)$/.test(word));
if (process.argv.includes("--burst")) Object.assign(plan, plan.burst);
const [, rounds = plan.rounds] = / --rounds=(\d+)/.exec(process.argv.join(" ")) ?? [];
const steps = process.argv.includes("--clean") ? plan.cleanSteps : plan.steps;
const hidden = (line) => plan.secrets.reduce((text, name) => text.replaceAll(process.env[name] || name, name), line);
const say = (line) => console.log(hidden(line).replace(/\p{C}/gu, " "));
try {
  const unset = plan.secrets.filter((name) => !process.env[name]);
  for (const name of unset) {
    const signed = [...plan.setup, ...plan.requests].find((one) => one.signatures?.some(({ variable }) => variable === name));
    if (signed) say(name + " signs " + signed.method + " " + signed.path);
  }
  if (unset.includes("${DATABASE}")) say("${DATABASE} is the URL of the service's database, or the path of its SQLite file");
  if (!steps) throw new Error("the first step shows this failure, so it has no clean run");
  if (unset.length > 0) throw new Error("set the environment variables " + unset.join(", "));
  if (urls.length < plan.urls || !urls.every((url) => /^https?:\/\/[^/]/.test(url)))
    throw new Error("expected " + plan.urls + " or more URLs as arguments, such as http://127.0.0.1:3000");
  useCertificates(process.env);
  say("Looking for: " + plan.failure + ". At most " + plan.requestsMax + " requests.");
  const play = player(plan, urls, { fieldsOf: responseFields, sign, count });
  const { code, line } = await reproduce(plan, play, checks, { steps, rounds: Math.min(rounds, plan.rounds), say });
  say(line);
  process.exitCode = code;
} catch (error) {
  say("ERROR: " + error.message + (error.cause ? " (" + error.cause.message + ")" : ""));
  if (urls.some((url) => url.startsWith("https:")))
    say("For a private authority, name its file in SCRIPT_CACERT. For a client certificate, set SCRIPT_CERT and SCRIPT_KEY.");
  say("The script needs a running service" + (error.cause ? "." : " with the secrets and seed data of its test."));
  process.exitCode = 2;
}`;

export function scriptOf({ failure, plan, checks }: ScriptDraft): Extract<ReportedScript, { text: string }> {
  const parts = [
    HEADER,
    `const plan = {\n${Object.entries({ failure, ...plan })
      .map(entryText)
      .join("\n")}\n};`,
    `const checks = [${checks.join(", ")}];`,
    SIGN,
    CERTIFICATES,
    plan.queries ? COUNT : "const count = () => [];",
    MAIN,
    reproduce,
    player,
    responseFields,
  ];
  return {
    text: `${parts.join("\n\n")}\n`,
    secrets: [...plan.secrets],
    urls: plan.urls,
    ...(plan.burst && { flags: ["--burst"] }),
  };
}

/** Formats one field of the plan as source code, with each request on its own line. */
function entryText([name, value]: [string, unknown]): string {
  if (!Array.isArray(value) || !value[0]?.method) return `  ${name}: ${json(value)},`;
  return `  ${name}: [\n${value.map((one) => `    ${json(one)},\n`).join("")}  ],`;
}

/** Writes only ASCII, so that no hidden character can disguise the code for a reader. */
function json(value: unknown): string {
  return JSON.stringify(value).replace(/[^ -~]/g, (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, "0")}`);
}
