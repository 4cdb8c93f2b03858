import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { withoutCredentials } from "./credentials.ts";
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
  expect(() => curlRequest(["curl", "-F", "file=@a", "http://localhost"])).toThrow("found an upload in --form file");
});

const read = (command: string) => curlRequest([command]);

test.each([
  ["curl -so /dev/null localhost/a -d a=1", { path: "/a", body: "a=1" }],
  ["curl --limit-rate 1k localhost/a --url-query 'b=x y' -d a=1 | jq .id", { path: "/a?b=x%20y" }],
  ["curl -G localhost/a -d a=1", { method: "GET", path: "/a?a=1", body: "" }],
  ["curl -XPUT 'localhost/a/${key}'", { path: "/a/${key}" }],
  ["\ufeff# pay\r\n$ curl localhost/a \\ \r\n -d a=1\r\n", { body: "a=1" }],
  [String.raw`curl localhost -d $'a=\u0021\041\x21\303\274\\u0021'`, { body: String.raw`a=!!!ü\u0021` }],
  ['curl localhost -H "X-A: $A $a \\$B"', { headers: { "x-a": "${env:A} $a $B" } }],
  [
    "curl localhost -A shop -e http://a/ -H 'Host: a.test' -H 'X-Empty;'",
    { headers: { "user-agent": "shop", referer: "http://a/", host: "a.test", "x-empty": "" } },
  ],
  [
    'curl ^"http://localhost/a?b=1^&c=2^" ^\r\n  --data-raw ^"^{^\\^"a^\\^":1^}^"',
    { path: "/a?b=1&c=2", body: '{"a":1}' },
  ],
])("%j is read as curl reads it", (command, sample) => {
  expect(read(command)).toMatchObject({ origin: "http://localhost", sample });
});

test("headers and cookies come from files, and only the cookies of this host", async () => {
  const folder = await mkdtemp(join(tmpdir(), "idemproof-curl-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const cookie = (host: string, name: string) => `${host}\tFALSE\t/\tFALSE\t0\t${name}\t1\n`;
  await writeFile(join(folder, "jar"), cookie("#HttpOnly_localhost", "own") + cookie("shop.example", "other"));
  await writeFile(join(folder, "headers"), "A: 1\r\nB: 2\r\n");
  const { sample } = curlRequest(["curl", "localhost", "-b", join(folder, "jar"), "-H", `@${join(folder, "headers")}`]);
  expect(sample.headers).toEqual({ cookie: "own=1", a: "1", b: "2" });
});

test.each([
  ["curl localhost -F a=b -d c=d", "both --form and --data"],
  ["curl localhost -H 'Authorization: a' -H 'Authorization: b'", "two values of the header authorization"],
  ["curl localhost --resolve a:80:127.0.0.1", "--resolve"],
  ["curl localhost -d '{", "an open '"],
  ["curl localhost -H \u201ca: b\u201d", "typographic quotes"],
  ["curl localhost -H a: b", "one URL"],
])("%j is refused, and not read as another request", (command, words) => {
  expect(() => read(command)).toThrow(words);
});

test("a type that only begins like JSON is kept", () => {
  const { sample } = read("curl localhost -H 'content-type: application/json-patch+json' -d '[]'");
  expect(sample.headers).toEqual({ "content-type": "application/json-patch+json" });
});

test("credentials move into the environment, under the name that it has for them already", () => {
  const { sample, moved } = withoutCredentials(
    read(
      `curl 'localhost/a?api_key=in-query' -H 'authorization: Bearer known' -b s=in-cookie -H 'idempotency-key: abcd' -d 'password=in+form&token=tok_visa'`,
    ).sample,
    { SHOP_TOKEN: "known", IDEMPROOF_AUTH_COOKIE: "another" },
  );
  expect(sample).toMatchObject({
    path: "/a?api_key=${env:IDEMPROOF_AUTH_API_KEY}",
    headers: {
      authorization: "Bearer ${env:SHOP_TOKEN}",
      cookie: "${env:IDEMPROOF_AUTH_COOKIE_2}",
      "idempotency-key": "abcd",
    },
    body: "password=${env:IDEMPROOF_AUTH_PASSWORD}&token=tok_visa",
  });
  expect(moved.map(({ value }) => value)).toEqual(["s=in-cookie", "in-query", "in form"]);
});

test("a repeated header keeps each value", () => {
  const { sample } = curlRequest(["curl localhost -H 'X-Tag: a' -H 'x-tag: b' -H 'Cookie: a=1' -H 'Cookie: b=2'"]);
  expect(sample.headers).toEqual({ "x-tag": "a, b", cookie: "a=1; b=2" });
});

test("-F gives a multipart form that a parser reads", async () => {
  const { sample } = curlRequest([
    `curl localhost -F a=1 -F 'a="x;y"' -F 'b={};type=application/json' --form-string c=@d`,
  ]);
  const { method, headers, body } = sample;
  const form = await new Request("http://localhost", { method, headers, body }).formData();
  expect([...form].map((pair) => pair.join("="))).toEqual(["a=1", "a=x;y", "b={}", "c=@d"]);
});

test.each([
  `-d '{"to":"postgres://shop:Zq7Lw2Xv9Kp4Hn6T@db.test"}'`,
  "--data-urlencode 'file=https://a.test/a?b=1&sig=Zq7Lw2Xv9Kp4Hn6T'",
  "-F password=Zq7Lw2Xv9Kp4Hn6T",
  "--url-query sessionid=Zq7Lw2Xv9Kp4Hn6T",
  "-e https://a.test/?access_token=Zq7Lw2Xv9Kp4Hn6T",
])("the secret in %s moves into a variable", (option) => {
  const { sample, moved } = withoutCredentials(curlRequest([`curl localhost ${option}`]).sample, {});
  expect(JSON.stringify(sample)).not.toContain("Zq7");
  expect(moved.map(({ value }) => value)).toEqual(["Zq7Lw2Xv9Kp4Hn6T"]);
});
