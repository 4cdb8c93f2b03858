import { basename } from "node:path";
import { expect, test } from "vitest";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import { projectsIn } from "./project/project.ts";
import { byRoutes } from "./recorded.ts";

test("the service with the recorded route comes first", async () => {
  const directory = await temporaryFiles({
    "api/requirements.txt": "fastapi",
    "api/main.py": 'app = FastAPI()\n@app.post("/reserve")',
    "web/requirements.txt": "fastapi",
    "web/main.py": 'app = FastAPI()\n@app.post("/orders/{id}/pay")',
  });
  const firstFor = (path: string) =>
    byRoutes(projectsIn(directory), [{ method: "POST", path, headers: {}, body: "" }])[0]?.files.directory ?? "";
  expect(basename(firstFor("/orders/7/pay?now=1"))).toBe("web");
  expect(basename(firstFor("/other"))).toBe("api");
});
