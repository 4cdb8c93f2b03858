import { expect, test } from "vitest";
import { proxyUrl } from "./proxy-url.ts";

test.each([
  ["proxy.test", "http://proxy.test:1080"],
  ["HTTP://me:80@[::1]/", "http://[::1]:1080"],
  ["proxy.test:80", "http://proxy.test"],
  ["proxy.test:443", "http://proxy.test:443"],
  ["https://proxy.test", "https://proxy.test"],
  ["socks5://proxy.test", undefined],
])("the proxy %s is at %s", (text, origin) => {
  expect(proxyUrl(text)?.origin).toBe(origin);
});
