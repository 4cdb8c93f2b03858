# The kinds of the census that need no race and no fault, in Node.js.
mutate: [server.mjs]
start: exec node server.mjs
env: { BILLING_URL: "${dependency.billing}" }
answers:
  journeys.smoke.lostWebhook: { "POST /members/:id/pass": recovers }
styles:
  states: [active, paused, open, paid, pending, valid, queued, sent, usable, frozen, booked, out]
  words: [data, member, plans, debits, payments, thawed, signed, started]
  keep: [.id, ")).status"]
  answers:
    journeys.smoke.differentRequest:
      POST /webhooks/deposits: ignored
      POST /webhooks/cards: ignored
      POST /webhooks/contracts: ignored
defects:
  same-fact-key:
    does: pays a paid invoice again under a new key
    edits: { " and status = 'open' returning": " returning" }
  same-fact-event:
    does: books one payment for each of its events
    edits: { "payment text unique": "payment text" }
  same-fact-total:
    does: charges the whole of a fine again under a new key, before its state changes
    edits: { "fine_id int unique": "fine_id int", "`fine-${id}`": key }
  same-fact-step:
    does: takes the stock when it is booked, and again at the pickup
    edits:
      {
        'are not booked");': 'are not booked"); await db.query("update towels set stock = stock - $1", [rows[0].quantity]);',
      }
  same-fact-types:
    does: sends a welcome for each kind of event about one contract
    edits: { "fact = body.data.contract": "fact = body.data.contract + body.type" }
  keyless-row-slot:
    does: books one court twice
    edits: { "court_id int unique": "court_id int" }
  keyless-row:
    does: gives a member two seats in one class
    edits: { ", unique (class_id, member_id)": "" }
  wrong-alone-amount:
    does: credits a deposit twice
    edits:
      {
        'await db.query("update members set credit = credit +': 'for (const _ of [1, 2]) await db.query("update members set credit = credit +',
      }
  wrong-alone-call:
    does: charges a pass three times
    edits:
      {
        "const payment =": 'for (const n of [1, 2]) await billing("/payments", `${n}-${id}`, { amount: 2500 }); const payment =',
      }
  false-duplicate-undo:
    does: sends each pause of a member with the same provider key
    edits: { "-${changes}": "" }
  false-duplicate-event:
    does: knows an event by its card and status, so a card freezes only once
    edits:
      {
        '(''cards'', $1) on conflict do nothing", [id]': '(''cards'', $1) on conflict do nothing", [data.card + data.status]',
      }
  false-duplicate-sender:
    does: knows an event only by its id, whoever sent it
    edits: { "primary key (provider, event_id)": "primary key (event_id)" }
  false-duplicate-job:
    does: drops a letter while another one is queued
    edits:
      "select $1, $2 on": "select $1, $2 where not exists (select from letters where status = 'queued') on"
      'await billing("/letters"': 'await sleep(150); await billing("/letters"'
  missing-step:
    does: never asks about a payment whose webhook is missing
    edits: { "await reconcile()": "await Promise.resolve()" }
