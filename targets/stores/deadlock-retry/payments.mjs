// One MySQL transaction holds a payment and its key.
import { randomUUID } from "node:crypto";
import mysql from "mysql2/promise";
import { MISMATCH, serve } from "../plain/serve.mjs";

const TRIES = 5;

/** Runs `work` again after a deadlock. */
export async function retried(work, tries = TRIES) {
  try {
    return await work();
  } catch (error) {
    if (error.code !== "ER_LOCK_DEADLOCK" || tries === 1) throw error;
    return retried(work, tries - 1);
  }
}

/** Each option runs a transaction or a statement, and may repeat it. */
export async function start({ transaction = (run) => run(), statement = (run) => run() }) {
  const pool = mysql.createPool(process.env.DATABASE_URL);
  await pool.query("create table if not exists payments (id char(36) primary key, reference text, amount bigint)");
  await pool.query("create table if not exists requests (name varbinary(255) primary key, fingerprint text, id text)");

  async function store({ key, reference, amount, fingerprint }) {
    const connection = await pool.getConnection();
    const query = (...args) => statement(() => connection.query(...args));
    const id = randomUUID();
    try {
      await connection.beginTransaction();
      await query("insert into payments values (?, ?, ?)", [id, reference, amount]);
      await query("insert into requests values (?, ?, ?)", [key, fingerprint, id]);
      await connection.commit();
      return id;
    } catch (error) {
      await connection.rollback();
      throw error;
    } finally {
      connection.release();
    }
  }

  serve(async (payment) => {
    try {
      return { status: 201, body: { id: await transaction(() => store(payment)) } };
    } catch (error) {
      if (error.code !== "ER_DUP_ENTRY") throw error;
      const [[{ fingerprint, id }]] = await pool.query("select * from requests where name = ?", [payment.key]);
      return fingerprint === payment.fingerprint ? { status: 201, body: { id } } : MISMATCH;
    }
  });
}
