/** The smoke test of kiosk-server.ts. It takes each step in the comma-separated environment variable `ROUTES`. */
import { createHmac, randomUUID } from "node:crypto";

const { IDEMPROOF_URL, ROUTES = "", KIOSK_PHRASE = "" } = process.env;
const withKey = () => ({ "idempotency-key": randomUUID() });

async function post(path: string, fields = {}, own = {}): Promise<{ id?: string }> {
  const headers = { "content-type": "application/json", ...own };
  const response = await fetch(`${IDEMPROOF_URL}/${path}`, { method: "POST", headers, body: JSON.stringify(fields) });
  if (!response.ok) throw new Error(`${path} got ${response.status}`);
  return (await response.json()) as { id?: string };
}

const STEPS: Readonly<Record<string, (path: string) => Promise<unknown>>> = {
  async lage(path) {
    await post(path, { paket: "blau", lage: "unterwegs", folge: 1 });
    await post(path, { paket: "blau", lage: "da", folge: 2 });
  },
  antwort: async (path) => post(path, { paket: (await post("auftrag", {}, withKey())).id }),
  siegel(path) {
    const event = { marke: randomUUID(), versuch: 1, wert: 900 };
    return post(path, event, {
      "x-siegel": createHmac("sha256", KIOSK_PHRASE).update(JSON.stringify(event)).digest("hex"),
    });
  },
  async laden(path) {
    await post(path, { marke: "nr-100041", laden: "nord", wert: 700 });
    await post(path, { marke: "nr-100077", laden: "ost", wert: 800 });
  },
  termin: (path) => post(path, { wann: "2099-05-01T10:00:00Z" }),
  kauf: (path) => post(path, { wert: 450 }, withKey()),
  async stapel(path) {
    await post(path, { code: "stapel-17", eilig: true, wert: 100 });
    await post(path, { code: "stapel-42", eilig: false, wert: 250 });
  },
  async konto(path) {
    const { id } = await post("einlass", { wer: "ada", losung: "nur-ein-test" });
    await post(path, {}, { ...withKey(), "x-ausweis": id });
  },
  abruf: (path) => post(path, {}, withKey()),
  preis: (path) => post(path, {}, withKey()),
  async miete(path) {
    for (const user of ["ada", "bob"]) await post(path, {}, { ...withKey(), "x-wer": user });
  },
  async pacht(path) {
    for (const token of ["erster-ausweis", "zweiter-ausweis"])
      await post(path, {}, { ...withKey(), "x-ausweis": token });
  },
  zettel(path) {
    const body = new URLSearchParams({ satz: "guten Tag", pfand: "abcdef.ghijkl" });
    return fetch(`${IDEMPROOF_URL}/${path}`, { method: "POST", headers: { cookie: "keks=abcdef.ghijkl" }, body });
  },
};

for (const name of ROUTES.split(",")) await (STEPS[name] ?? post)(name);
