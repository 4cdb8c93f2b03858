/** RabbitMQ as a service of a compose file. */
import { Publisher } from "../broker/publisher.ts";
import { type ComposeStore, loginIn } from "./compose-store.ts";

export const rabbitmqService: ComposeStore = {
  images: /^rabbitmq(-(management|delayed-message-exchange|server))?$/,
  program: /\brabbitmq-server\b|rabbitmq\/run\.sh/,
  schemes: /^amqp$/,
  defaultPort: 5672,
  // The ports of RabbitMQ's management, metrics, and stream plug-ins.
  otherPorts: [15672, 15692, 5552],
  portOf: ({ env }) => env["RABBITMQ_NODE_PORT"] ?? env["RABBITMQ_NODE_PORT_NUMBER"],
  logins: async ({ env, clientUrls }) => [
    ...clientUrls.map(loginIn),
    {
      user: env["RABBITMQ_DEFAULT_USER"] ?? env["RABBITMQ_USERNAME"] ?? "guest",
      password: env["RABBITMQ_DEFAULT_PASS"] ?? env["RABBITMQ_PASSWORD"] ?? "guest",
      path: env["RABBITMQ_DEFAULT_VHOST"] ?? env["RABBITMQ_VHOST"] ?? "",
    },
  ],
  check: async (url) => (await Publisher.open(url))[Symbol.asyncDispose](),
};
