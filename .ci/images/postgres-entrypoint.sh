#!/bin/sh
# Does what the tests need of the official image, with the same variables: creates the data, a user with a password, and a
# database, runs the init scripts, and accepts connections from everywhere.
set -eu
method=${POSTGRES_HOST_AUTH_METHOD:-scram-sha-256}
user=${POSTGRES_USER:-postgres}
if [ ! -s "$PGDATA/PG_VERSION" ]; then
  printf '%s\n' "${POSTGRES_PASSWORD:-unused}" >/tmp/password
  initdb --username="$user" --auth-local=trust --auth-host="$method" --pwfile=/tmp/password --encoding=UTF8 --locale=C --no-sync
  rm /tmp/password
  echo "host all all all $method" >>"$PGDATA/pg_hba.conf"
  printf "listen_addresses = '*'\nunix_socket_directories = '/tmp'\n" >>"$PGDATA/postgresql.conf"
  [ "${POSTGRES_DB:-$user}" = postgres ] || echo "create database \"${POSTGRES_DB:-$user}\"" | postgres --single -D "$PGDATA" postgres
  for script in /docker-entrypoint-initdb.d/*.sql; do
    [ ! -f "$script" ] || postgres --single -j -D "$PGDATA" "${POSTGRES_DB:-$user}" <"$script"
  done
fi
exec "$@"
