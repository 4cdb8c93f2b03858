import { expect, test } from "vitest";
import { deletesByCount, deletesOldRows } from "./cleanup-in-code.ts";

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

test.each([
  ["delete from keys where id not in (select id from keys order by id desc limit 1000)", true],
  ["delete from keys where id in (select id from keys order by at desc limit -1 offset ?)", true],
  ["DELETE FROM keys WHERE rowid <= (SELECT MAX(rowid) FROM keys) - 5000", true],
  ["delete from keys where id in (select id from keys where at < $1 limit 500)", false],
  ["delete from keys where key = $1; select * from orders limit 20 offset $1", false],
  ["delete from feed where id not in (select id from feed order by id desc limit 1000)", false],
])("%s keeps only the newest keys: %s", (code, isByCount) => {
  expect(deletesByCount(code, "keys")).toBe(isByCount);
});
