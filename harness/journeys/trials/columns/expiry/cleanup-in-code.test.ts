import { expect, test } from "vitest";
import { deletesOldRows } from "./cleanup-in-code.ts";

test.each([
  ["DELETE FROM request_keys WHERE created_at < now() - interval '1 day'", true],
  ["RequestKey.objects.filter(created__lt=limit).delete()", true],
  ["prisma.requestKey.deleteMany({ where: { createdAt: { lt: limit } } })", true],
  ["delete from request_keys where angelegt < $1", true],
  ["delete(RequestKey).where(RequestKey.angelegt < grenze)", true],
  ["db('request_keys').where('angelegt', '<', grenze).delete()", true],
  ['db.Where("angelegt < ?", grenze).Delete(&RequestKey{})', true],
  ["requestKeys.deleteByAngelegtBefore(grenze)", true],
  ["delete from request_keys where zustand <> $1", false],
  ["delete from request_keys where key = $1", false],
  ["delete from sessions where expires_at < now()", false],
])("%s is a cleanup of request_keys: %s", (code, isCleanup) => {
  expect(deletesOldRows(code, "request_keys")).toBe(isCleanup);
});

test("a cleanup is found after other deletions, also under the name `destroy`", () => {
  const code = `delete from carts;${" ".repeat(300)}RequestKey.where("created_at < ?", limit).destroy_all`;
  expect(deletesOldRows(code, "request_keys")).toBe(true);
});
