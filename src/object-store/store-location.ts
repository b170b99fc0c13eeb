/** Where a store is, and how to reach it. */
import { isAbsolute } from 'node:path';
import { fileURLToPath } from 'node:url';
import { EXIT, KtsError } from '../base/kts-error.ts';
import { printable } from '../base/printable.ts';

export interface DirectoryLocation {
  readonly kind: 'directory';
  readonly path: string;
  /** Prepended to every key as it is. */
  readonly prefix: string;
}

/** An absent value comes from the usual sources of AWS's tools. */
export interface S3Location {
  readonly kind: 's3';
  readonly bucket: string;
  /** Prepended to every key as it is. */
  readonly prefix: string;
  readonly region?: string | undefined;
  /** The URL of a compatible service. */
  readonly endpoint?: string | undefined;
  /** Whether the bucket is part of the path instead of the host name. */
  readonly isPathStyle?: boolean | undefined;
  readonly credentials?: { readonly accessKeyId: string; readonly secretAccessKey: string } | undefined;
}

export type StoreLocation = DirectoryLocation | S3Location;

const FORMS = 'use s3://BUCKET/PREFIX, file:///PATH or an absolute path';
const PARAMETERS = ['endpoint', 'region', 'path-style'];

/** Parses `s3://bucket/prefix?endpoint=…&region=…&path-style=true`, `file:///path` or an absolute path. */
export function parseStoreUrl(url: string): StoreLocation {
  if (isAbsolute(url)) return { kind: 'directory', path: url, prefix: '' };
  if (/^s3:\/\//i.test(url)) return parseS3Url(url);
  if (!/^file:\//i.test(url)) throw invalid(url, FORMS);
  if (/[?#]/.test(url)) throw invalid(url, "write '?' as %3F and '#' as %23 in a file URL");
  try {
    return { kind: 'directory', path: fileURLToPath(url), prefix: '' };
  } catch {
    throw invalid(url, 'a file URL needs an absolute path after three slashes, as in file:///var/lib/kts-remote');
  }
}

/** As in AWS's tools, the prefix is taken literally and is not percent-decoded. */
function parseS3Url(url: string): S3Location {
  const [, bucket = '', path = '', query = ''] = /^s3:\/\/([^/?]*)\/?([^?]*)\??(.*)$/is.exec(url) ?? [];
  // A secret key may contain a slash, so its '@' may come after the first slash.
  if (bucket.includes('@') || (bucket.includes(':') && url.includes('@'))) throw credentialsInUrl(url);
  if (/&[\w.-]+=/.test(`${bucket}/${path}`)) throw invalid(url, "write '?' instead of '&' before the first parameter");
  if (!isBucketName(bucket)) {
    throw invalid(url, 'expected a bucket name after s3://; name a compatible service with ?endpoint=https://HOST');
  }
  const prefix = path === '' || path.endsWith('/') ? path : `${path}/`;
  if (prefix !== '' && !isPlainKey(prefix.slice(0, -1))) {
    throw invalid(url, "the prefix must not contain '//', a backslash, or '.' or '..' as a folder");
  }
  const parameters = new URLSearchParams(query);
  const names = [...parameters.keys()];
  if (names.some((name) => /key|secret|token|password|credential/i.test(name))) throw credentialsInUrl(url);
  for (const [i, name] of names.entries()) {
    if (!PARAMETERS.includes(name)) throw invalid(url, unknownParameter(name, parameters.get(name)));
    if (names.indexOf(name) !== i) throw invalid(url, `${name} may be given at most once`);
  }
  const [endpoint, region, pathStyle] = PARAMETERS.map((name) => parameters.get(name) ?? undefined);
  if (endpoint?.includes('@')) throw credentialsInUrl(url);
  if (endpoint !== undefined && !isEndpoint(endpoint)) {
    throw invalid(url, 'endpoint must be an http:// or https:// URL without a query');
  }
  if (region !== undefined && !isRegion(region)) throw invalid(url, 'region must be a name such as eu-west-1');
  if (pathStyle !== undefined && pathStyle !== 'true' && pathStyle !== 'false') {
    throw invalid(url, 'path-style must be true or false');
  }
  const isPathStyle = pathStyle === undefined ? undefined : pathStyle === 'true';
  return { kind: 's3', bucket, prefix, region, endpoint, isPathStyle };
}

/** A long name, or one without a value, may itself be a secret. */
function unknownParameter(name: string, value: string | null): string {
  const shown = value && /^[\w.-]{1,24}$/.test(name) ? ` '${name}'` : '';
  return `unknown parameter${shown}; the only parameters are endpoint, region and path-style`;
}

export function isEndpoint(text: string): boolean {
  return /^https?:\/\/[^@?#]+$/i.test(text) && URL.canParse(text);
}

export function isRegion(text: string): boolean {
  return /^[\w-]+$/.test(text);
}

/** Reports whether a key names the same object as a file path and as a URL path, and cannot leave its store. */
export function isPlainKey(key: string): boolean {
  return key.isWellFormed() && !/[\\\0]|(?:^|\/)\.{0,2}(?:\/|$)/.test(key);
}

function credentialsInUrl(url: string): KtsError {
  return invalid(url, 'it must not contain credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY instead');
}

/** The message leaves out the parts of the URL that could hold a secret. */
function invalid(url: string, problem: string): KtsError {
  const shown = /@|\/\/[^/]*:/.test(url) ? '' : ` '${printable(url.replace(/([?&]).*/s, '$1…'))}'`;
  return new KtsError(`invalid store URL${shown}: ${problem}`, { exitCode: EXIT.usage });
}

/** Also accepts the longer names with capitals that old buckets and some compatible services have. */
export function isBucketName(text: string): boolean {
  return /^[a-z0-9][\w.-]{1,254}$/i.test(text);
}
