import { send } from "./client.mjs";

await send("/deposits", { account: 1, amount: 2500 }, { hasKey: true });
