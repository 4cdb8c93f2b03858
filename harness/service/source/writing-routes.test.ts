import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { ProjectFiles } from "./project-files.ts";
import { writingRoutesIn } from "./writing-routes.ts";

test("the search finds each declared route with its line, and calls to other services are no routes", async () => {
  const directory = await temporaryFiles({
    "server.js": `app.post("/orders", a); app.delete("/coupons/:code", d); app.get("/health", e);
      // app.post("/old", f);
      app.route("/payouts").get((request) => show(request.post())).post(g)
        .put(h);
      provider.post("/charges", {}); fetch(url + "/mails", { method: "POST" });`,
    "main.py": '@router.put("/users/{user_id}")\n@app.route("/votes/<int:id>", methods=["POST"])',
    "tags.py": 'router = APIRouter(prefix="/tags")\n@router.patch("")',
    "main.go": `mux.HandleFunc("PATCH /items/{id}", h)
      r.Post(options.BaseURL+"/pets", wrapper.AddPet)
      m.HandleFunc("DELETE "+options.BaseURL+"/pets/{id}", wrapper.DeletePet)`,
    "Carts.java": '@RestController\n@RequestMapping("/carts")\nclass Carts { @DeleteMapping("/{id}") }',
    "ui/Dockerfile": "",
    "ui/app.js": 'app.post("/forms", a)',
  });
  const found = writingRoutesIn(new ProjectFiles(directory));
  expect(found.map(({ route, code, program = "" }) => `${route} ${code.line} ${program}`.trim()).sort()).toEqual([
    "DELETE /carts/:id 3",
    "DELETE /coupons/:code 1",
    "DELETE /pets/:id 3",
    "PATCH /items/:id 1",
    "PATCH /tags 2",
    "POST /forms 1 ui/",
    "POST /orders 1",
    "POST /payouts 3",
    "POST /pets 2",
    "POST /votes/:id 2",
    "PUT /payouts 3",
    "PUT /users/:user_id 1",
  ]);
});
