/** The smoke test of school-server.ts. */

async function post(path: string, body = {}, more = {}) {
  const headers = { "content-type": "application/json", ...more };
  const response = await fetch(process.env["IDEMPROOF_URL"] + path, {
    method: "POST",
    headers,
    body: JSON.stringify(body),
  });
  if (!response.ok) throw new Error(`${path}: ${response.status}`);
  return (await response.json()) as { id: number };
}

const { id } = await post("/courses", { title: `Latin ${crypto.randomUUID()}` });
await post(`/courses/${id}/enrol`, { name: `Ann ${crypto.randomUUID()}` });
await post(`/courses/${id}/close`);
const key = crypto.randomUUID();
await post(
  `/courses/${id}/archive`,
  { check: [...key].reverse().join("").replaceAll("-", " ") },
  { "idempotency-key": key },
);
await post("/fees", { amount: 1200 }, { "idempotency-key": crypto.randomUUID() });
await post("/exports");
