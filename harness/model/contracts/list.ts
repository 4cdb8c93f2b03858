/** Every published contract that Idemproof knows. */
import type { Contract } from "../target/contract.ts";
import { adyen } from "./adyen.ts";
import { alpacaBroker } from "./alpaca-broker.ts";
import { amazonPay } from "./amazon-pay.ts";
import { braintree } from "./braintree.ts";
import { checkoutCom } from "./checkout-com.ts";
import { dwolla } from "./dwolla.ts";
import { gocardless } from "./gocardless.ts";
import { ietf07 } from "./ietf-07.ts";
import { ietf09 } from "./ietf-09.ts";
import { increase } from "./increase.ts";
import { klarnaOm } from "./klarna-om.ts";
import { mangopay } from "./mangopay.ts";
import { modernTreasury } from "./modern-treasury.ts";
import { mollie } from "./mollie.ts";
import { neutral } from "./neutral.ts";
import { openBankingUk } from "./open-banking-uk.ts";
import { paypalOrdersV2 } from "./paypal-orders-v2.ts";
import { plaidTransfers } from "./plaid-transfers.ts";
import { razorpayPayouts } from "./razorpay-payouts.ts";
import { razorpayTransfers } from "./razorpay-transfers.ts";
import { shopify } from "./shopify.ts";
import { squarePayments } from "./square-payments.ts";
import { strict } from "./strict.ts";
import { stripeV1 } from "./stripe-v1.ts";
import { stripeV2 } from "./stripe-v2.ts";
import { telnyx } from "./telnyx.ts";
import { truelayer } from "./truelayer.ts";
import { webhook } from "./webhook.ts";
import { wiseTransfers } from "./wise-transfers.ts";
import { worldlineDirect } from "./worldline-direct.ts";
import { zalando } from "./zalando.ts";
import { zuora } from "./zuora.ts";

export const contracts: readonly Contract[] = [
  strict,
  ietf07,
  stripeV1,
  mollie,
  squarePayments,
  checkoutCom,
  paypalOrdersV2,
  zalando,
  klarnaOm,
  ietf09,
  stripeV2,
  adyen,
  modernTreasury,
  increase,
  gocardless,
  telnyx,
  zuora,
  worldlineDirect,
  openBankingUk,
  razorpayPayouts,
  alpacaBroker,
  amazonPay,
  braintree,
  dwolla,
  mangopay,
  plaidTransfers,
  razorpayTransfers,
  shopify,
  truelayer,
  wiseTransfers,
  webhook,
  neutral,
];
