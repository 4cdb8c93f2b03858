/** Simulates the pagination styles that providers use for their list endpoints. */

export interface Reply {
  readonly status?: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body: unknown;
}

type Rows = readonly { readonly id: string }[];

const PAGE_ROWS = 10;

export const PAGINGS = {
  link: (rows, url) => {
    const [page, size] = [numberIn(url, "page", 1), Math.min(50, numberIn(url, "per_page", PAGE_ROWS))];
    const link = `<${withQuery(url, "page", 1)}>; rel="first", <${withQuery(url, "page", page + 1)}>; rel="next"`;
    return { body: rows.slice((page - 1) * size, page * size), headers: page * size < rows.length ? { link } : {} };
  },
  "next-url": (rows, url) => {
    const { page, last } = after(rows, url.searchParams.get("from"));
    return {
      body: { _embedded: { payments: page }, _links: { next: last && { href: withQuery(url, "from", last) } } },
    };
  },
  cursor: (rows, url) => {
    const { page, last } = after(
      rows,
      atob(url.searchParams.get("pageToken") ?? ""),
      numberIn(url, "pageSize", PAGE_ROWS),
    );
    return {
      body: { warnings: [], result: { items: page, paging: { nextPageToken: last ? btoa(last) : undefined } } },
    };
  },
  "starting-after": (rows, url) => {
    if ([...url.searchParams.keys()].some((name) => !["limit", "starting_after"].includes(name)))
      return { status: 400, body: {} };
    const { page, last } = after(rows, url.searchParams.get("starting_after"), numberIn(url, "limit", PAGE_ROWS));
    return { body: { data: page, has_more: last !== null } };
  },
  "page-from-1": (rows, url) => {
    const page = from(rows, (numberIn(url, "page", 1) - 1) * PAGE_ROWS);
    return page.length === 0 && url.search !== "" ? { status: 404, body: {} } : { body: page };
  },
  "page-from-0": (rows, url) => {
    const number = Math.min(numberIn(url, "page", 0), Math.max(0, Math.ceil(rows.length / PAGE_ROWS) - 1));
    return { body: { content: from(rows, number * PAGE_ROWS), number } };
  },
  offset: (rows, url) => ({ body: { results: from(rows, numberIn(url, "offset", 0)), total: rows.length } }),
  /** The response says that there are more rows, but offers no way to fetch them. */
  "dead-end": (rows) => ({ body: { data: rows.slice(0, 2 * PAGE_ROWS), has_more: rows.length > 2 * PAGE_ROWS } }),
  /** The response has only the first page, and does not say that there are more rows. */
  "cut-off": (rows) => ({ body: from(rows, 0) }),
} satisfies Record<string, (rows: Rows, url: URL) => Reply>;

function from(rows: Rows, start: number): Rows {
  return rows.slice(start, start + PAGE_ROWS);
}

/** Returns the page after `id`. `last` is the id of its last row, or null if no further row follows. */
function after(rows: Rows, id: string | null, size = PAGE_ROWS) {
  const start = rows.findIndex((row) => row.id === id) + 1;
  const page = rows.slice(start, start + size);
  return { page, last: start + size < rows.length ? (page.at(-1)?.id ?? null) : null };
}

function numberIn(url: URL, name: string, usual: number): number {
  return Number(url.searchParams.get(name) ?? usual);
}

function withQuery(url: URL, name: string, value: unknown): string {
  const next = new URL(url);
  next.searchParams.set(name, String(value));
  return next.href;
}
