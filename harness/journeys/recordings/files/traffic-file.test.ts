import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { strToU8, zipSync } from "fflate";
import { expect, test } from "vitest";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import { ownRequests } from "../own-requests.ts";
import { basic, type Recording } from "../recorded.ts";
import { isTrafficFile, readTraffic } from "./traffic-file.ts";

async function read(files: Record<string, unknown>, given = Object.keys(files)): Promise<Recording> {
  const texts = Object.entries(files).map(([name, one]) => [name, typeof one === "string" ? one : JSON.stringify(one)]);
  const directory = await temporaryFiles(Object.fromEntries(texts));
  const paths = given.map((name) => join(directory, name));
  expect(paths.filter(isTrafficFile)).toEqual(paths);
  return readTraffic(paths);
}

function entry(method: string, url: string, headers = {}, postData?: object, content: object = {}): object {
  const pairs = Object.entries(headers).map(([name, value]) => ({ name, value }));
  return { request: { method, url, headers: pairs, postData }, response: { status: 200, headers: [], content } };
}

test("a HAR file loses its mark, pseudo-headers, preflights, assets, and other hosts, and keeps encoded responses", async () => {
  const headers = { ":authority": "shop.example", "sec-fetch-mode": "cors", Cookie: "a=1; b=2", "X-Tenant": "t1" };
  const entries = [
    entry("GET", "https://shop.example/app.js"),
    entry("GET", "data:image/png;base64,AAAA"),
    entry("OPTIONS", "https://shop.example/orders"),
    ...["a", "b", "c"].map((one) => entry("POST", `https://stats.example/${one}`)),
    entry(
      "POST",
      "https://shop.example/orders?x=1#top",
      headers,
      { mimeType: "application/json", text: '{ "n": 1.0, "t": "${env:HOME}" }' },
      { encoding: "base64", text: btoa('{"id":7}') },
    ),
    entry(
      "POST",
      "https://shop.example/login",
      {},
      { mimeType: "application/x-www-form-urlencoded", params: [{ name: "user", value: "a%40b" }] },
    ),
  ];
  const { requests } = await read({ "export.json": `\ufeff${JSON.stringify({ log: { entries } })}` });
  const own = ownRequests(requests, (path) => path === "/orders");
  expect(own.map(({ host }) => host)).toEqual(own.map(() => "shop.example"));
  expect(own.map(({ request }) => request)).toEqual([
    { method: "POST", path: "/orders?x=1", headers: { "x-tenant": "t1" }, body: '{"n":1.0,"t":"$${env:HOME}"}' },
    { method: "POST", path: "/login", headers: {}, body: '{"user":"a@b"}', isForm: true },
  ]);
  expect(own[0]?.reply?.body).toBe('{"id":7}');
  expect(ownRequests(requests, () => false, "https://stats.example")).toHaveLength(3);
  expect(() => ownRequests(requests, () => false, "x.example")).toThrow("expected one of shop.example, stats.example");
});

/** Returns the files of a HAR recording, as Playwright writes them with `content: "attach"`. */
function attaching(body: string): Record<string, string> {
  const posted = { mimeType: "application/json", text: "", params: [], _file: body };
  const entries = [entry("POST", "http://localhost/orders", { "Content-Length": "7" }, posted, { _file: "b.json" })];
  return { "har.har": JSON.stringify({ log: { entries } }), "a.json": '{"n":1}', "b.json": '{"id":7}' };
}

async function zipped(files: Record<string, string>): Promise<string> {
  const path = join(await temporaryFiles(), "shop.zip");
  await writeFile(path, zipSync(Object.fromEntries(Object.entries(files).map(([name, one]) => [name, strToU8(one)]))));
  return path;
}

test("the bodies of a HAR file may be files beside it, or in its zip archive", async () => {
  const whole = [{ request: { body: '{"n":1}' }, reply: { body: '{"id":7}' }, problem: undefined }];
  expect((await read(attaching("a.json"), ["har.har"])).requests).toMatchObject(whole);
  const archive = await zipped(attaching("a.json"));
  expect(isTrafficFile(archive)).toBe(true);
  expect(readTraffic([archive]).requests).toMatchObject(whole);
  const other = await zipped({ "a.txt": "a" });
  expect(() => readTraffic([other])).toThrow("found 0 HAR files in the archive, expected one");
});

test("a HAR file gets no body from outside its folder and the project", async () => {
  const outside = join(await temporaryFiles({ "a.json": '{"n":1}' }), "a.json");
  expect((await read(attaching(outside), ["har.har"])).requests).toMatchObject([
    { request: { body: "" }, problem: expect.stringContaining("export it with content") },
  ]);
});

test("a request with a CSRF token gets the page that was loaded before the recording, if that is of its host", async () => {
  const posted = (referer: string, name = "X-CSRF-Token") =>
    entry("POST", "http://shop.example/orders", { Referer: referer, [name]: "a1b2c3d4e5" });
  const entries = [
    posted("http://shop.example/cart"),
    posted("http://shop.example/cart"),
    posted("http://other.example/ad"),
    posted("http://shop.example/news", "X-Tenant"),
  ];
  const { requests } = await read({ "a.har": { log: { entries } } });
  expect(requests.map(({ request }) => request.path)).toEqual(["/cart", ...entries.map(() => "/orders")]);
});

test("an .http file may have GraphQL, a script in a file, a variable for the scheme, and a curl line", async () => {
  const mutation = "mutation pay($n: Int) {\n  pay(n: $n) { id }\n}";
  const text = `GRAPHQL {{scheme}}://localhost/graphql

${mutation}

{ "n": 1 }

> scripts/keep.js
###
POST http://localhost/graphql
X-REQUEST-TYPE: GraphQL

${mutation}
###
GRAPHQL ws://localhost/live

subscription { paid }
###
curl -H 'Origin: http://other.example' \\
  http://localhost/refunds \\
  -d '{}'
`;
  const files = { "a.http": text, "scripts/keep.js": 'client.global.set("id", response.body.data.pay.id);' };
  const { requests } = await read(files, ["a.http"]);
  const graphql = (body: object) => ({ method: "POST", path: "/graphql", headers: {}, body: JSON.stringify(body) });
  expect(requests.map(({ request }) => request)).toEqual([
    graphql({ query: mutation, variables: { n: 1 } }),
    graphql({ query: mutation }),
    { method: "POST", path: "/refunds", headers: {}, body: "" },
  ]);
  expect(requests[0]?.captures).toEqual({ id: { value: "/data/pay/id" } });
  expect(requests[2]?.problem).toContain("it is a curl line");
});

test("a collection inherits its auth, takes its environment, and shows what its scripts save", async () => {
  const exec = [
    "const { data } = pm.response.json();",
    'pm.environment.set("order", data.items[0].id);',
    "process.exit(1)",
  ];
  const order = {
    event: [{ listen: "test", script: { exec } }],
    request: {
      method: "POST",
      url: { host: ["{{base}}"], path: ["shops", ":shop", "orders"], variable: [{ key: "shop", value: "s1" }] },
      header: [
        { key: "X-Off", value: "1", disabled: true },
        { key: "X-Id", value: "{{$guid}}" },
      ],
      body: { mode: "raw", raw: '{\r\n "n": {{count}}, // how many\r\n "of": {{order}},\r\n}' },
    },
    response: [
      { code: 400, body: "{}" },
      { code: 201, body: '{"id":1}' },
    ],
  };
  const form = (mode: string, more: object[] = []) => ({
    method: "POST",
    url: "{{base}}/pay/{{order}}",
    body: { mode, [mode]: [{ key: "a", value: "{{count}}" }, ...more] },
  });
  const collection = {
    info: { _postman_id: "1" },
    auth: { type: "bearer", bearer: [{ key: "token", value: "{{token}}" }] },
    variable: [
      { key: "count", value: 1 },
      { key: "order", value: "stale" },
    ],
    item: [
      { item: [order] },
      { auth: { type: "basic", basic: { username: "u", password: "p" } }, item: [{ request: form("urlencoded") }] },
      { request: { ...form("formdata", [{ key: "f", type: "file", src: "a.png" }]), auth: { type: "noauth" } } },
    ],
  };
  const values = [
    { key: "base", value: "http://127.0.0.1:3000/v1" },
    { key: "count", value: "2", type: "secret" },
  ];
  const { requests, secrets } = await read({ "api.json": collection, "local.json": { values } });
  expect(secrets).toEqual(["2"]);
  expect(requests).toMatchObject([
    { host: "localhost:3000", captures: { order: { value: "/data/items/0/id" } }, reply: { status: 201 } },
    {
      request: { path: "/v1/pay/{{order}}", headers: { authorization: basic("u:p") }, body: '{"a":"2"}', isForm: true },
    },
    { isMultipart: true, problem: "it uploads a file, which a target file cannot do" },
  ]);
  expect(requests[0]?.request).toEqual({
    method: "POST",
    path: "/v1/shops/s1/orders",
    headers: { "x-id": expect.stringMatching(/^[\da-f-]{36}$/), authorization: "Bearer {{token}}" },
    body: '{"n":2,"of":"{{order}}"}',
  });
  expect(requests[2]?.request.headers).toEqual({});
});

test("an .http file is read in the forms of VS Code and of JetBrains", async () => {
  const text = `\ufeff@token = {{login.response.body.$.data.token}}
# @name login
POST {{host}}/login HTTP/1.1
Authorization: Basic ann pass

< ./login.json

### An order
POST /orders
    ?draft=false
Host: {{host}}
// a comment
Authorization: Bearer {{token}}

{ "note": "# kept" }

> {%
  client.global.set("order", response.body.id);
%}

<> 2026-01-01T000000.200.json
###
POST {{host}}/files

< ../../../../../../../../etc/passwd
`.replaceAll("\n", "\r\n");
  const environments = { prod: { host: "shop.example" }, dev: { host: "localhost:3000" } };
  const files = { "a.http": text, "login.json": { user: "ann" }, "http-client.env.json": environments };
  const reference = "login.response.body.$.data.token";
  expect((await read(files, ["a.http"])).requests).toMatchObject([
    {
      request: { headers: { authorization: basic("ann:pass") }, body: '{"user":"ann"}' },
      captures: { [reference]: { value: "/data/token" } },
    },
    {
      host: "localhost:3000",
      request: {
        path: "/orders?draft=false",
        headers: { authorization: `Bearer {{${reference}}}` },
        body: '{"note":"# kept"}',
      },
      captures: { order: { value: "/id" } },
    },
    { request: { body: "" }, problem: expect.stringContaining("no text file in the project") },
  ]);
});

test.each([
  ["a.har", "", /a\.har: found an empty file/],
  [
    "a.har",
    '{"log": {\n"token": "s3cret" "x"',
    /a\.har:2: found JSON that is broken or cut off, expected .*: export it again$/,
  ],
  ["a.har", "\u001f\u008b\0\0\0", /found nothing that can be read as text/],
  ["a.har", "PK\u0003\u0004\0\0\0", /found a zip archive that is broken or cut off/],
  ["a.har", { log: { entries: [] } }, /found no request/],
  ["a.har", [1], /found JSON without `log.entries` or `item`/],
  ["a.postman_collection.json", { requests: [] }, /version 1, expected v2\.1: import it into Postman/],
  ["a.postman_environment.json", { values: [{ key: "a" }] }, /only an environment of Postman, expected its collection/],
  ["a.http", "hello", /found no request, expected a line such as POST/],
])("a bad %s gets its cause and its fix (%#)", async (name, content, message) => {
  await expect(read({ [name]: content })).rejects.toThrow(message);
});
