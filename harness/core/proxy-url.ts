/** Reads the address of a proxy as curl does. */

/** An HTTPS proxy keeps the default port 443. */
const HTTP_PROXY_PORT = "1080";

/** The scheme and the port are optional. Returns undefined unless it is an HTTP or HTTPS URL. */
export function proxyUrl(text: string): URL | undefined {
  const address = text.replace(/^(?!\w+:\/\/)/, "http://");
  const url = URL.parse(address);
  if (url?.protocol !== "http:") return url?.protocol === "https:" ? url : undefined;
  // The parser drops an explicit port 80, but keeps it under another scheme.
  url.port ||= new URL(address.replace(/^\w+/, "https")).port || HTTP_PROXY_PORT;
  return url;
}
