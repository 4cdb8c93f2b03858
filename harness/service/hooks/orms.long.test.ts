import { join } from "node:path";
import { expect, test } from "vitest";
import { runProcess } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { Reaper } from "../process/reaper.ts";
import { LineHook } from "./line-hook.ts";

const APP = `from sqlalchemy import Column, Integer, create_engine
from sqlalchemy.orm import Session, declarative_base
class Order(declarative_base()):
    __tablename__ = "orders"
    id, amount = Column(Integer, primary_key=True), Column(Integer)
    def __init__(self, amount):
        self.amount = amount
def main(session):
    Order.metadata.create_all(session.connection())
    order = Order(5)
    session.add(order)
    session.flush()
    order.amount = 7
    session.commit()
main(Session(create_engine("sqlite://")))`;

test("a write of SQLAlchemy gets the line that created or changed its object", { tags: "python" }, async () => {
  const directory = await temporaryFiles({ "app.py": APP });
  const install = "python3 -m venv .venv && .venv/bin/pip install -q sqlalchemy==2.1.10";
  expect(await runProcess("/bin/sh", ["-c", install], { directory })).toMatchObject({ code: 0 });
  await using reaper = new Reaper();
  using hook = await LineHook.add(reaper, directory, "senders");
  hook.switchOn();
  const { exited } = await reaper.start({
    file: join(directory, ".venv/bin/python"),
    args: ["app.py"],
    env: {},
    directory,
    log: join(directory, "log"),
    secrets: [],
    stopSignal: "SIGTERM",
    sender: { worker: "orders" },
  });
  expect((await exited).code).toBe(0);
  const writes = hook.newNotes().flatMap((note) => {
    if (note.kind !== "sqlite" || !/^(INSERT|UPDATE)/.test(note.text)) return [];
    return APP.split("\n")[(note.frames[0]?.line ?? 0) - 1]?.trim();
  });
  expect(writes).toEqual(["order = Order(5)", "order.amount = 7"]);
});
