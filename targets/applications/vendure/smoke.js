// A guest buys two mugs with the coupon. Then the administrator ships and refunds them.
import assert from "node:assert";

const ORDER = "... on Order { id state totalWithTax lines { id quantity } payments { id } }";
const tokens = new Map();

async function mutate(path, signature, call, variables, fields) {
  const query = `mutation ${signature} { ${call} { ${fields} ... on ErrorResult { errorCode message } } }`;
  const headers = { "content-type": "application/json" };
  if (tokens.has(path)) headers.authorization = `Bearer ${tokens.get(path)}`;
  const body = JSON.stringify({ query, variables });
  const response = await fetch(process.env.IDEMPROOF_URL + path, { method: "POST", headers, body });
  if (response.headers.has("vendure-auth-token")) tokens.set(path, response.headers.get("vendure-auth-token"));
  const answer = await response.json();
  const [result] = Object.values(answer.data ?? {});
  assert(result && !result.errorCode && !answer.errors, `${call} got ${JSON.stringify(answer)}`);
  return result;
}

const shop = (signature, call, variables) => mutate("/shop-api", signature, call, variables, ORDER);
const admin = (...parts) => mutate("/admin-api", ...parts);

await shop("AddItem($id: ID!, $quantity: Int!)", "addItemToOrder(productVariantId: $id, quantity: $quantity)", {
  id: "1",
  quantity: 2,
});
await shop("Coupon($code: String!)", "applyCouponCode(couponCode: $code)", { code: "WELCOME" });
await shop("Customer($input: CreateCustomerInput!)", "setCustomerForOrder(input: $input)", {
  input: { emailAddress: "ann@shop.example", firstName: "Ann", lastName: "Test" },
});
await shop("Shipping($id: [ID!]!)", "setOrderShippingMethod(shippingMethodId: $id)", { id: ["1"] });
await shop("Checkout", 'transitionOrderToState(state: "ArrangingPayment")');
const order = await shop("Pay($input: PaymentInput!)", "addPaymentToOrder(input: $input)", {
  input: { method: "standard-payment", metadata: {} },
});

await admin(
  "Login($username: String!, $password: String!)",
  "login(username: $username, password: $password)",
  { username: "admin", password: "only-for-tests" },
  "... on CurrentUser { id }",
);
const handler = {
  code: "manual-fulfillment",
  arguments: [
    { name: "method", value: "Post" },
    { name: "trackingCode", value: "T1" },
  ],
};
await admin(
  "Fulfil($input: FulfillOrderInput!)",
  "addFulfillmentToOrder(input: $input)",
  { input: { lines: [{ orderLineId: order.lines[0].id, quantity: 2 }], handler } },
  "... on Fulfillment { id state }",
);
await admin(
  "Refund($input: RefundOrderInput!)",
  "refundOrder(input: $input)",
  {
    input: {
      paymentId: order.payments[0].id,
      amount: order.totalWithTax,
      reason: "broken",
      shipping: 0,
      adjustment: 0,
    },
  },
  "... on Refund { id state total }",
);
