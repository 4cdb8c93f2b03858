/** Describes a response in a few words, for the reason why a route of a suite is not tested. */
import type { TextResponse } from "../../../model/run/suite-requests.ts";
import { excerpt } from "../../../model/target/operation.ts";

/** Such as `400 (code is required)`. The body of a success is left out, because it may hold a token. */
export function responseInWords({ status, headers, body }: TextResponse, isRefusal = status >= 400): string {
  if (headers["location"]) return `${status} to ${headers["location"].replace(/\?.*/s, "")}`;
  const words = (/^\s*</.test(body) ? (/<title>([^<]*)/i.exec(body)?.[1] ?? "") : body).replace(/\s+/g, " ").trim();
  return isRefusal && words !== "" ? `${status} (${excerpt(words)})` : String(status);
}
