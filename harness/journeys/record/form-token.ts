/** Tells whether a request is the form of a browser, which a double click sends twice. Its token shows that. */

import { fieldsOf } from "../../http/actions/request/exact-request.ts";
import { wholeText } from "../../model/run/response-values.ts";
import { CSRF_NAME } from "../../model/text/secret-names.ts";
import { changedRows } from "../play/state/checkpoint.ts";
import { isPage, type JourneyRequest } from "./journey-requests.ts";

/** One long word, which is neither a date nor a path. */
const TOKEN_VALUE = /^(?!\d{4}-\d\d-\d\d|\w+:\/\/)[\w+=-][\w+/=.:|-]{11,}$/;
/** A test may make up its token, so that only the name is left to raise the question. */
const FORM_TOKEN = /(token|nonce|form_?key)\]?$/i;

/** A token under any name comes from a cookie or an earlier response. Unlike an id, it is in no row of the request. */
export function hasFormToken(one: JourneyRequest, all: readonly JourneyRequest[]): boolean {
  const { headers } = one.request;
  if (!/urlencoded|multipart/.test(headers["content-type"] ?? "")) return false;
  const earlier = all.slice(0, all.indexOf(one));
  const isToken = (value: string): boolean => {
    const isIn = (text = ""): boolean => text.includes(value) || text.includes(encodeURIComponent(value));
    const sources = earlier.filter(
      ({ response }) =>
        isIn(wholeText(response.body) ?? response.body.text) || Object.values(response.headers).some(isIn),
    );
    if (sources.some(isPage) && /\d/.test(value)) return true;
    const isStored = changedRows(one.before, one.settled).some(({ after = {} }) =>
      Object.values(after).includes(value),
    );
    return !isStored && (sources.length > 0 || isIn(headers["cookie"]));
  };
  return [...fieldsOf(one.request)].some(
    ([pointer, value]) =>
      FORM_TOKEN.test(pointer) || CSRF_NAME.test(pointer.slice(1)) || (TOKEN_VALUE.test(value) && isToken(value)),
  );
}
