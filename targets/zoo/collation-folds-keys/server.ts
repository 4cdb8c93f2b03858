/**
 * Defect: the column of the keys has the usual collation of MySQL, which treats `x` and `X` as one key. The second
 * operation is refused, or gets the response of the first one.
 *
 * In the wild: `varchar(255)` in a migration, without a collation. That is what frameworks write.
 *
 * Why it looks right: UUIDs are all lower-case, or all upper-case, and never differ in that alone. Keys in base64 do.
 */
import { serveMysql } from "../../stores/mysql/serve-mysql.ts";

const FOLDED = `
  alter table idempotency_keys
  modify \`key\` varchar(255) character set utf8mb4 collate utf8mb4_general_ci not null`;

await serveMysql({}, (pool) => pool.query(FOLDED));
