import { createHmac } from "node:crypto";
import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { TEST_USER_ID } from "../../http/samples/test-values.ts";
import { projectAt } from "../project/project.ts";
import { ownTokens } from "./own-token.ts";

const FILES = {
  "package.json": JSON.stringify({ dependencies: { express: "5", jsonwebtoken: "9" } }),
  "server.js": "jwt.verify(token, process.env.JWT_SECRET ?? 'dev')",
};

test("a token is signed with the secret that the service gets", async () => {
  const [token] = ownTokens(projectAt(await temporaryFiles(FILES)), {}, []);
  const [head, claims = "", signature] = token?.value.replace("Bearer ", "").split(".") ?? [];
  const secret = String(token?.env["JWT_SECRET"]);
  expect(signature).toBe(createHmac("sha256", secret).update(`${head}.${claims}`).digest("base64url"));
  expect(JSON.parse(Buffer.from(claims, "base64url").toString())).toMatchObject({ sub: TEST_USER_ID });
});

test("a secret that the user gave signs no token, and is not replaced", async () => {
  expect(ownTokens(projectAt(await temporaryFiles(FILES)), { JWT_SECRET: "mine" }, [])).toEqual([]);
});
