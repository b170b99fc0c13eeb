/** Keeps the view in the URL. Links are ordinary `<a href>` elements; clicks on them are handled without a page load. */
import { useEffect, useReducer } from 'preact/hooks';
import { tryOr } from '../../../base/try-or.ts';
import { encodeSegment, unescapeSegment } from '../server/path-segment.ts';

const BASE_PATH = new URL(document.baseURI).pathname;
const listeners = new Set<() => void>();

function notify(): void {
  for (const listener of [...listeners]) listener();
}

function decode(segment: string): string {
  return tryOr(() => unescapeSegment(decodeURIComponent(segment)), segment);
}

/** The decoded segments of the path below the prefix, such as `['clusters', 'local', 'topics']`. */
export function pathSegments(): string[] {
  const { pathname } = location;
  const path = pathname.startsWith(BASE_PATH) ? pathname.slice(BASE_PATH.length) : '';
  return path.split('/').filter(Boolean).map(decode);
}

export function currentCluster(): string {
  const [first, name = ''] = pathSegments();
  return first === 'clusters' ? name : '';
}

export type Query = Readonly<Record<string, string | number | boolean | undefined>>;

/** Returns `?a=1&b=2` without the empty values, or an empty string. */
export function queryString(query: Query): string {
  const pairs = Object.entries(query).filter(([, value]) => value !== undefined && value !== '');
  return pairs.length === 0 ? '' : `?${new URLSearchParams(pairs.map(([key, value]) => [key, String(value)]))}`;
}

/** The link to a page of a cluster: `href(['topics', name], { tab: 'partitions' })`. */
export function href(segments: readonly (string | number)[], query: Query = {}, cluster = currentCluster()): string {
  return `${BASE_PATH}${['clusters', cluster, ...segments].map(encodeSegment).join('/')}${queryString(query)}`;
}

/** The link to the current page with some query parameters changed. */
export function hrefWith(changes: Query): string {
  return `${location.pathname}${queryString({ ...currentQuery(), ...changes })}`;
}

export function currentQuery(): Readonly<Record<string, string | undefined>> {
  return Object.fromEntries(new URLSearchParams(location.search));
}

export function navigate(url: string, { replace = false } = {}): void {
  const before = location.pathname;
  if (replace) history.replaceState(null, '', url);
  else history.pushState(null, '', url);
  if (location.pathname !== before) scrollTo(0, 0);
  notify();
}

/** Renders the calling component again after each navigation. The root calls it, so pages need not. */
export function useNavigation(): void {
  const [, update] = useReducer((count: number, _: undefined) => count + 1, 0);
  useEffect(() => {
    const listener = () => update(undefined);
    listeners.add(listener);
    return () => void listeners.delete(listener);
  }, []);
}

/** Calls `start` if the URL has `?action=NAME`, and removes the parameter so that a reload does not repeat the action. */
export function useRequestedAction(name: string | undefined, start: () => void): void {
  useEffect(() => {
    if (name === undefined || currentQuery()['action'] !== name) return;
    navigate(hrefWith({ action: undefined }), { replace: true });
    start();
  });
}

addEventListener('popstate', notify);
addEventListener('click', (event) => {
  const link = (event.target as Element).closest('a');
  if (link === null || event.defaultPrevented || link.hasAttribute('download') || link.target) return;
  if (event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
  if (!link.href.startsWith(`${location.origin}${BASE_PATH}clusters/`)) return;
  event.preventDefault();
  navigate(link.href);
});
