import { expect, test } from "vitest";
import { handlerFinder } from "./jvm-handlers.ts";

const FILES = {
  "Orders.java": `@RestController @RequestMapping(value = "/orders", produces = "text/plain")
    public class Orders {
      @Data static class Form {}
      @PostMapping(consumes = "*/*") Order create() {}
      @Operation(summary = "Pays (once)", responses = @ApiResponse(code = "200"))
      @PostMapping({"/{id}/pay", "/{id}/charge"})
      Order pay(@PathVariable("id") long id) {}
      /* @PostMapping("/{id}/ship") */
      @RequestMapping(method = RequestMethod.PUT, path = "{id}") void edit() {}
      @PutMapping("all") void editAll() {}
      @DeleteMapping(Paths.ONE) void delete() {}
      @PatchMapping(params = "a") void one() {}
      @PatchMapping(params = "b") void other() {}
    }
    @RestController class Other { @PostMapping("/close") void close() {} }`,
  "Carts.kt": `@Path("carts") class Carts {\n @POST\n @Path("{id}/lines")\n fun add() {} }`,
  "Notes.java": `import io.micronaut.http.annotation.*; @Controller("/notes") class Notes { @Post void add() {} }`,
  "Bank.java": `@FeignClient("bank") interface Bank { @PostMapping("/orders") void order(); }`,
};

test.for([
  ["POST /orders", "Orders.java:4"],
  ["second: POST /api/v1/orders/:id/charge", "Orders.java:7"],
  ["PUT /orders/:id", "Orders.java:9"],
  ["PUT /orders/all", "Orders.java:10"],
  ["POST /close", "Orders.java:15"],
  ["POST /carts/:id/lines", "Carts.kt:4"],
  ["POST /notes", "Notes.java:1"],
  ["POST /orders/:id/ship", undefined],
  ["POST /orders/:id/close", undefined],
  ["DELETE /orders", undefined],
  ["PATCH /orders", undefined],
] as const)("the handler of %s is %s", ([route, expected]) => {
  const found = handlerFinder(Object.entries(FILES).map(([path, text]) => ({ path, text })))(route);
  expect(found && `${found.file}:${found.line}`).toBe(expected);
});
