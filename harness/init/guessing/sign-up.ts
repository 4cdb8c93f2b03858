/** A service that `init` starts has no users. If anybody may sign up, `init` does so, and proposes the same for each run. */
import { shellWord } from "../../core/shell-word.ts";
import { leavesIn, nameAt, ranked, type Written } from "../../detect/sample.ts";
import { TEST_PASSWORD } from "../../detect/test-values.ts";
import { sendCounted, type Traffic } from "../../detect/traffic.ts";
import type { HttpRequest } from "../../model/target/operation.ts";
import { type AccountRequest, loginRequest, signUpRequest } from "../openapi/accounts.ts";
import type { Write } from "../openapi/operations.ts";

export interface SignedUp {
  /** For `start.seed`. */
  readonly seed: string;
  readonly callers: Written;
}

/** The second one lets a run check that callers do not share keys. */
const USERS = ["alice", "bob"];
const TOKEN = /^(access_?token|token|jwt|access|auth_?token|id_?token)$/i;

/** Null: the service has no such operations, or refuses them. */
export async function signedUp(traffic: Traffic, writes: readonly Write[]): Promise<SignedUp | null> {
  const commands: string[] = [];
  const callers: Record<string, Written> = {};
  for (const user of USERS) {
    const account = { user, email: `${user}@example.com`, password: TEST_PASSWORD };
    const signUp = signUpRequest(writes, account);
    if (signUp === undefined || (await send(traffic, signUp)) === null) return null;
    // Many services want the e-mail address as the name.
    const logins = [account, { ...account, user: account.email }].flatMap((one) => loginRequest(writes, one) ?? []);
    const login = await workingLogin(traffic, logins);
    if (login === null) return null;
    const { type, text } = contentOf(signUp);
    commands.push(signUpCommand({ path: signUp.path, headers: { "content-type": type }, body: text }));
    callers[user] = { login };
  }
  return { seed: commands.join(" &&\n"), callers };
}

/** A POST as a line of `start.seed`. */
export function signUpCommand({ path, headers, body }: Omit<HttpRequest, "method">): string {
  const options = Object.entries(headers).flatMap(([name, value]) => ["-H", shellWord(`${name}: ${value}`)]);
  return `curl -fsS http://127.0.0.1:\${port}${shellWord(path)} ${options.join(" ")} -d ${shellWord(body)}`;
}

async function workingLogin(traffic: Traffic, requests: readonly AccountRequest[]): Promise<Written | null> {
  for (const request of requests) {
    const tokens = leavesIn((await send(traffic, request)) ?? "").filter(({ pointer }) => TOKEN.test(nameAt(pointer)));
    const [token] = ranked(tokens, ({ pointer }) => Number(/refresh/i.test(pointer)));
    if (token !== undefined) return { request, ...(token.pointer !== "/access_token" && { token: token.pointer }) };
  }
  return null;
}

/** The body of a success. */
async function send(traffic: Traffic, request: AccountRequest): Promise<string | null> {
  const { type, text } = contentOf(request);
  const outcome = await sendCounted(traffic, {
    method: "POST",
    path: request.path,
    headers: { "content-type": type },
    body: text,
  });
  return outcome.kind === "responded" && outcome.status < 300 ? outcome.body.text : null;
}

function contentOf({ body, form }: AccountRequest): { readonly type: string; readonly text: string } {
  if (form === undefined) return { type: "application/json", text: JSON.stringify(body) };
  const fields = Object.entries(form).map(([name, value]): [string, string] => [name, String(value)]);
  return { type: "application/x-www-form-urlencoded", text: new URLSearchParams(fields).toString() };
}
