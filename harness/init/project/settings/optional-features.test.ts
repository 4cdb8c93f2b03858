import { expect, test } from "vitest";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import { projectAt, startOf } from "../project.ts";

const MANIFESTS = {
  "server.js": { "package.json": '{ "dependencies": { "express": "5" } }' },
  "main.py": { "requirements.txt": "fastapi" },
  "main.go": { "go.mod": "module shop" },
};
const HEADS = {
  "server.js": "",
  "main.py": "app = FastAPI()\n",
  "main.go": "package main\nfunc main() { http.ListenAndServe() }\n",
};

test.each<[boolean, keyof typeof MANIFESTS, string, string?]>([
  [false, "server.js", "if (process.env.HOOK_URL) await fetch(process.env.HOOK_URL);"],
  [false, "server.js", "const url = process.env.HOOK_URL;\nif (!url) return;", "HOOK_URL="],
  [false, "server.js", 'const url = process.env.HOOK_URL ?? "";', "HOOK_URL="],
  [false, "server.js", "fetch(process.env.HOOK_URL?.trim() || own);"],
  [false, "main.py", 'post(os.environ.get("HOOK_URL").strip() or own)'],
  [false, "server.js", "parseBool(\n  process.env.HOOK_URL,\n  false,\n);"],
  [true, "server.js", 'const USUAL = "https://hooks.example";\nfetch(process.env.HOOK_URL?.trim() || USUAL);'],
  [true, "server.js", 'process.env.HOOK_URL ||= "https://hooks.example";'],
  [false, "main.go", 'URL string `json:"url" envconfig:"HOOK_URL"`'],
  [true, "main.go", 'URL string `env:"HOOK_URL,required"`'],
  [true, "main.go", 'URL string `env:"HOOK_URL"`\nif c.Hook.URL == "" {\n log.Fatal("no")\n}'],
  [false, "server.js", "HOOK_URL: z\n  .string()\n  .optional(),"],
  [false, "main.py", 'hook = os.getenv("HOOK_URL")\nif hook:\n    post(hook)'],
  [false, "main.go", 'c := Config{HookURL: os.Getenv("HOOK_URL")}\nif c.HookURL != "" {\n send()\n}'],
  [true, "main.go", 'r, err := post("POST", os.Getenv("HOOK_URL"))\nif !errors.Is(err, a) {\n}'],
  [true, "server.js", "const sent = await fetch(process.env.HOOK_URL);\nif (!sent.ok) return;"],
  [false, "server.js", "const hook = process.env.HOOK_URL ? sender() : null;"],
  [true, "server.js", "await fetch(process.env.HOOK_URL);", "HOOK_URL="],
  [true, "server.js", 'const url = process.env.HOOK_URL ?? "";\nif (!url) {\n throw new Error("no");\n}', "HOOK_URL="],
  [true, "server.js", "if (process.env.HOOK_URL) send();", "HOOK_URL=http://localhost:9000"],
  [true, "main.go", 'url := os.Getenv("HOOK_URL")\nif url == "" {\n log.Fatal("no")\n}'],
])(
  "an address gets a mock only if the project needs or sets it: %s for %s with %j",
  async (isSet, path, code, sample = "") => {
    const project = projectAt(
      await temporaryFiles({ ...MANIFESTS[path], [path]: HEADS[path] + code, ".env.example": sample }),
    );
    const { variables = [] } = project.stack ? startOf(project, project.stack, []) : expect.unreachable();
    expect(variables.some(({ name }) => name === "HOOK_URL")).toBe(isSet);
  },
);

test("neither a boolean nor the service's own public address is offered a mock", async () => {
  const code = 'parseBool(env.PLAIN_URL);\nshow(env.SHOP_HTTP_PUBLIC_URL || "http://localhost:3000");';
  const project = projectAt(await temporaryFiles({ ...MANIFESTS["server.js"], "server.js": code }));
  expect(JSON.stringify(startOf(project, project.stack ?? expect.unreachable(), []))).not.toContain("${dependency.");
});
