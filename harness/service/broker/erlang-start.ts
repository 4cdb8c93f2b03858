/** Settings of Erlang that shorten the start of a RabbitMQ. They change nothing in how it treats messages. */

/** The Erlang applications to preload. RabbitMQ searches all their modules for boot steps. */
const APPLICATIONS =
  "rabbit_common rabbit compiler mnesia ra stdlib kernel public_key ssl inets xmerl syntax_tools asn1 tools".split(" ");

/**
 * Most of a start is spent loading modules one by one, each after a search through a hundred folders. This loads them in
 * batches, on all cores. If it fails, RabbitMQ loads them as usual.
 */
const LOAD_MODULES = [
  // Unset the flags, because RabbitMQ briefly starts a second Erlang VM that needs none of these modules.
  'os:unsetenv("ERL_AFLAGS"),',
  "catch [code:ensure_modules_loaded(proplists:get_value(modules, Keys))",
  `|| File <- ${JSON.stringify(APPLICATIONS.map((name) => `${name}.app`))},`,
  "{ok, [{application, _, Keys}]} <- [file:consult(code:where_is_file(File))]]",
].join(" ");

export const FAST_START = {
  // Erlang puts these arguments first, so they run before RabbitMQ boots.
  ERL_AFLAGS: `-eval '${LOAD_MODULES}'`,
  // Do not bind schedulers to cores, because the broker shares them with the databases and the replicas.
  RABBITMQ_SCHEDULER_BIND_TYPE: "u",
} as const;
