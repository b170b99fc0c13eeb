/** What all sources of AWS credentials share: the result, its validation, and the error. */
import { printable } from '../../base/printable.ts';
import type { Timers } from '../../runtime/runtime.ts';
import { ObjectStoreError } from '../object-store.ts';
import { type AwsSettings, rejected } from './aws-settings.ts';

export interface Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken: string | undefined;
  readonly expiresAtMs: number | undefined;
  /** Where they come from, for messages. */
  readonly source: string;
}

export interface CredentialSearch {
  readonly settings: AwsSettings;
  readonly region: string;
  readonly timers: Timers;
  readonly signal: AbortSignal;
  /** The result of an earlier search. If there is one, a metadata service that does not respond is an outage. */
  readonly previous: Credentials | undefined;
}

export const REQUEST_TIMEOUT_MS = 5000;

export const isTransientStatus = (status: number): boolean => status >= 500 || status === 429;

export function sourceError(source: string, reason: string, mayPass: boolean): ObjectStoreError {
  const message = printable(`cannot get credentials from ${source}: ${reason}`);
  return new ObjectStoreError(mayPass ? 'unavailable' : 'rejected', message);
}

/** Takes the access key id, the secret, and optionally the session token and the expiration. */
export function credentialsOf(source: string, fields: readonly unknown[]): Credentials {
  const [accessKeyId, secretAccessKey, sessionToken, expiration] = fields.map((field) =>
    typeof field === 'string' ? field.trim() || undefined : undefined,
  );
  if (accessKeyId === undefined || secretAccessKey === undefined) {
    throw rejected(`the credentials from ${source} lack the ${accessKeyId ? 'secret access key' : 'access key id'}`);
  }
  // The error for an invalid header would quote its value.
  if (/[^\x21-\x7e]/.test(accessKeyId + (sessionToken ?? ''))) {
    throw rejected(`the credentials from ${source} contain white space or another invalid character`);
  }
  return { accessKeyId, secretAccessKey, sessionToken, expiresAtMs: Date.parse(expiration ?? '') || undefined, source };
}
