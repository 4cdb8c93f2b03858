import { randomBytes } from "node:crypto";
import { expect, test } from "vitest";
import { bodyFieldsOf } from "../../http/actions/request/body-fields.ts";
import {
  allTextsOf,
  bodyTextOf,
  exactRequest,
  fieldsOf,
  withReplaced,
} from "../../http/actions/request/exact-request.ts";
import { unreadBodies } from "../../http/actions/request/request-content.ts";
import type { HttpRequest } from "../../model/target/operation.ts";

const post = (type: string, body: string | Buffer) =>
  exactRequest("POST", "/", [["content-type", type]], Buffer.from(body));
const sent = ({ exact }: HttpRequest): Buffer => Buffer.from(exact?.body ?? []);
const setting = (request: HttpRequest, field: string, value: unknown) =>
  bodyFieldsOf(request)
    .find(({ name }) => name === field)
    ?.set(value) ?? expect.unreachable();

test("the fields around the file of a large form are read and replaced, and the file keeps its bytes", () => {
  const file = randomBytes(3_000_000);
  const form = (key: string) =>
    Buffer.concat([
      Buffer.from('--b\r\nContent-Disposition: form-data; name="scan"; filename="a.png"\r\n\r\n'),
      file,
      Buffer.from(`\r\n--b\r\nContent-Disposition: form-data; name="request_id"\r\n\r\n${key}\r\n--b--\r\n`),
    ]);
  const request = post("multipart/form-data; boundary=b", form("key-1"));
  expect(bodyTextOf(request).length).toBeLessThan(10_000);
  expect(Object.fromEntries(fieldsOf(request))).toEqual({ "/scan": "a.png", "/request_id": "key-1" });
  const other = withReplaced(request, "key-1", "longer-key-2");
  expect(sent(other).equals(form("longer-key-2"))).toBe(true);
  expect(other.exact?.headers.at(-1)).toBe(String(sent(other).length));
});

test.each(["x", "é", '"', "\\", "😀", "\u0001"])(
  "a large JSON document with a long text of %j changes in one field only",
  (character) => {
    const rows = Array.from({ length: 30_000 }, (_, id) => ({ id, owner: "ann-1", tags: ["a,]"] }));
    const document = { file: character.repeat(300_000), rows, request_id: "key-1" };
    const request = post("application/json", JSON.stringify(document));
    expect(fieldsOf(request).size).toBeLessThan(1_000);
    expect(fieldsOf(request).get("/request_id")).toBe("key-1");
    const isSentAs = (one: HttpRequest, text: string): boolean => String(sent(one)) === text;
    expect(isSentAs(setting(request, "request_id", "k"), JSON.stringify({ ...document, request_id: "k" }))).toBe(true);
    const longer = setting(request, "file", `${fieldsOf(request).get("/file")}!`);
    expect(isSentAs(longer, JSON.stringify({ ...document, file: `${document.file}!` }))).toBe(true);
    expect(isSentAs(withReplaced(request, "ann-1", "bob"), JSON.stringify(document).replaceAll("ann-1", "bob"))).toBe(
      true,
    );
  },
);

test("a long value of a form keeps its bytes when another field changes", () => {
  const form = (amount: string) => String(new URLSearchParams({ file: "é +/".repeat(200_000), amount }));
  const other = setting(post("application/x-www-form-urlencoded", form("5")), "amount", 6);
  expect(String(sent(other)) === form("6")).toBe(true);
});

test("all of a large text is searched, and none of a large binary file but its ends", async () => {
  const textsOf = async (body: string | Buffer) => {
    const texts: string[] = [];
    for await (const text of allTextsOf(post("text/plain", body))) texts.push(text);
    return texts;
  };
  const lines = "a line\n".repeat(200_000);
  expect(
    (await textsOf(`${lines}password=hunter22\n${lines}`)).some((text) => text.includes("password=hunter22")),
  ).toBe(true);
  expect(await textsOf(Buffer.alloc(3_000_000))).toHaveLength(1);
});

test("a body with too many fields is named", () => {
  const listOf = (member: unknown) => Array.from({ length: 150 }, () => member);
  const request = post("application/json", JSON.stringify(listOf(listOf(listOf(1)))));
  expect(unreadBodies([{ route: "POST /grid", request }])).toEqual([
    expect.stringContaining("POST /grid has too many fields"),
  ]);
});
