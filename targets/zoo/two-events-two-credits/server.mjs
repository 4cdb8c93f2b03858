// Each event is handled once, but `invoice.paid` and `invoice.payment_succeeded` both grant the credit.
import { serve } from "../../examples/checkout/service.mjs";

await serve({ idOfCredit: (event) => event.id });
