import { expect, test } from "vitest";
import { benchesOnRecord } from "../../../dev/testing/reports-on-record.ts";
import { answerOf } from "../report/answer.ts";
import { busyCaveats } from "./busy-machine.ts";
import { developmentCaveats } from "./development-server.ts";

test.each([
  ["exec .venv/bin/flask --app app:app run --port ${port}", {}, "", "flask run"],
  ["python3 app.py", {}, "Werkzeug/3.1.3 Python/3.14.0", "Werkzeug"],
  ["uvicorn app:app --reload", {}, "uvicorn", "--reload"],
  ["bin/rails server", { RAILS_ENV: "development" }, "", "RAILS_ENV=development"],
  ["flask db upgrade && uv run gunicorn app:app", {}, "gunicorn", undefined],
  ["cargo run --release", { NODE_ENV: "production" }, "", undefined],
])("%s with %j and the server %j has the sign of development %s", (command, env, server, sign) => {
  expect(/\((.*)\)/.exec(developmentCaveats({ command, env }, server).join())?.[1]).toBe(sign);
});

test("a busy machine is named right after the first figure, and an idle one is not", () => {
  const second = (share: number) => answerOf({ ...benchesOnRecord.pass, caveats: [...busyCaveats(share)] })[1];
  expect(second(0.8)).toContain("other processes used 80 %");
  expect(second(0.1)).toMatch(/^A replay takes/);
});
