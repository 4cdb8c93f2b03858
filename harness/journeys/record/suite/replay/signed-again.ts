/** Signs the tokens and sessions of a request with another key, and makes them new. Tests often have a key of their own. */
import { createHash, createHmac } from "node:crypto";
import { inflateSync } from "node:zlib";
import { mapValues } from "../../../../core/map-values.ts";
import { orElse } from "../../../../core/or-else.ts";
import type { Row } from "../../../../model/run/store-state.ts";
import { JWT, signedJwt } from "../../../../model/text/jwt.ts";
import type { NamedRequest, SuiteRequest } from "../harvest.ts";

/** Flask's session, or Flask-WTF's token, which begins as a JSON string does. */
const ITSDANGEROUS = /(?<![\w.-])(\.?(?:ey|eJ|I)[\w-]+)\.[\w-]{6}\.[\w-]{27}(?![\w.-])/g;
/** The cookie of express-session and cookie-parser. */
const EXPRESS = /s%3A([\w%-]+)\.[\w%]{43,}/g;
/** The format of the column `session_data` since Django 3.1. */
const DJANGO = /^(\.?)([\w-]+):(\w+):[\w-]{43}$/;
const DJANGO_SALTS = {
  session: "django.contrib.sessions.SessionStoresigner",
  user: "django.contrib.auth.models.AbstractBaseUser.get_session_auth_hash",
};
/** A token that is signed again lives longer than any run. */
const LIFE_SECONDS = 86_400;

export function signedAgain<Request extends NamedRequest & Partial<SuiteRequest>>(
  request: Request,
  key: string,
): Request {
  const seconds = Math.floor(Date.now() / 1000);
  // A text that only looks like a token stays as it is.
  const inText = (text: string): string =>
    text
      .replace(JWT, (token) => orElse(() => jwt(token, key, seconds), token))
      .replace(ITSDANGEROUS, (_, payload) => itsdangerous(payload, key, seconds))
      .replace(EXPRESS, (cookie, id) => orElse(() => expressCookie(id, key), cookie));
  const users = Object.values(request.rows?.tables ?? {}).flatMap((rows) => rows.filter((row) => row["password"]));
  const inCell = (column: string, cell: string): string =>
    column === "session_data" ? orElse(() => djangoSession(cell, key, users) ?? cell, cell) : inText(cell);
  const inRow = (row: Row): Row => mapValues(row, (cell, column) => cell && inCell(column, cell));
  return {
    ...request,
    path: inText(request.path),
    headers: request.headers.map(([name, value]) => [name, inText(value)]),
    body: Buffer.from(inText(Buffer.from(request.body, "base64").toString("latin1")), "latin1").toString("base64"),
    ...(request.rows && {
      rows: { ...request.rows, tables: mapValues(request.rows.tables, (rows) => rows.map(inRow)) },
    }),
    ...(request.addedRows && { addedRows: mapValues(request.addedRows, inRow) }),
  };
}

/** Signs a JWT (RFC 7519) again. A token without an HMAC signature is returned unchanged. */
function jwt(token: string, key: string, seconds: number): string {
  const [head = "", payload = "", signature] = token.split(".");
  const [{ alg }, claims] = [head, payload].map((part) => JSON.parse(Buffer.from(part, "base64url").toString()));
  if (!signature || !/^HS(256|384|512)$/.test(alg)) return token;
  if (typeof claims.exp === "number") claims.exp = Math.max(claims.exp, seconds + LIFE_SECONDS);
  return signedJwt(head, claims, alg.slice(2), key);
}

function itsdangerous(payload: string, key: string, seconds: number): string {
  const derived = payload.startsWith("I")
    ? createHash("sha1").update(`wtf-csrf-tokensigner${key}`).digest()
    : createHmac("sha1", key).update("cookie-session").digest();
  const signed = `${payload}.${Buffer.from(seconds.toString(16), "hex").toString("base64url")}`;
  return `${signed}.${createHmac("sha1", derived).update(signed).digest("base64url")}`;
}

function expressCookie(id: string, key: string): string {
  const signature = createHmac("sha256", key).update(decodeURIComponent(id)).digest("base64").replace(/=+$/, "");
  return `s%3A${id}.${encodeURIComponent(signature)}`;
}

/** The session also holds a signature of its user's password. */
function djangoSession(text: string, key: string, users: readonly Row[]): string | undefined {
  const [, isPacked, payload, time] = DJANGO.exec(text) ?? [];
  if (payload === undefined) return undefined;
  const bytes = Buffer.from(payload, "base64url");
  const session = JSON.parse((isPacked ? inflateSync(bytes) : bytes).toString("latin1"));
  const sign = (salt: string, value: string) =>
    createHmac("sha256", createHash("sha256").update(`${salt}${key}`).digest()).update(value);
  const password = users.find((row) => row["id"] === session._auth_user_id)?.["password"];
  if (password) session._auth_user_hash = sign(DJANGO_SALTS.user, password).digest("hex");
  const signed = `${Buffer.from(JSON.stringify(session), "latin1").toString("base64url")}:${time}`;
  return `${signed}:${sign(DJANGO_SALTS.session, signed).digest("base64url")}`;
}
