import { createHmac } from "node:crypto";
import { expect, test } from "vitest";
import { ScriptValues } from "./script-values.ts";

function sent(path: string, body: string, headers = {}, text = "", responseHeaders = {}) {
  const response = { kind: "responded", status: 200, headers: responseHeaders, body: { text, bytes: 0 } } as const;
  const route = `POST ${path.replace("1", ":id")}`;
  return { route, key: undefined, response, request: { method: "POST", path, headers, body } };
}

const newValues = () =>
  new ScriptValues({
    isSecret: (text) => text.startsWith("secret"),
    isNew: () => false,
    signingKeys: ["other", "whsec"],
  });

test("equal short ids are linked by their names, and an equal amount stays", () => {
  const values = newValues();
  const [user, cart] = ["/users", "/carts"].map((path) => values.ofSetup(sent(path, "", {}, '{"id":1}')));
  expect(values.of(sent("/carts/1/pay", '{"userId":1,"amount":1}'))).toMatchObject({
    path: "/carts/{{saved1}}/pay",
    body: '{"userId":{{saved2}},"amount":1}',
  });
  expect([user?.saves, cart?.saves]).toEqual([{ saved2: "/id" }, { saved1: "/id" }]);
});

test("a form takes its session and its token from the page before it", () => {
  const values = newValues();
  const html = '<input type="hidden" name="_csrf" value="secret-a">';
  const page = values.ofSetup(sent("/form", "", {}, html, { "set-cookie": "sid=secret-b; Path=/" }));
  values.of(
    sent("/pay", "_csrf=secret-a", { "content-type": "application/x-www-form-urlencoded", cookie: "sid=secret-b" }),
  );
  expect([Object.values(page.saves ?? {}), values.secrets]).toEqual([["input/_csrf", "cookie/sid"], []]);
});

test("a webhook is signed again, with a new time", () => {
  const signature = createHmac("sha256", "whsec").update("1700000000.{}").digest("hex");
  expect(newValues().of(sent("/hook", "{}", { "stripe-signature": `t=1700000000,v1=${signature}` }))).toMatchObject({
    headers: { "stripe-signature": "t={{now}},v1={{signature}}" },
    hmac: { hash: "sha256", prefix: "{{now}}.", encoding: "hex" },
  });
});
