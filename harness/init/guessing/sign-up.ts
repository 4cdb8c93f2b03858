/**
 * A service that `init` starts has no users. If sign-up is open, `init` registers users, and proposes a seed that does
 * the same in each run.
 */
import { shellWord } from "../../core/shell-word.ts";
import { leavesIn, nameAt, ranked, type Written } from "../../http/samples/sample.ts";
import { TEST_PASSWORD } from "../../http/samples/test-values.ts";
import { sendCounted, type Traffic } from "../../http/traffic.ts";
import { type Recorded, recorded } from "../../journeys/recordings/recorded.ts";
import type { HttpRequest } from "../../model/target/operation.ts";
import { formText } from "../../model/target/payload-form.ts";
import type { ProjectFiles } from "../../service/source/project-files.ts";
import { routesIn } from "../../service/source/routes.ts";
import { type AccountRequest, loginRequest, signUpRequest } from "../openapi/accounts.ts";
import { type Write, writesOf } from "../openapi/operations.ts";
import { documentOf } from "./route-document.ts";

export interface SignedUp {
  /** The value of `start.seed`. */
  readonly seed: string;
  readonly callers: Written;
}

/** The second user lets a run check that callers do not share keys. */
const USERS = ["alice", "bob"] as const;
const TOKEN = /^(access_?token|token|jwt|access|auth_?token|id_?token)$/i;

/** Returns null if the service has no routes for sign-up and login, or refuses the requests. */
export async function signedUp(traffic: Traffic, writes: readonly Write[]): Promise<SignedUp | null> {
  const commands: string[] = [];
  const callers: Record<string, Written> = {};
  for (const user of USERS) {
    const { signUp, logins } = accountRequests(writes, user);
    if (signUp === undefined || (await send(traffic, signUp)) === null) return null;
    const login = await workingLogin(traffic, logins);
    if (login === null) return null;
    commands.push(signUpCommand(httpRequestOf(signUp)));
    callers[user] = { login };
  }
  return { seed: commands.join(" &&\n"), callers };
}

/**
 * Builds sign-up and login requests from the service's routes, because a browser recording often begins after them.
 * `served` is the service's OpenAPI document, if it has one.
 */
export function signUpsIn(files: ProjectFiles, served: Written | undefined): readonly Recorded[] {
  const writes = [served ?? {}, documentOf(files, routesIn(files))].flatMap((root) => writesOf(root));
  const { signUp, logins } = accountRequests(writes, USERS[0]);
  const requests = signUp === undefined ? [] : [signUp, ...logins].map(httpRequestOf);
  return requests.map(({ method, path, body }) => recorded({ method, url: path, headers: [], body }));
}

/** Formats a POST as a curl command for `start.seed`. */
export function signUpCommand({ path, headers, body }: Omit<HttpRequest, "method">): string {
  const options = Object.entries(headers).flatMap(([name, value]) => ["-H", shellWord(`${name}: ${value}`)]);
  return `curl -fsS http://127.0.0.1:\${port}${shellWord(path)} ${options.join(" ")} -d ${shellWord(body)}`;
}

function accountRequests(writes: readonly Write[], user: string) {
  const account = { user, email: `${user}@example.com`, password: TEST_PASSWORD };
  // Many services expect the e-mail address as the user name.
  const logins = [account, { ...account, user: account.email }].flatMap((one) => loginRequest(writes, one) ?? []);
  return { signUp: signUpRequest(writes, account), logins };
}

async function workingLogin(traffic: Traffic, requests: readonly AccountRequest[]): Promise<Written | null> {
  for (const request of requests) {
    const tokens = leavesIn((await send(traffic, request)) ?? "").filter(({ pointer }) => TOKEN.test(nameAt(pointer)));
    const [token] = ranked(tokens, ({ pointer }) => Number(/refresh/i.test(pointer)));
    if (token !== undefined) return { request, ...(token.pointer !== "/access_token" && { token: token.pointer }) };
  }
  return null;
}

/** Returns the body of a successful response, or null. */
async function send(traffic: Traffic, request: AccountRequest): Promise<string | null> {
  const outcome = await sendCounted(traffic, httpRequestOf(request));
  return outcome.kind === "responded" && outcome.status < 300 ? outcome.body.text : null;
}

function httpRequestOf({ path, body, form }: AccountRequest): HttpRequest {
  const type = form ? "application/x-www-form-urlencoded" : "application/json";
  const text = form ? formText(JSON.stringify(form)) : JSON.stringify(body);
  return { method: "POST", path, headers: { "content-type": type }, body: text };
}
