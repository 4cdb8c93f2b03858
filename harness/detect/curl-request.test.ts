import { expect, test } from "vitest";
import { curlRequest } from "./curl-request.ts";

test("a command that a browser copied gives the request, without headers of every client", () => {
  const words = [
    ...["curl", "https://shop.example/orders?channel=web", "-XPOST", "-H", "Authorization: Bearer a:b"],
    ...[
      "-H",
      "Idempotency-Key: abc",
      "-H",
      "Content-Type: application/json",
      "-H",
      "Connection: close",
      "--compressed",
      "--max-time",
      "3",
    ],
    ...["--data-raw", '{"amount":1}'],
  ];
  expect(curlRequest(words)).toEqual({
    origin: "https://shop.example",
    sample: {
      method: "POST",
      path: "/orders?channel=web",
      headers: { authorization: "Bearer a:b", "idempotency-key": "abc", "content-type": "application/json" },
      body: '{"amount":1}',
    },
  });
});

test("data makes it a POST, a user becomes a header, and an address needs no scheme", () => {
  const { sample, origin } = curlRequest(["curl", "-u", "alice:secret", "--data={}", "localhost:3000/orders"]);
  expect(origin).toBe("http://localhost:3000");
  expect(sample).toMatchObject({ method: "POST", headers: { authorization: "Basic YWxpY2U6c2VjcmV0" }, body: "{}" });
});

test("a command in one word is split as a shell does it", () => {
  const { sample } = curlRequest([
    String.raw`curl -sX PATCH "localhost/a" -d $'a=it\'s' --data-urlencode "b=\"x\" & y"`,
  ]);
  expect(sample).toMatchObject({ method: "PATCH", path: "/a", body: "a=it's&b=%22x%22%20%26%20y" });
});

test("without a URL, or with a file to upload, it says what to do", () => {
  expect(() => curlRequest(["curl", "-v"])).toThrow("found no URL");
  expect(() => curlRequest(["curl", "-F", "file=@a", "http://localhost"])).toThrow("expected a JSON body");
});
