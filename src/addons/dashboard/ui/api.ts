/** Calls the HTTP API. Paths, parameters and responses are typed by the server's route definitions. */

import { useEffect, useState } from 'preact/hooks';
import type { z } from 'zod';
import { BoundedMap } from '../../../base/maps.ts';
import type { ROUTES } from '../server/features.ts';
import type { ErrorBody } from '../server/http-error.ts';
import { encodeSegment } from '../server/path-segment.ts';
import type { Method } from '../server/route.ts';
import { currentCluster, type Query, queryString } from './router.ts';
import { sessionKey } from './session-key.ts';
import { common } from './strings.ts';

type AnyRoute = (typeof ROUTES)[number];
type PathOf<M extends Method> = Extract<AnyRoute, { method: M }>['path'];
type RouteOf<M extends Method, Path> = Extract<AnyRoute, { method: M; path: Path }>;
type Input<M extends Method, Path> = {
  [Name in keyof NonNullable<RouteOf<M, Path>['input']>['shape']]?: Query[string];
};
export type Output<Path extends AnyRoute['path'], M extends Method = 'get'> = z.output<RouteOf<M, Path>['output']>;

/** Something that is missing from a response, and why. */
export type Gap = Omit<Output<'/clusters/:cluster/search'>['gaps'][number], 'message'>;

const REFRESH_MS = 5_000;
const MAX_CACHED_RESPONSES = 50;

export class ApiError extends Error {
  /** 0 if the dashboard's server did not respond. */
  readonly status: number;
  readonly hint: string | undefined;
  readonly code: string | undefined;
  readonly gone: ErrorBody['gone'];
  readonly invalid: ErrorBody['invalid'];
  readonly field: ErrorBody['field'];

  constructor(status: number, { error, hint, code, gone, invalid, field }: ErrorBody) {
    super(error);
    this.code = code;
    this.status = status;
    this.hint = hint;
    this.gone = gone;
    this.invalid = invalid;
    this.field = field;
  }
}

/** An error that the page finds itself, and that `ErrorNote` shows at the control with this name. */
export function fieldError(name: string, message: string): ApiError {
  return new ApiError(400, { error: message, invalid: { path: [name], message } });
}

/** Fills the path's parameters from `input` and the current cluster. The rest of `input` becomes the query. */
export function apiUrl(path: AnyRoute['path'], input: Query = {}): string {
  const rest: Record<string, Query[string]> = { ...input };
  const filled = path.replace(/:(\w+)/g, (_, name: string) => {
    const value = rest[name] ?? (name === 'cluster' ? currentCluster() : '');
    delete rest[name];
    return encodeSegment(value);
  });
  return `api${filled}${queryString(rest)}`;
}

/** For a link, which cannot send the session key in a header. */
export function apiLink(path: AnyRoute['path'], input: Query = {}): string {
  return apiUrl(path, { ...input, sessionKey: sessionKey() });
}

/** Dispatched on `window` when the server no longer accepts the session. */
export const SESSION_ENDED = 'kts-session-ended';

/** Like `fetch`, but rejects with an ApiError unless the response is a success. */
export async function fetchApi(url: string, init?: RequestInit): Promise<Response> {
  const key = sessionKey();
  const response = await fetch(url, { ...init, headers: { ...init?.headers, 'x-kts-session-key': key } }).catch(
    (error) => {
      throw init?.signal?.aborted ? error : new ApiError(0, { error: common.serverDown });
    },
  );
  if (response.ok) return response;
  if (response.status === 401 && !url.startsWith('api/sign-in')) dispatchEvent(new Event(SESSION_ENDED));
  const body = await response.json().catch(() => ({ error: `HTTP ${response.status}` }));
  throw new ApiError(response.status, body);
}

export async function send<M extends Method, Path extends PathOf<M>>(
  method: M,
  path: Path,
  input: Input<M, Path>,
  body?: z.input<NonNullable<RouteOf<M, Path>['body']>>,
  signal: AbortSignal | null = null,
): Promise<Output<Path, M>> {
  const init = { method: method.toUpperCase(), headers: { 'content-type': 'application/json' } };
  return (await fetchApi(apiUrl(path, input as Query), { ...init, signal, body: JSON.stringify(body) })).json();
}

export interface Resource<Data> {
  /** The latest data. It is kept when a refresh fails, and while a changed query loads. */
  readonly data: Data | undefined;
  /** What is missing from `data`. */
  readonly gaps: readonly Gap[];
  readonly error: ApiError | undefined;
  readonly loadedAtMs: number;
  readonly url: string;
  readonly reload: () => void;
}

/** The last responses by URL, so that a page that was visited before appears at once. */
const cache = new BoundedMap<string, { data: unknown; gaps: Gap[]; loadedAtMs: number }>(MAX_CACHED_RESPONSES);

const reloaders = new Set<() => void>();

/** Reloads the data on the current page. Call it after a change. */
export function reloadAllData(): void {
  cache.clear();
  for (const reload of reloaders) reload();
}

/** Loads a GET route, and refreshes it while the page is visible. `refreshMs: 0` loads it once. */
export function useData<Path extends PathOf<'get'>>(
  path: Path,
  input: Input<'get', Path> = {},
  { refreshMs = REFRESH_MS } = {},
): Resource<Output<Path>> {
  const url = apiUrl(path, input as Query);
  const [state, setState] = useState<{ data?: unknown; gaps?: Gap[]; error?: ApiError; loadedAtMs?: number }>(
    cache.get(url) ?? {},
  );
  const [reloads, setReloads] = useState(0);
  useEffect(() => {
    const reload = () => setReloads((count) => count + 1);
    reloaders.add(reload);
    return () => void reloaders.delete(reload);
  }, []);
  useEffect(() => {
    const abort = new AbortController();
    let timer: number | undefined;
    const load = async (isRefresh: boolean) => {
      try {
        if (!isRefresh || !document.hidden) {
          const response = await fetchApi(url, { signal: abort.signal });
          const data = await response.json();
          const gaps: Gap[] = data?.gaps ?? JSON.parse(response.headers.get('x-kts-gaps') ?? '[]');
          const loaded = { data, gaps, loadedAtMs: Date.now() };
          cache.set(url, loaded);
          setState(loaded);
        }
      } catch (error) {
        if (!abort.signal.aborted) setState((previous) => ({ ...previous, error: error as ApiError }));
      }
      if (refreshMs > 0 && !abort.signal.aborted) timer = window.setTimeout(() => load(true), refreshMs);
    };
    void load(false);
    return () => {
      abort.abort();
      clearTimeout(timer);
    };
  }, [url, refreshMs, reloads]);
  return {
    data: state.data as Output<Path> | undefined,
    gaps: state.gaps ?? [],
    error: state.error,
    loadedAtMs: state.loadedAtMs ?? 0,
    url,
    reload: () => setReloads((count) => count + 1),
  };
}
