/** Finds the sign-up and login operations in an OpenAPI document. */
import { isMap, parseJson } from "../../core/json.ts";
import type { Written } from "../../http/samples/sample.ts";
import { PASSWORD_FIELD } from "../../model/text/secret-names.ts";
import { bodiesOf } from "./bodies.ts";
import type { Write } from "./operations.ts";

export interface Account {
  readonly user: string;
  readonly email: string;
  readonly password: string;
}

export interface AccountRequest {
  readonly path: string;
  readonly body?: Written;
  readonly form?: Written;
}

const LOGIN = /(log-?in|sign-?in|tokens?|sessions?|authenticate|jwt\/create)\/?$/i;
const SIGN_UP = /(regist\w+|sign-?up|users?|accounts?)\/?$/i;

/** Whether the operation is a login, a sign-up, or similar. These take no key, so `init` does not try them. */
export function isAboutAccounts({ ownPath }: Write): boolean {
  return LOGIN.test(ownPath) || /log-?out|regist|sign-?up|passw|refresh|hook/i.test(ownPath);
}

export function signUpRequest(writes: readonly Write[], account: Account): AccountRequest | undefined {
  const open = writes.filter(({ ownPath }) => /regist|sign/i.test(ownPath));
  return requestAt([...open, ...writes], SIGN_UP, account);
}

export function loginRequest(writes: readonly Write[], account: Account): AccountRequest | undefined {
  return requestAt(writes, LOGIN, account);
}

function requestAt(writes: readonly Write[], pattern: RegExp, account: Account): AccountRequest | undefined {
  for (const write of writes.filter(
    ({ method, path }) => method === "POST" && pattern.test(path) && !path.includes("{"),
  )) {
    const fields = bodiesOf(write).map(parseJson).find(hasPassword);
    if (fields !== undefined)
      return { path: write.path, [write.type?.includes("urlencoded") ? "form" : "body"]: filled(fields, account) };
  }
  return undefined;
}

function hasPassword(fields: unknown): fields is Written {
  return (
    isMap(fields) && Object.entries(fields).some(([name, value]) => PASSWORD_FIELD.test(name) || hasPassword(value))
  );
}

function filled(fields: Written, account: Account): Written {
  const chosen = (name: string, value: unknown): unknown => {
    if (isMap(value)) return filled(value, account);
    if (PASSWORD_FIELD.test(name)) return account.password;
    return /mail/i.test(name) ? account.email : /^(user_?name|user|login|name)$/i.test(name) ? account.user : value;
  };
  return Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, chosen(name, value)]));
}
