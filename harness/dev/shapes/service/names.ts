/** The SQL of a service has placeholders such as `{orders}` or `{amount}`. The axis NAMES only chooses their names. */
import type { Axes } from "../axes.ts";

/** Maps each English name to a German name. Business data also gets a misleading name that suggests a log. */
const WORDS: Readonly<Record<string, readonly [string, string?]>> = {
  orders: ["bestellungen", "payment_log"],
  accounts: ["konten", "wallet_history"],
  entries: ["buchungen", "transaction_log"],
  order_events: ["ereignisse", "events"],
  documents: ["dokumente", "account_history"],
  cart_lines: ["warenkorb", "cart_sessions"],
  vouchers: ["gutscheine", "access_tokens"],
  seats: ["plaetze", "sessions"],
  outbox: ["postausgang", "event_log"],
  jobs: ["auftraege", "requests"],
  shipments: ["sendungen", "delivery_log"],
  payments: ["zahlungen", "payment_attempts"],
  charges: ["belastungen", "trace"],
  fees: ["gebuehren", "billing_log"],
  mails: ["briefe", "notification_log"],
  receipts: ["quittungen", "debug"],
  points: ["punkte", "visit_count"],
  users: ["benutzer"],
  idempotency_keys: ["vorgaenge"],
  audit_log: ["pruefspur"],
  request_log: ["zugriffe"],
  failed_attempts: ["fehlversuche"],
  counters: ["nummernkreise"],
  id: ["nr"],
  user_id: ["benutzer_nr"],
  parent_id: ["bezug_nr"],
  amount: ["betrag"],
  balance: ["saldo"],
  captured: ["eingezogen"],
  quantity: ["menge"],
  reference: ["verwendungszweck"],
  account: ["konto"],
  version: ["fassung"],
  type: ["art"],
  payload: ["inhalt"],
  status: ["zustand"],
  code: ["kennung"],
  error: ["fehler"],
  created_at: ["erstellt_am"],
  notified_at: ["gemeldet_am"],
  idempotency_key: ["schluessel"],
  fingerprint: ["pruefsumme"],
  response: ["antwort"],
  holder: ["inhaber"],
  locked_until: ["gesperrt_bis"],
  method: ["methode"],
  path: ["pfad"],
  action: ["aktion"],
  last_seen_at: ["zuletzt_gesehen"],
  last_order_at: ["letzte_bestellung"],
  request_count: ["aufrufe"],
  last_invoice: ["letzte_rechnung"],
  age: ["laufzeit"],
  tasks: ["aufgaben"],
  parcels: ["pakete", "dispatch_log"],
  invoices: ["rechnungen", "invoice_history"],
  inbox: ["eingang"],
  purchases: ["kaeufe", "checkout_sessions"],
  credits: ["gutschriften", "credit_log"],
  plans: ["abos", "plan_events"],
  step: ["schritt"],
  bonuses: ["praemien", "bonus_log"],
  bills: ["forderungen", "bill_history"],
};

export function namerOf(style: Axes["NAMES"]): (sql: string) => string {
  const names = new Map(
    Object.entries(WORDS).map(([english, [german, loglike = english]], index) => [
      english,
      { english, german, loglike, opaque: `x${index}` }[style],
    ]),
  );
  return (sql) =>
    sql.replace(/\{([a-z_]+)\}/g, (_, word: string) => {
      const name = names.get(word);
      if (name === undefined) throw new Error(`add ${word} to harness/dev/shapes/service/names.ts`);
      return name;
    });
}
