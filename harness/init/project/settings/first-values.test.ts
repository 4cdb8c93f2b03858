import { createPublicKey, generateKeyPairSync } from "node:crypto";
import { expect, test } from "vitest";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import { projectAt, startOf } from "../project.ts";
import { madeUpValue } from "./env-values.ts";

const GO = { "go.mod": "module shop", "main.go": "package main\nfunc main() { http.ListenAndServe() }\n" };

async function variablesOf(files: Record<string, string>, folder = "") {
  const project = projectAt((await temporaryFiles(files)) + folder);
  const { variables } = startOf(project, project.stack ?? expect.unreachable(), []);
  return Object.fromEntries(variables.map(({ name, value }) => [name, value]));
}

test.each([
  ["pkcs1", () => generateKeyPairSync("rsa", { modulusLength: 1024 })],
  ["sec1", () => generateKeyPairSync("ec", { namedCurve: "secp384r1" })],
  ["pkcs8", () => generateKeyPairSync("ed25519")],
] as const)("a key pair in %s gets another pair of the same form", (type, generate) => {
  const { privateKey, publicKey } = generate();
  const given = String(privateKey.export({ type, format: "pem" }));
  const made = madeUpValue("PRIVATE_KEY", given.replaceAll("\n", "\\n"));
  const encoded = madeUpValue("PUBLIC_KEY", btoa(String(publicKey.export({ type: "spki", format: "pem" }))));
  expect(made.split("\n")[0]).toBe(given.split("\n")[0]);
  expect(createPublicKey(made).asymmetricKeyType).toBe(publicKey.asymmetricKeyType);
  expect([publicKey, createPublicKey(atob(encoded))].map((one) => one.equals(createPublicKey(made)))).toEqual([
    false,
    true,
  ]);
});

test("a made-up value keeps the colon of a port, the unit of a time, and the length of a cipher's key", async () => {
  const env = `LISTENING_PORT=":8080"\nGRPC_PORT=:9090\nRPC_BIND=:7000\nGRACE=1h30m\nAES_KEY=${"x!".repeat(8)}`;
  expect(await variablesOf({ ...GO, ".env": env })).toMatchObject({
    LISTENING_PORT: ":${port}",
    GRPC_PORT: ":${port.grpc}",
    RPC_BIND: ":${sharedPort.rpcbind}",
    GRACE: "1h",
    AES_KEY: expect.stringMatching(/^[^!]{16}$/),
  });
});

test.each([
  ["127.0.0.1", ["${dependency.smtp.host}", "${dependency.smtp.port}"]],
  ["", [undefined, undefined]],
])("a mail server with the default host %j gets %j", async (host, expected) => {
  const code = `app = FastAPI()\nsend(os.getenv("MAIL_SERVER", "${host}"), int(os.getenv("MAIL_PORT", 1025)))`;
  const { MAIL_SERVER, MAIL_PORT } = await variablesOf({ "requirements.txt": "fastapi", "main.py": code });
  expect([MAIL_SERVER, MAIL_PORT]).toEqual(expected);
});

test("the optional webhooks and providers in the tags of a Go struct stay off", async () => {
  const needed = ["SHOP_DATABASE_URL", "SHOP_BANK_URL", "SHOP_BANK_API_KEY", "SHOP_JWT_SECRET"];
  const optional = ["SHOP_WEBHOOK_URL", "SHOP_SEARCH_URL", "SHOP_SEARCH_KEY", "SHOP_AWS_SECRET_ACCESS_KEY"];
  const fields = [...needed, ...optional].map((name) => `\tValue string \`envconfig:"${name}"\``).join("\n");
  const names = Object.keys(await variablesOf({ ...GO, "config.go": fields, "search.go": 'if c.Search.URL != "" {' }));
  expect(names.filter((name) => name.startsWith("SHOP_"))).toEqual(needed);
});

test("each placeholder of Spring without a default has a value of its type before the first start", async () => {
  const properties = [
    "shop.name=${SHOP_TITLE}",
    "shop.strict=${STRICT}",
    "shop.color=${COLOUR:red}",
    "shop.home=${user.home}",
    "server.port=${OWN_NUMBER}",
  ];
  const variables = await variablesOf({
    "pom.xml": "<artifactId>spring-boot-starter-web</artifactId>",
    "src/main/resources/application.properties": properties.join("\n"),
    "src/main/java/App.java":
      '@SpringBootApplication class App {\n@Value("${shop.vat-rate}")\nprivate int rate;\nprivate boolean strict; }',
  });
  expect(variables).toMatchObject({ SHOP_TITLE: "idemproof", STRICT: "false", SHOP_VAT_RATE: "10" });
  expect(["COLOUR", "USER_HOME", "OWN_NUMBER"].filter((name) => name in variables)).toEqual([]);
});

test.each([".env", ".env.example"])(
  "the booleans and choices of %s stay, whatever their names suggest",
  async (file) => {
    const kept = {
      DEBUG_DATABASE: "False",
      TRUST_FORWARDED_HOST: "true",
      DB_MAX_CONN: "10",
      DB_SCHEMA_NAME: "public",
      MAIL_TRANSPORT: "smtp",
      AUTH_ALLOWED_METHODS: "user-id-only, username-password",
      CACHE_BACKEND: "django.core.cache.backends.locmem.LocMemCache",
      FUNDING: "FakeWallet",
    };
    const lines = Object.entries(kept).map((pair) => pair.join("="));
    expect(await variablesOf({ ...GO, "wallets.go": 'case "FakeWallet":', [file]: lines.join("\n") })).toMatchObject(
      kept,
    );
  },
);

test("secrets and addresses are replaced, even if the code spells them out", async () => {
  const values = {
    AUTH_SECRET: "mineMine",
    PARTNER_AUTH: "mineToo",
    SEARCH_BACKEND: "mine.com",
    TENANT: "mine4f9a8c7b6d5e4f3a",
  };
  const lines = [...Object.entries(values).map((pair) => pair.join("=")), "OWNER=mineAlone"];
  const variables = await variablesOf({ ...GO, "a.go": JSON.stringify(values), ".env": lines.join("\n") });
  expect(Object.keys(variables)).toEqual(expect.arrayContaining([...Object.keys(values), "OWNER"]));
  expect(JSON.stringify(variables)).not.toContain("mine");
});

test("a variable that the code reads as a boolean gets no database", async () => {
  const code = "app = FastAPI()\nclass Settings(BaseSettings):\n    debug_database: bool = False\n";
  expect(await variablesOf({ "requirements.txt": "fastapi", "main.py": code })).not.toHaveProperty("DEBUG_DATABASE");
});

test("inherited settings are read, so their defaults need no made-up value", async () => {
  const code = `app = FastAPI()
class Wallet(BaseModel):
    macaroon: str | None = None
class Store(BaseModel):
    database_url: str
class Settings(
    Wallet, Store, BaseSettings
):
    pass
connect(settings.database_url)`;
  const sample = "MACAROON=/home/bob/wallet/admin.macaroon";
  const variables = await variablesOf({ "requirements.txt": "fastapi", "main.py": code, ".env.example": sample });
  expect(["DATABASE_URL", "MACAROON"].filter((name) => name in variables)).toEqual(["DATABASE_URL"]);
});

test("a sample at the repository's root gives the variables that this service names", async () => {
  const files = {
    ".git/HEAD": "",
    ".env.example": "SHOP_PLAN=SelfHosted\nREGION=eu\nOTHER_URL=http://other",
    "api/.env.example": "REGION=us",
    "api/go.mod": GO["go.mod"],
    "api/main.go": `${GO["main.go"]}need("SHOP_PLAN", "REGION")`,
  };
  const { SHOP_PLAN, REGION, OTHER_URL } = await variablesOf(files, "/api");
  expect([SHOP_PLAN, REGION, OTHER_URL]).toEqual(["SelfHosted", "us", undefined]);
});
