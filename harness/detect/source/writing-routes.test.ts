import { expect, test } from "vitest";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { unreachedRoutes } from "../../model/target/untested.ts";
import { ProjectFiles } from "./project-files.ts";
import { writingRoutesIn } from "./writing-routes.ts";

test("routes without a request are found, and calls to other services are no routes", async () => {
  const directory = await temporaryFiles({
    "server.js": `app.post("/orders", a); app.post("/orders/bulk", b); app.post("/orders/:id", c);
      app.delete("/coupons/:code", d); app.get("/health", e);
      // app.post("/old", f);
      provider.post("/charges", {}); fetch(url + "/mails", { method: "POST" });`,
    "main.py": '@router.put("/users/{user_id}")\n@app.route("/votes/<int:id>", methods=["POST"])',
    "main.go": 'mux.HandleFunc("PATCH /items/{id}", h)',
    "Carts.java": '@RestController\n@RequestMapping("/carts")\nclass Carts { @DeleteMapping("/{id}") }',
  });
  const sent = ["POST /api/orders?a=1", "POST /api/orders/bulk", "DELETE /coupons/welcome"];
  expect(unreachedRoutes(writingRoutesIn(new ProjectFiles(directory)), sent).toSorted()).toEqual([
    "DELETE /carts/:id",
    "PATCH /items/:id",
    "POST /orders/:id",
    "POST /votes/:id",
    "PUT /users/:user_id",
  ]);
});
