import { createHmac } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingHttpHeaders } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test, vi } from "vitest";
import { savedJourney } from "../../../model/target/journeys.ts";
import { recorded } from "../recorded.ts";
import { movedDate, withDates } from "./dates.ts";
import { linkJourney } from "./link-journey.ts";
import { playJourney } from "./play-journey.ts";

const DAY_MS = 86_400_000;
const SECRET = "the-secret-of-the-run";

async function service(accepts: (body: string, headers: IncomingHttpHeaders) => boolean) {
  const accepted: string[] = [];
  const server = createServer(async (request, response) => {
    const body = await text(request);
    response.writeHead(accepts(body, request.headers) && accepted.push(body) ? 200 : 400).end("{}");
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return { accepted, url: new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`) };
}

test.each([
  ["2026-01-31", "2026-02-02"],
  ["2026-01-31T09:30", "2026-02-02T09:30"],
  ["2026-01-31T09:30:00.000+02:00", "2026-02-02T09:30:00.000+02:00"],
  ["2026-01-30T12:00:01Z", "2026-02-01T12:05:01Z"],
  ["1769774400", "1769947500"],
  ["31.1.2026", "02.2.2026"],
  ["02/03/2026", "02/05/2026"],
  ["03%2F02%2F2026", "05%2F02%2F2026"],
  ...["1990-05-01", "2025-06-01", "2026-13-45", "1234567890", "evt_1769774400", "api-version=2026-01-15"].map((one) => [
    one,
    one,
  ]),
])("two days and five minutes later, %s is %s", (body, expected) => {
  const shift = {
    recordedMs: Date.parse("2026-01-30T12:00Z"),
    nowMs: Date.parse("2026-02-01T12:05Z"),
    move: "days",
  } as const;
  expect(withDates({ method: "POST", path: "/", body }, (date, zone) => movedDate(date, zone, shift)).body).toBe(
    expected,
  );
});

test.each([
  ["tomorrow", 1],
  ["the same weekday", 5],
  ["the recorded day", -2],
])("a booking of three days ago plays where only %s is free", async (_, ahead) => {
  const timeIn = (days: number) => new Date(Date.now() + days * DAY_MS).toISOString();
  const [booked, free] = [-2, ahead].map((days) => timeIn(days).slice(0, 10));
  const { url, accepted } = await service((body) => body === `day=${free}`);
  await playJourney(
    [{ request: { method: "POST", path: "/", form: { day: String(booked) } }, recordedAt: timeIn(-3) }],
    url,
  );
  expect(accepted).toHaveLength(1);
});

type Signer = (mac: (text: string, as?: "base64") => string, body: string, at: number) => Record<string, string>;

test.each<[string, Signer]>([
  ["Stripe", (mac, body, at) => ({ "stripe-signature": `t=${at},v1=${mac(`${at}.${body}`)}` })],
  ["an unknown sender", (mac, body) => ({ "x-bank-hmac": mac(body, "base64") })],
  ["one with a time", (mac, body, at) => ({ "x-signature": `v2=${mac(`${at}:${body}`)}`, "x-timestamp": `${at}` })],
])("an old webhook of %s is signed again with the secret of the service", async (_, sign) => {
  const macOf = (secret: string) => (signed: string, as?: "base64") =>
    createHmac("sha256", secret)
      .update(signed)
      .digest(as ?? "hex");
  const { url, accepted } = await service((body, headers) =>
    [0, 1, 2, 3, 4, 5].some((age) =>
      Object.entries(sign(macOf(SECRET), body, Math.floor(Date.now() / 1000) - age)).every(
        ([name, value]) => headers[name] === value,
      ),
    ),
  );
  const body = '{ "id": "evt_1" }';
  const requests = [
    recorded({ method: "POST", url: "/hooks", body, headers: Object.entries(sign(macOf("old"), body, 1_700_000_000)) }),
  ];
  const { steps } = await linkJourney(requests, { requests }, url, undefined, {
    SIGNING_KEY: "another",
    HOOK_SECRET: SECRET,
  });
  vi.stubEnv("HOOK_SECRET", SECRET);
  onTestFinished(() => void vi.unstubAllEnvs());
  await playJourney(savedJourney.parse({ steps }).steps, url);
  expect(accepted).toHaveLength(2);
  expect(JSON.stringify(steps)).not.toContain(SECRET);
});
